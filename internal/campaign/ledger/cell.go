package ledger

import (
	"cmp"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign/tally"
)

// Cell is the place of some runs in the table of a report. A run whose cell has no name is in no table.
type Cell struct {
	Group, Name string
	// Extra separates runs with another load from the ordinary ones.
	Extra bool
}

func (c Cell) compare(other Cell) int {
	return cmp.Or(cmp.Compare(c.Group, other.Group), cmp.Compare(c.Name, other.Name))
}

// Facts are what reports show of a run. No verdict depends on them.
type Facts struct {
	Seed uint64
	// Command repeats the run, and Path is its directory. Both are optional.
	Command, Path string
	Elapsed       time.Duration
	Ops           int
	CrossCheck    checkers.CrossCheck
	// Healed has the kind of each fault that took effect and was healed.
	Healed []string
	// Uncounted has the verdicts of a complete run on the claims that do not count.
	Uncounted []Answer
	// Cause classifies [Run.Untested].
	Cause checkers.Cause
}

func (f *Facts) measure(h *history.History, results []checkers.Result) {
	f.Ops, f.CrossCheck = len(h.Ops), checkers.CrossCheckOf(results)
	for i := range h.Faults {
		if fault := &h.Faults[i]; fault.Felt().OK && fault.Recovery.OK {
			f.Healed = append(f.Healed, fault.Kind)
		}
	}
}

// Occurrences counts an event, and describes the first run that had it.
type Occurrences struct {
	Count int
	Example
	Seed          uint64
	Command, Path string
}

func (o Occurrences) merge(other Occurrences) Occurrences {
	count := o.Count + other.Count
	if o.Count == 0 || o.earlier(other.Example) != o.Example {
		o = other
	}
	o.Count = count
	return o
}

// Verdicts counts the verdicts on a claim. It was unknown either because its check was undecided, or because the run
// tested too little.
type Verdicts struct{ Held, Broken, Undecided, Untested Occurrences }

func (v Verdicts) merge(w Verdicts) Verdicts {
	return Verdicts{v.Held.merge(w.Held), v.Broken.merge(w.Broken), v.Undecided.merge(w.Undecided), v.Untested.merge(w.Untested)}
}

// Unknown returns the unknown verdicts of both kinds.
func (v Verdicts) Unknown() Occurrences { return v.Undecided.merge(v.Untested) }

// Total returns the number of verdicts.
func (v Verdicts) Total() int { return v.Held.Count + v.Broken.Count + v.Unknown().Count }

// Sum describes the runs of a cell.
type Sum struct {
	tally.Tally
	Ops        int
	Elapsed    time.Duration
	CrossCheck checkers.CrossCheck
	// Claims are those that count, and Uncounted the others.
	Claims, Uncounted map[checkers.Claim]Verdicts
	// Healed counts faults by kind, and Causes the undecided runs by cause.
	Healed, Causes map[string]Occurrences
	// Statuses counts the runs by their exit status.
	Statuses map[int]Occurrences
}

func (s Sum) merge(other Sum) Sum {
	s.Tally = s.Tally.Plus(other.Tally)
	s.Ops += other.Ops
	s.Elapsed += other.Elapsed
	s.CrossCheck.Add(other.CrossCheck)
	s.Claims, s.Uncounted = merged(s.Claims, other.Claims), merged(s.Uncounted, other.Uncounted)
	s.Healed, s.Causes = merged(s.Healed, other.Healed), merged(s.Causes, other.Causes)
	s.Statuses = merged(s.Statuses, other.Statuses)
	return s
}

// On returns the verdicts on a claim, whether or not they count.
func (s Sum) On(c checkers.Claim) Verdicts { return s.Claims[c].merge(s.Uncounted[c]) }

// SumOf adds up the ordinary and the extra runs of a cell.
func (l *Ledger) SumOf(group, name string) Sum {
	return l.Cells[Cell{group, name, false}].merge(l.Cells[Cell{group, name, true}])
}

// AllCells adds up all cells.
func (l *Ledger) AllCells() (total Sum) {
	for _, s := range l.Cells {
		total = total.merge(s)
	}
	return total
}

func (l *Ledger) addToCell(r *Run) {
	if r.Cell.Name == "" {
		return
	}
	s := Sum{Tally: r.tally(), Ops: r.Ops, Elapsed: r.Elapsed, CrossCheck: r.CrossCheck, Healed: map[string]Occurrences{}}
	if !r.Excused() {
		s.Claims = r.verdicts(r.Answers)
		s.Uncounted = r.verdicts(r.Uncounted)
	}
	for _, kind := range r.Healed {
		s.Healed[kind] = s.Healed[kind].merge(Occurrences{Count: 1})
	}
	switch status := r.Status(); {
	case status == tally.Unknown && r.Cell.Extra: // It is an omission, and says nothing against its cell.
		s.Undecided = 0
	case status == tally.Broken:
		s.Statuses = map[int]Occurrences{status: r.once(string(r.Findings[0].Claim) + " broken: " + r.Reason())}
	default:
		s.Statuses = map[int]Occurrences{status: r.once(r.Reason())}
	}
	if s.Undecided > 0 {
		s.Causes = r.causes()
	}
	l.Cells.add(r.Cell, s)
}

func (r *Run) once(reason string) Occurrences {
	return Occurrences{1, Example{Number: r.Number, Run: r.Name, Reason: reason}, r.Seed, r.Command, r.Path}
}

func (r *Run) verdicts(answers []Answer) map[checkers.Claim]Verdicts {
	all := map[checkers.Claim]Verdicts{}
	for _, a := range answers {
		switch {
		case a.Verdict == checkers.Held:
			all[a.Claim] = Verdicts{Held: Occurrences{Count: 1}}
		case a.Verdict == checkers.Broken:
			all[a.Claim] = Verdicts{Broken: r.once(a.Reason)}
		case r.Cell.Extra, r.Stopped, r.Status() == tally.Failed:
		case r.Untested != "":
			all[a.Claim] = Verdicts{Untested: r.once("the run did not test enough: " + r.Untested)}
		default:
			all[a.Claim] = Verdicts{Undecided: r.once(a.Reason)}
		}
	}
	return all
}

func (r *Run) causes() map[string]Occurrences {
	if r.Untested != "" {
		return map[string]Occurrences{string(r.Cause): r.once(r.Untested)}
	}
	all := map[string]Occurrences{}
	for _, a := range r.Answers {
		if prefix := string(a.Claim) + ": "; a.Verdict == checkers.Unknown {
			all[prefix+string(a.Code)] = r.once(prefix + a.Reason)
		}
	}
	return all
}
