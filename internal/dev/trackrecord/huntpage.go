package trackrecord

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

const huntMethod = "Each hunt is `hunt --setting S --release R --keep-going --jobs 1`, " +
	"and bugs of one release share it.\nA find must show that bug's evidence. Times exclude builds."

// findLimit is the CPU time within which a find counts for the headline.
const findLimit = 5 * time.Minute

// hunts adds the section on default hunts, unless no row has been hunted.
func (b *markdown) hunts(bugs []*Row) {
	rows := where(bugs, func(r *Row) bool { return r.Hunt != nil })
	if !slices.ContainsFunc(rows, (*Row).hunted) {
		return
	}
	b.block("## Found by the default hunt")
	b.huntTable(where(rows, func(r *Row) bool { return !r.heldOut() }), "simulator bug",
		"The scenarios were developed with these bugs in view, so expect less on an unknown server.")
	b.huntTable(where(rows, (*Row).heldOut), "held-out bug", "They were not in view when the search was developed.")
	b.block("%s", huntMethod)
}

func (r *Row) hunted() bool { return len(r.Hunts) > 0 }

// huntTable adds the summary and the table of one group of bugs, unless it is empty.
func (b *markdown) huntTable(rows []*Row, noun, note string) {
	if len(rows) == 0 {
		return
	}
	if !slices.ContainsFunc(rows, (*Row).hunted) {
		b.block("No hunt has been measured for the %s.", textfmt.Plural(len(rows), noun))
		return
	}
	var times []time.Duration
	var expected float64 // bugs that one hunt of each finds
	for _, r := range rows {
		for _, h := range r.Hunts {
			if h.Found && h.CPU <= findLimit {
				times, expected = append(times, h.CPU), expected+1/float64(len(r.Hunts))
			}
		}
	}
	summary := fmt.Sprintf("Without a recipe, a hunt of 5 CPU minutes finds on average **%.3g of the %s**.",
		expected, textfmt.Plural(len(rows), noun))
	if slices.Sort(times); times != nil {
		median := (times[(len(times)-1)/2] + times[len(times)/2]) / 2
		summary += fmt.Sprintf(" The median find takes %.0f CPU seconds.", median.Seconds())
	}
	b.block("%s\n%s", summary, note)
	b.table([]string{"bug", "CPU time to the first find, per hunt"}, rows, func(r *Row) []string {
		cells := []string{}
		for _, h := range r.Hunts {
			cells = append(cells, h.outcome())
		}
		if r.Hunt.Unreachable != "" {
			cells = []string{"missed: " + prose(r.Hunt.Unreachable)}
		}
		return []string{r.name(), strings.Join(cells, "; ")}
	})
}
