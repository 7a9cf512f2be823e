// Package stacks holds the goroutine stacks of simulated programs, groups them, and prints them as
// the Go runtime does.
package stacks

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Origin says whose code a frame is in.
type Origin string

// The origins.
const (
	Own        Origin = "own" // the module of the server's main package
	Dependency Origin = "dependency"
	Standard   Origin = "standard" // Go's standard library
)

// Frame is one call on a stack.
type Frame struct {
	Function string `json:"function"`
	// File is the path of the source on the computer that took the stack. If the source was not found
	// there, it begins with the package's import path.
	File   string `json:"file"`
	Line   int    `json:"line"`
	Origin Origin `json:"origin"`
}

// Position returns the file and line, safe for a terminal.
func (f Frame) Position() string { return fmt.Sprintf("%s:%d", textfmt.Printable(f.File), f.Line) }

// lastElement matches the last element of a path, together with the one before a major version.
var lastElement = regexp.MustCompile(`[^/\\]*(/v\d+\.[^/]*)?$`)

// Brief returns the function and its position in one line, without directories.
func (f Frame) Brief() string {
	return textfmt.Printable(fmt.Sprintf("%s (%s:%d)", lastElement.FindString(f.Function), lastElement.FindString(f.File), f.Line))
}

// Stack lists calls, the innermost first.
type Stack []Frame

// String returns two lines for each frame, as in a traceback. Arguments are not shown.
func (s Stack) String() string {
	var b strings.Builder
	for _, f := range s {
		fmt.Fprintf(&b, "%s(...)\n\t%s\n", textfmt.Printable(f.Function), f.Position())
	}
	return b.String()
}

// Main returns the first n frames outside the standard library, or the first n if there are none.
// It includes the server's own innermost frame.
func (s Stack) Main(n int) Stack {
	main := slices.DeleteFunc(slices.Clone(s), func(f Frame) bool { return f.Origin == Standard })
	if len(main) == 0 {
		return s[:min(n, len(s))]
	}
	if own := slices.IndexFunc(main, func(f Frame) bool { return f.Origin == Own }); own >= n && n > 0 {
		main[n-1] = main[own]
	}
	return main[:min(n, len(main))]
}

var (
	// forwarding matches the functions that are named after a file operation, and usually just pass it on.
	forwarding = regexp.MustCompile(
		`(?i)\.(f?(data)?sync|flush|(read|write|open)(at|file|full|string)?|truncate|rename|remove)$`)
	// givingUp matches the functions of loggers that end the process.
	givingUp = regexp.MustCompile(`\.(Fatal|Panic)(f|ln|w)?$`)
)

// CallSite returns up to three frames that identify a file operation or an exit. It omits the standard library and
// loggers, and on a longer stack the innermost functions that only forward the operation.
func (s Stack) CallSite() Stack {
	const frames = 3
	for i, f := range slices.Backward(s) {
		if givingUp.MatchString(f.Function) {
			s = s[i+1:]
			break
		}
	}
	s = s.Main(len(s))
	for len(s) > frames && forwarding.MatchString(s[0].Function) {
		s = s[1:]
	}
	return s.Main(frames)
}

// Redact replaces the texts of the frames with what clean returns.
func (s Stack) Redact(clean func(string) string) {
	for i := range s {
		s[i].redact(clean)
	}
}

func (f *Frame) redact(clean func(string) string) {
	f.Function, f.File = clean(f.Function), clean(f.File)
}

// Goroutine is the state of a goroutine at one instant.
type Goroutine struct {
	ID uint64 `json:"id,omitempty"`
	// State is why it waits, such as "chan receive", or else "running" or "runnable".
	State string `json:"state"`
	Stack Stack  `json:"stack"`
	// Incomplete says why the outer frames are missing. It is empty if none are.
	Incomplete string `json:"incomplete,omitempty"`
	// CreatedBy is the go statement, and Parent the goroutine that executed it. They are zero for the
	// main goroutine, and if the runtime started it.
	CreatedBy Frame  `json:"created_by,omitzero"`
	Parent    uint64 `json:"parent,omitempty"`
}

// String returns the goroutine as in a traceback.
func (g Goroutine) String() string {
	return fmt.Sprintf("goroutine %d [%s]:\n%s", g.ID, textfmt.Printable(g.State), g.trace())
}

// Redact replaces the texts of the frames with what clean returns.
func (g *Goroutine) Redact(clean func(string) string) {
	g.Stack.Redact(clean)
	g.CreatedBy.redact(clean)
}

func (g Goroutine) trace() string {
	text := g.Stack.String()
	if g.Incomplete != "" {
		text += "...frames elided: " + textfmt.Printable(g.Incomplete) + "...\n"
	}
	if g.CreatedBy == (Frame{}) {
		return text
	}
	text += "created by " + textfmt.Printable(g.CreatedBy.Function)
	if g.Parent != 0 {
		text += fmt.Sprintf(" in goroutine %d", g.Parent)
	}
	return text + "\n\t" + g.CreatedBy.Position() + "\n"
}

// Group is a set of goroutines with the same state, stack and go statement.
type Group struct {
	Goroutine          // without ID and Parent
	IDs       []uint64 `json:"ids"`
}

// Title returns the size and state of the group, as in "3 goroutines [select]".
func (g Group) Title() string {
	return fmt.Sprintf("%s [%s]", textfmt.Plural(len(g.IDs), "goroutine"), textfmt.Printable(g.State))
}

// String returns the group in the format of a traceback, with the first IDs after the title.
func (g Group) String() string {
	const most = 10
	ids := strings.Trim(fmt.Sprint(g.IDs[:min(len(g.IDs), most)]), "[]")
	if len(g.IDs) > most {
		ids += " …"
	}
	return fmt.Sprintf("%s: %s\n%s", g.Title(), ids, g.trace())
}

// Grouped groups goroutines. Groups in the server's own code come first, and those that are only in the
// standard library last. Within these, waits that a healthy server rarely stays in come first, and then
// larger groups.
func Grouped(all []Goroutine) []Group {
	var groups []Group
	index := map[string]int{}
	for _, g := range all {
		id := g.ID
		g.ID, g.Parent = 0, 0
		key := g.String()
		if _, ok := index[key]; !ok {
			index[key] = len(groups)
			groups = append(groups, Group{Goroutine: g})
		}
		groups[index[key]].IDs = append(groups[index[key]].IDs, id)
	}
	slices.SortStableFunc(groups, func(a, b Group) int {
		return cmp.Or(a.Stack.distance()-b.Stack.distance(), idleness(a.State)-idleness(b.State), len(b.IDs)-len(a.IDs))
	})
	return groups
}

// distance ranks a stack by its frame that is closest to the server's own code.
func (s Stack) distance() int {
	for rank, origin := range []Origin{Own, Dependency} {
		if slices.ContainsFunc(s, func(f Frame) bool { return f.Origin == origin }) {
			return rank
		}
	}
	return 2
}

// idleness ranks a state by how common it is in a healthy server that has nothing to do.
func idleness(state string) int {
	switch {
	case strings.Contains(state, "Mutex."), strings.HasPrefix(state, "chan send"),
		strings.HasSuffix(state, "(nil chan)"), state == "semacquire":
		return 0
	case state == "IO wait":
		return 2
	}
	return 1
}
