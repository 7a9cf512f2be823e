package trackrecord

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/util/textfmt"
)

const huntMethod = "Each hunt is `hunt --setting S --release R --keep-going --jobs 1` with its own seed and an empty corpus; bugs of one release share a hunt.\n" +
	"A find is a run that breaks a claim with the evidence that the row names under `hunt`. Times are the CPU time of the command, without builds.\n" +
	"The scenarios were developed with these bugs in view, on other seeds, so expect less on an unknown server."

// findLimit is the CPU time within which a find counts for the headline.
const findLimit = 5 * time.Minute

// huntTime returns the median time of a row's hunts. It is not ok unless more than half of them found the bug within findLimit.
func (r *Row) huntTime() (median time.Duration, ok bool) {
	var times []time.Duration
	for _, h := range r.Hunts {
		if h.Found && h.CPU <= findLimit {
			times = append(times, h.CPU)
		}
	}
	if 2*len(times) <= len(r.Hunts) {
		return 0, false
	}
	slices.Sort(times)
	return (times[(len(r.Hunts)-1)/2] + times[len(r.Hunts)/2]) / 2, true
}

// hunts adds the section on default hunts, unless no row has been hunted.
func (b *markdown) hunts(bugs []*Row) {
	rows := where(bugs, func(r *Row) bool { return r.Hunt != nil })
	var times []time.Duration
	var measured []Origin
	once := 0
	for _, r := range rows {
		if median, ok := r.huntTime(); ok {
			times = append(times, median)
		}
		if slices.ContainsFunc(r.Hunts, func(h HuntResult) bool { return h.Found && h.CPU <= findLimit }) {
			once++
		}
		for _, h := range r.Hunts {
			measured = append(measured, h.Origin)
		}
	}
	if measured == nil {
		return
	}
	b.block("## Found by the default hunt")
	summary := fmt.Sprintf("Without a recipe, most hunts find **%d of the %s** within 5 CPU minutes", len(times), textfmt.Plural(len(rows), "simulator bug"))
	if slices.Sort(times); times != nil {
		summary += fmt.Sprintf(", with a median of %.0f CPU seconds among them", (times[(len(times)-1)/2]+times[len(times)/2]).Seconds()/2)
	}
	b.block("%s. At least one hunt found %d.", summary, once)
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
