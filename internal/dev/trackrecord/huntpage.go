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

// huntGroups returns the bugs that the default hunt should find, or nothing if no row has been hunted.
func huntGroups(bugs []*Row) (inView, heldOut []*Row) {
	rows := where(bugs, func(r *Row) bool { return r.Hunt != nil })
	if !slices.ContainsFunc(rows, (*Row).hunted) {
		return nil, nil
	}
	return where(rows, func(r *Row) bool { return !r.heldOut() }), where(rows, (*Row).heldOut)
}

func (r *Row) hunted() bool { return len(r.Hunts) > 0 }

// huntTotals adds the overview's section on default hunts.
func (b *markdown) huntTotals(bugs []*Row) {
	inView, heldOut := huntGroups(bugs)
	if len(inView)+len(heldOut) == 0 {
		return
	}
	b.block("## Found by the default hunt")
	b.huntTotal(inView, "tuning bug",
		"Only bugs that run in the simulator are counted. The search was tuned on these, so expect less on an unknown server.")
	b.huntTotal(heldOut, "other bug", "The search was not tuned on them, but their titles were known.")
	b.block("%s", huntMethod)
}

// huntTotal adds the summary of one group of bugs, unless it is empty.
func (b *markdown) huntTotal(rows []*Row, noun, note string) {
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
	summary := fmt.Sprintf("Given no hints, a hunt of 5 CPU minutes finds on average **%.3g of the %s**.",
		expected, textfmt.Plural(len(rows), noun))
	slices.Sort(times)
	if times != nil {
		median := (times[(len(times)-1)/2] + times[len(times)/2]) / 2
		summary += fmt.Sprintf(" The median find takes %.0f CPU seconds.", median.Seconds())
	}
	b.block("%s\n%s", summary, note)
}

// huntTables adds the outcome of every default hunt.
func (b *markdown) huntTables(bugs []*Row) {
	inView, heldOut := huntGroups(bugs)
	b.huntTable("Default hunts of the bugs that were used for tuning", inView)
	b.huntTable("Default hunts of the other bugs", heldOut)
}

func (b *markdown) huntTable(heading string, rows []*Row) {
	if !slices.ContainsFunc(rows, (*Row).hunted) {
		return
	}
	b.block("## %s", heading)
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
