package cover

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/program/internal/symbols"
	"github.com/assay-chaos/assay/harness/program/internal/wasm"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Watch maps each counter to watch to its selected entry blocks, in the order of execution.
type Watch map[int][]int

// Match returns, for each table, the entries of the functions whose name matches. If there are none, the
// error suggests similar names.
func Match(tables []*Table, pattern *regexp.Regexp) ([]Watch, error) {
	watches, matches, found := make([]Watch, len(tables)), map[string]bool{}, false
	for i, t := range tables {
		watches[i] = Watch{}
		for block, b := range t.Blocks {
			if !b.Entry {
				continue
			}
			if _, known := matches[b.Function]; !known {
				matches[b.Function] = pattern.MatchString(b.Function)
			}
			if counter := t.origins[block].counter; matches[b.Function] {
				watches[i][counter], found = append(watches[i][counter], block), true
			}
		}
	}
	if found {
		return watches, nil
	}
	hint := "it is a regular expression for names such as main.(*server).put"
	if near := similar(pattern.String(), slices.Sorted(maps.Keys(matches))); len(near) > 0 {
		hint = "similar names:\n  " + textfmt.Terminal(strings.Join(near, "\n  "))
	}
	return nil, fmt.Errorf("no function of the nodes matches %#q (the standard library and functions without compiled code are excluded); %s", pattern, hint)
}

var identifier = regexp.MustCompile(`[\pL_][\pL\pN_]+`)

// similar returns a few names whose last part resembles the last identifier of a pattern.
func similar(pattern string, names []string) []string {
	const most = 5
	words := identifier.FindAllString(strings.ToLower(pattern), -1)
	if len(words) == 0 {
		return nil
	}
	word, lasts := words[len(words)-1], make([]string, len(names))
	for i, name := range names {
		name = strings.TrimSuffix(name, "[...]")
		lasts[i] = strings.ToLower(name[strings.LastIndexByte(name, '.')+1:])
	}
	nearest := textfmt.Nearest(word, lasts)
	var best, others []string
	for i, last := range lasts {
		if last == nearest {
			best = append(best, names[i])
		} else if strings.Contains(last, word) {
			others = append(others, names[i])
		}
	}
	best = append(best, others...)
	return best[:min(len(best), most)]
}

// Inlined reports whether an entry block is that of an inlined call.
func (t *Table) Inlined(block int) bool { return t.origins[block].site != 0 }

// Call returns the function that an entry block belongs to, and the call site of one of its executions.
// The site is empty if the compiler generated it.
func (t *Table) Call(block int, n wasm.Note) (Block, symbols.Frame) {
	site := t.origins[block].site
	if site == 0 {
		site = symbols.PC(n.Return).Call()
	}
	for _, frame := range t.symbols.Frames(site) {
		if !frame.Wrapper && !t.symbols.Outermost(site) {
			return t.Blocks[block], frame
		}
	}
	return t.Blocks[block], symbols.Frame{}
}
