package trackrecord

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

const huntMethod = "Each hunt is `hunt --setting S --release R --keep-going --jobs 1` with its own seed and an empty " +
	"corpus; bugs of one release share a hunt.\n" +
	"A find is a run that breaks a claim with the evidence that the row names under `hunt`. Times are the CPU time " +
	"of the command, without builds.\n" +
	"The scenarios were developed with these bugs in view, so expect less on an unknown server."

// findLimit is the CPU time within which a find counts for the headline.
const findLimit = 5 * time.Minute

// hunts adds the section on default hunts, unless no row has been hunted.
func (b *markdown) hunts(bugs []*Row) {
	rows := where(bugs, func(r *Row) bool { return r.Hunt != nil })
	var times []time.Duration
	var measured []Origin
	var expected float64 // bugs that one hunt of each finds
	for _, r := range rows {
		for _, h := range r.Hunts {
			if measured = append(measured, h.Origin); h.Found && h.CPU <= findLimit {
				times, expected = append(times, h.CPU), expected+1/float64(len(r.Hunts))
			}
		}
	}
	if measured == nil {
		return
	}
	b.block("## Found by the default hunt")
	summary := fmt.Sprintf("Without a recipe, a hunt of 5 CPU minutes finds on average **%.3g of the %s**.",
		expected, textfmt.Plural(len(rows), "simulator bug"))
	if slices.Sort(times); times != nil {
		summary += fmt.Sprintf(" The median find takes %.0f CPU seconds.", (times[(len(times)-1)/2]+times[len(times)/2]).Seconds()/2)
	}
	b.block("%s", summary)
	b.table([]string{"bug", "CPU time to the first find, per hunt"}, rows, func(r *Row) []string {
		cells := []string{}
		for _, h := range r.Hunts {
			cells = append(cells, literal(h.String()))
		}
		if r.Hunt.Unreachable != "" {
			cells = []string{"missed: " + prose(r.Hunt.Unreachable)}
		}
		return []string{r.name(), strings.Join(cells, "; ")}
	})
	b.block("%s\n%s", huntMethod, origins(measured))
}
