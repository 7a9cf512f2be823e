package ledger

import "maps"

// Accepting returns the ledger from which the verdict follows if the failures of some of its runs are accepted. runs
// has only those runs. Neither ledger changes.
//
// An obligation that only those runs left undecided is named as an omission, and does not keep the campaign from
// holding. The campaign still cannot hold if no promise has held in any run.
func (l *Ledger) Accepting(runs *Ledger) *Ledger {
	rest := new(Ledger)
	rest.Merge(l)
	if len(runs.Failures) == 0 {
		return rest
	}

	// A failure remains if any other run has had it too.
	maps.DeleteFunc(rest.Failures, func(k Key, f Failure) bool { return f.Runs <= runs.Failures[k].Runs })

	for _, o := range rest.Blocking() {
		e := rest.Evidence[o]
		if e.Undecided > 0 && e.Undecided == runs.Evidence[o].Undecided {
			e.Need = Incidental
			rest.Evidence[o] = e
		}
	}

	if _, anyHeld := l.AlwaysBroken(); !anyHeld {
		rest.Gap("%s", OnlyAccepted)
	}
	return rest
}

// OnlyAccepted is the gap of a campaign that has nothing but accepted failures.
const OnlyAccepted = "no promise held in any run, so nothing but the accepted failures was tested"

// Masked describes the obligations for which no run held, because runs with accepted failures broke the claim or left
// it undecided. runs has only those runs.
func (l *Ledger) Masked(runs *Ledger) (sentences []string) {
	var masked []Obligation
	for _, o := range l.obligations(func(e Evidence) bool { return e.Need > 0 && e.Held == 0 }) {
		if l.Evidence[o].Broken > 0 || runs.Evidence[o].Undecided > 0 {
			masked = append(masked, o)
		}
	}
	return l.describe(masked, "held")
}
