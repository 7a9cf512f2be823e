package story

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// ErrorGroup is the client errors of a run that differ only in addresses, numbers and the like.
type ErrorGroup struct {
	// Text is the most frequent one of them, printable and clipped.
	Text string
	// Count is the number of operations, and Texts that of different texts.
	Count, Texts int
	Nodes        []int // that the clients had called, ascending
}

// ClientErrors returns the most frequent groups of errors, and how many operations ended with
// another error. A compare-and-set that saw another value was answered, and is no error.
func ClientErrors(h *history.History, most int) (groups []ErrorGroup, others int) {
	counts, nodes := make([]int, len(h.Errors)), make([][]int, len(h.Errors))
	for i := range h.Ops {
		o := &h.Ops[i]
		if h.Error(o) == "" || o.Served() {
			continue
		}
		counts[o.Err]++
		if o.Node >= 0 && !slices.Contains(nodes[o.Err], int(o.Node)) {
			nodes[o.Err] = append(nodes[o.Err], int(o.Node))
		}
	}
	var texts []int
	for e, n := range counts {
		if n > 0 {
			texts = append(texts, e)
		}
	}
	slices.SortStableFunc(texts, func(a, b int) int { return cmp.Compare(counts[b], counts[a]) })
	byPattern := map[string]int{}
	for _, e := range texts {
		pattern := errorPattern(h.Errors[e])
		at, known := byPattern[pattern]
		if !known {
			at, byPattern[pattern] = len(groups), len(groups)
			groups = append(groups, ErrorGroup{Text: shorten(textfmt.Printable(h.Errors[e]))})
		}
		g := &groups[at]
		g.Count, g.Texts = g.Count+counts[e], g.Texts+1
		g.Nodes = append(g.Nodes, nodes[e]...)
		slices.Sort(g.Nodes)
		g.Nodes = slices.Compact(g.Nodes)
	}
	slices.SortStableFunc(groups, func(a, b ErrorGroup) int { return cmp.Compare(b.Count, a.Count) })
	most = min(most, len(groups))
	for _, g := range groups[most:] {
		others += g.Count
	}
	return groups[:most], others
}

// shorten removes the middle of a long error, since a wrapped error has its cause at the end.
func shorten(text string) string {
	const head, tail = 80, 120
	if r := []rune(text); len(r) > head+tail {
		return string(r[:head]) + " … " + string(r[len(r)-tail:])
	}
	return text
}

// errorParts matches what differs between errors of one kind. Its first group is a status or
// error code, which does tell kinds apart.
var errorParts = regexp.MustCompile(strings.Join([]string{
	`((?i:\b(?:sqlstate|code|status|errno|error|http(?:/[\d.]+)?))"?[ :=#]+"?\d[0-9A-Z]{0,4}(?:[^\w.]|\.?$)|(?:^| )[1-5]\d\d [A-Z][a-z])`,
	`\w+://[^\s"]+`,                             // a URL
	`(?i:\bkey[ =:]+"[^"]*")`,                   // a quoted key
	`\[[0-9a-fA-F]*:[0-9a-fA-F:.]*\]:?\d*`,      // an IPv6 address
	`[\w.-]+:\d+\b`,                             // a host and port
	`[\w.µ+/-]*\d[\w.µ+/-]*(?: (?:[nµm]?s)\b)?`, // a number, duration, UUID, path or name with a digit
	`\b[0-9a-f]{8,}\b`,                          // a hexadecimal identifier
}, "|"))

// errorPattern returns what the errors of one group have in common.
func errorPattern(text string) string {
	var b strings.Builder
	done := 0
	for _, m := range errorParts.FindAllStringSubmatchIndex(text, -1) {
		if m[2] < 0 {
			b.WriteString(text[done:m[0]] + "#")
			done = m[1]
		}
	}
	return b.String() + text[done:]
}

// Where says at which nodes the errors occurred, and how many texts the group has.
func (g ErrorGroup) Where() string {
	var parts []string
	if g.Nodes != nil {
		parts = append(parts, "at "+nodesText(g.Nodes))
	}
	if g.Texts > 1 {
		parts = append(parts, textfmt.Count(g.Texts)+" similar texts")
	}
	return strings.Join(parts, "; ")
}

func nodesText(nodes []int) string { return namedNodesText(new(history.History), nodes) }

// namedNodesText lists nodes by the names that a history gives them, or else by their numbers.
func namedNodesText(h *history.History, nodes []int) string {
	names := make([]string, len(nodes))
	for i, n := range nodes {
		names[i] = textfmt.Printable(h.NodeName(n))
	}
	if len(nodes) == 1 {
		return "node " + names[0]
	}
	return "nodes " + textfmt.List(names)
}

// mostStoryErrors is how many groups of errors a summary lists.
const mostStoryErrors = 3

func storyErrors(b *text, h *history.History) {
	groups, others := ClientErrors(h, mostStoryErrors)
	if groups == nil {
		return
	}
	b.WriteString("\nMost frequent client errors\n")
	width := max(len(textfmt.Count(groups[0].Count)), len(textfmt.Count(others)))
	row := func(count int, text string) {
		b.wrap(fmt.Sprintf("  %*s  ", width, textfmt.Count(count)), textfmt.Spaces(width+4), text)
	}
	for _, g := range groups {
		if where := g.Where(); where != "" {
			g.Text += " (" + where + ")"
		}
		row(g.Count, g.Text)
	}
	if others > 0 {
		row(others, "other errors")
	}
}
