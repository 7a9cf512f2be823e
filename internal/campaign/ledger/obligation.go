package ledger

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
)

// NoFault is the fault of a run that has none.
const NoFault = "none"

// actionPrefix begins the fault name of each action that a subject declares.
const actionPrefix = harness.ActionKind + ":"

// Obligation is a claim under a kind of fault; see [FaultName].
type Obligation struct {
	Scope
	Claim checkers.Claim `json:"claim"`
	Fault string         `json:"fault"`
}

func (o Obligation) compare(other Obligation) int {
	return cmp.Or(o.Scope.compare(other.Scope), cmp.Compare(o.Claim, other.Claim), cmp.Compare(o.Fault, other.Fault))
}

// Need is how much the verdict depends on an obligation. The zero value means that nobody asked for it.
type Need int

const (
	// Incidental is for a claim that only some runs can decide. Without evidence, it is named.
	Incidental Need = iota + 1
	// Default is for what a default asks for. It is named if the budget leaves no run for it, and keeps
	// the campaign from holding if its runs were all undecided.
	Default
	// Required is for what the user asked for. The campaign cannot hold without evidence.
	Required
)

// Evidence counts the runs that bear on an obligation.
type Evidence struct {
	Need           Need    `json:"need,omitempty"`
	Held           int     `json:"held,omitempty"`
	Broken         int     `json:"broken,omitempty"`
	Undecided      int     `json:"undecided,omitempty"`
	FirstUndecided Example `json:"first_undecided,omitzero"`
	// Masked counts the runs in which the claim held, but other faults masked this one.
	Masked int `json:"masked,omitempty"`
	// Essential means that the campaign cannot hold without evidence, unless the fault is Inapplicable: a run has shown
	// that the machine cannot inject it, or that it has nothing to act on.
	Essential    bool `json:"essential,omitempty"`
	Inapplicable bool `json:"inapplicable,omitempty"`
	// AimedOnly means that no request has listed the fault, so only aimed runs have it.
	AimedOnly bool `json:"aimed_only,omitempty"`
}

func (e Evidence) merge(other Evidence) Evidence {
	return Evidence{
		Need: max(e.Need, other.Need), Held: e.Held + other.Held, Broken: e.Broken + other.Broken,
		Undecided: e.Undecided + other.Undecided, FirstUndecided: e.FirstUndecided.earlier(other.FirstUndecided),
		Masked:    e.Masked + other.Masked,
		Essential: e.Essential || other.Essential, Inapplicable: e.Inapplicable || other.Inapplicable,
		AimedOnly: (e.AimedOnly || other.AimedOnly) && !e.isListed() && !other.isListed(),
	}
}

func (e Evidence) isListed() bool { return e.Need > 0 && !e.AimedOnly }

// Decided reports whether some run decided the obligation.
func (e Evidence) Decided() bool { return e.Held+e.Broken > 0 }

// Blocks reports whether the lack of evidence keeps the campaign from holding.
func (e Evidence) Blocks() bool {
	triedInVain := e.Need == Default && e.Undecided > 0
	return !e.Decided() && (e.Need == Required || triedInVain || (e.Essential && !e.Inapplicable))
}

// Require enters an obligation.
func (l *Ledger) Require(o Obligation, need Need) { l.Evidence.add(o, Evidence{Need: need}) }

// RequireAimed enters an obligation under a fault that only aimed runs have.
func (l *Ledger) RequireAimed(o Obligation, need Need) {
	l.Evidence.add(o, Evidence{Need: need, AimedOnly: true})
}

// RequireFault enters that some run of a scope has to test a kind of fault, if that applies. Every such run decides
// no-crash, whatever is promised.
func (l *Ledger) RequireFault(scope Scope, kind string) {
	l.Evidence.add(Obligation{scope, checkers.NoCrash, kind}, Evidence{Need: Default, Essential: true})
}

func (l *Ledger) addInapplicable(scope Scope, kinds []string) {
	for _, kind := range kinds {
		if o := (Obligation{scope, checkers.NoCrash, kind}); l.Evidence[o].Essential {
			l.Evidence.add(o, Evidence{Inapplicable: true})
		}
	}
}

// Credit enters evidence that does not come from a whole run, such as the recovery from a crash point.
func (l *Ledger) Credit(o Obligation, e Evidence) { l.Evidence.add(o, e) }

// WithoutNeeds returns a copy that keeps all evidence and requires none.
func (l *Ledger) WithoutNeeds() *Ledger {
	var all Ledger
	all.Merge(l)
	for o, e := range all.Evidence {
		e.Need = 0
		e.Essential = false
		all.Evidence[o] = e
	}
	return &all
}

// Unmet returns the obligations that a planner should serve: those that no run has decided, except the
// incidental ones.
func (l *Ledger) Unmet() []Obligation {
	return l.obligations(func(e Evidence) bool { return e.Need >= Default && !e.Decided() })
}

// UnmetIn returns those of one scope, beginning with the blocking ones.
func (l *Ledger) UnmetIn(scope Scope) []Obligation {
	return slices.DeleteFunc(append(l.Blocking(), l.Unmet()...), func(o Obligation) bool { return o.Scope != scope })
}

// Blocking returns the unmet obligations that keep the campaign from holding.
func (l *Ledger) Blocking() []Obligation { return l.obligations(Evidence.Blocks) }

func (l *Ledger) obligations(selected func(Evidence) bool) (all []Obligation) {
	for o, e := range l.Evidence {
		if selected(e) {
			all = append(all, o)
		}
	}
	slices.SortFunc(all, Obligation.compare)
	return all
}
