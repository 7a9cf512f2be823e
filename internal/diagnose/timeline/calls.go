package timeline

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// CallSite describes a call of a function at a node.
type CallSite struct {
	// Function, File and Line are the function's declaration.
	Function string `json:"function"`
	File     string `json:"file"`
	Line     int    `json:"line"`
	Inlined  bool   `json:"inlined,omitempty"`
	// Caller is empty if the compiler generated the call, as it does for go and defer statements.
	Caller     string `json:"caller,omitempty"`
	CallerFile string `json:"caller_file,omitempty"`
	CallerLine int    `json:"caller_line,omitempty"`
}

// text describes a call in one line. The package in a function's name identifies the file's directory.
func (s *CallSite) text(node int) string {
	text := fmt.Sprintf("n%d %s %s:%d", node, s.Function, path.Base(s.File), s.Line)
	if s.Caller != "" {
		text += fmt.Sprintf(" from %s %s:%d", s.Caller, path.Base(s.CallerFile), s.CallerLine)
	}
	return text
}

// Calls collects the earliest calls that pass a filter, for [Timeline.AddCalls]. Its memory is bounded
// by the limit and the size of the program.
type Calls struct {
	filter Filter
	limit  int

	entries   []Entry
	templates map[callAt]*Entry // nil if the filter's pattern rejects the call
	// These count all calls, those in the filter's window and nodes, those that also match its
	// pattern, and those that were not recorded.
	all, inside, matched, lost int
}

type callAt struct {
	node int
	site CallSite
}

// NewCalls returns a collector of at most limit calls.
func NewCalls(f Filter, limit int) *Calls {
	return &Calls{filter: f, limit: limit, templates: map[callAt]*Entry{}}
}

// Add adds a call. The calls of one node must be added in order. The function clean is applied to the
// names in site.
func (c *Calls) Add(node int, at int64, site CallSite, clean func(string) string) {
	if c.all++; !c.filter.hasEvent(&Entry{At: at, Node: node}) {
		return
	}
	c.inside++
	e, known := c.templates[callAt{node, site}]
	if !known {
		s := site
		s.Function, s.File, s.Caller, s.CallerFile = clean(s.Function), clean(s.File), clean(s.Caller), clean(s.CallerFile)
		if text := s.text(node); c.filter.Pattern == nil || c.filter.Pattern.MatchString(text) {
			e = &Entry{Kind: Call, Node: node, Call: &s, Text: text}
		}
		c.templates[callAt{node, site}] = e
	}
	if e == nil {
		return
	}
	c.matched++
	e.At = at
	if c.entries = append(c.entries, *e); len(c.entries)/2 > c.limit {
		c.trim()
	}
}

// Lose counts calls that could not be recorded.
func (c *Calls) Lose(node int, at int64, calls int) {
	if c.all += calls; c.filter.hasEvent(&Entry{At: at, Node: node}) {
		c.lost += calls
	}
}

func byTime(a, b Entry) int { return cmp.Compare(a.At, b.At) }

// trim sorts the entries, and drops those beyond the limit.
func (c *Calls) trim() {
	slices.SortStableFunc(c.entries, byTime)
	c.entries = c.entries[:min(len(c.entries), c.limit)]
}

// AddCalls merges calls into the timeline, and returns sentences about those that are shown and omitted.
// It must not be called while the timeline is read.
func (t *Timeline) AddCalls(c *Calls) (notes []string) {
	c.trim()
	t.calls = append(t.calls, c.entries...)
	slices.SortStableFunc(t.calls, byTime)

	note := func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	note("%s shown, of %s in the whole run.", textfmt.Plural(len(c.entries), "call"), textfmt.Count(c.all))
	if n := c.inside - c.matched; n > 0 {
		note("--grep hides %s.", textfmt.Plural(n, "call"))
	}
	if n := c.matched - len(c.entries); n > 0 {
		note("The calls stop at %s s, and %s more are omitted: narrow the pattern or the window, or raise --trace-limit.",
			Seconds(c.entries[len(c.entries)-1].At), textfmt.Count(n))
	}
	if c.lost > 0 {
		note("%s could not be recorded, because a node made thousands at one instant: narrow the pattern.", textfmt.Plural(c.lost, "call"))
	}
	if slices.ContainsFunc(c.entries, func(e Entry) bool { return e.Call.Inlined }) {
		note("Some of these calls were inlined. An inlined call is missing if the compiler left no instruction of it.")
	}
	return notes
}
