package hunt

import (
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// retries are the scenarios of servers whose runs have not counted so far. They take the place of guided
// runs, because a hunt is unknown without them, and their next turn may be far away.
type retries struct {
	queue []string
	runs  map[string]ScenarioRuns
	// repeats counts, by scenario, the failures that an earlier run had.
	repeats map[string]int
	seen    map[ledger.Key]bool
}

// mostRetries bounds the retries of a scenario in a block.
const mostRetries = 4

func (r *retries) add(o *observation) {
	if o.from.drew == nil {
		return
	}
	if r.runs == nil {
		r.runs, r.repeats, r.seen = map[string]ScenarioRuns{}, map[string]int{}, map[ledger.Key]bool{}
	}
	name := o.from.drew.Name
	if f := o.failure; f != nil {
		if s := f.Key(); r.seen[s] {
			r.repeats[name]++
		} else {
			r.seen[s] = true
		}
	}
	n := r.runs[name]
	switch n.Runs++; {
	case o.unstarted:
		n.Unstarted++
	case o.failure != nil, o.idle == "" && o.firstVerified:
		n.Counted++
	case o.idle == "":
		n.Ineffective++
	}
	if r.runs[name] = n; n.Runs <= mostRetries {
		r.queue = append(r.queue, name)
	}
}

// next returns a scenario to run again, or "".
func (r *retries) next() (name string) {
	for name == "" && len(r.queue) > 0 {
		if name, r.queue = r.queue[0], r.queue[1:]; r.runs[name].Counted > 0 || r.runs[name].inapplicable() {
			name = ""
		}
	}
	return name
}

// hopeless returns the scenarios that have turned out not to apply.
func (r *retries) hopeless() (names []string) {
	for name, n := range r.runs {
		if n.inapplicable() {
			names = append(names, name)
		}
	}
	return names
}

// spent returns the scenarios in which most runs, and at least two, have repeated a known failure.
func (r *retries) spent() (names []string) {
	for name, n := range r.repeats {
		if n >= 2 && 2*n > r.runs[name].Runs {
			names = append(names, name)
		}
	}
	return names
}
