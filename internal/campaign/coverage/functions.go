package coverage

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/results"
)

// A function has the fields of instrument.Block that identify it.
type function struct{ file, pkg, name string }

// closure matches the names that the compiler gives to function literals and to the bodies of loops over iterators.
var closure = regexp.MustCompile(`\.func\d|-range\d`)

// worthNaming reports whether a reader can find the function by its name, in code that was not generated.
func (f function) worthNaming() bool {
	_, isSource := linked.Program.SourceOf(f.file)
	return isSource && !strings.HasSuffix(f.file, ".pb.go") && !closure.MatchString(f.name)
}

// An extent is the lines of a function, and whether any of them was executed.
type extent struct {
	first, last int
	ran         bool
}

func (e extent) size() int { return e.last - e.first }

func (c *Code) markFunction(f function, e extent) {
	if c.functions == nil {
		c.functions = map[function]extent{}
	}

	old := cmp.Or(c.functions[f], e)
	c.functions[f] = extent{min(old.first, e.first), max(old.last, e.last), old.ran || e.ran}
}

// Report writes the profile to a file. It returns sentences on the largest functions that never ran, and on that file.
// A failure to write it is only mentioned, because coverage must not change a verdict.
func (c *Code) Report(profile string) []string {
	if err := results.WriteFile(profile, c.WriteProfile); err != nil {
		return append(c.unreached(), fmt.Sprintf("The coverage cannot be saved: %v.", err))
	}
	return append(c.unreached(), "To see the lines, run "+textfmt.Command([]string{"go", "tool", "cover", "-html=" + profile}))
}

// namesShown limits the names for the server's own module, and then for each library. The server gets more, because a
// function that matters may be short there: a state machine's Snapshot often has five lines.
var namesShown = []int{12, 5, 5, 5}

// unreached returns a sentence for each of the modules that matter most.
func (c *Code) unreached() (sentences []string) {
	largestFirst := slices.SortedFunc(maps.Keys(c.functions), func(a, b function) int {
		return cmp.Or(c.functions[b].size()-c.functions[a].size(), cmp.Compare(a.name, b.name))
	})
	used := map[string]int{}
	missed := map[string][]string{}
	for _, f := range largestFirst {
		mod, _ := SplitVersion(f.file)
		if c.functions[f].ran {
			used[mod]++
		} else if f.worthNaming() {
			missed[mod] = append(missed[mod], strings.TrimPrefix(f.name, f.pkg+"."))
		}
	}

	// Libraries rank by the functions that ran. Those with the most unused code are the ones that the server hardly needs.
	own, _ := SplitVersion(c.Main)
	used[own] = math.MaxInt
	modules := slices.SortedFunc(maps.Keys(used), func(a, b string) int {
		return cmp.Or(cmp.Compare(used[b], used[a]), cmp.Compare(a, b))
	})

	for i, mod := range modules[:min(len(modules), len(namesShown))] {
		if missed[mod] != nil {
			sentences = append(sentences, fmt.Sprintf("Never ran in %s, largest first: %s.",
				cmp.Or(mod, "local code"), textfmt.CodeList(missed[mod], namesShown[i])))
		}
	}
	return sentences
}
