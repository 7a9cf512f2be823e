package planner

import (
	"slices"
)

// abandonIfSilent ends a scope in real time if even an aimed run, which waits for the store, was served nothing, and
// no earlier run was either. Each further run would only wait for all of its timeouts. The campaign then cannot hold.
func (s *Series) abandonIfSilent(p *Plan, run *Run, r *Result) {
	if p.repeatable() || r.Outcome == nil || p.shared.served {
		return
	}
	p.shared.served = slices.ContainsFunc(r.Outcome.Run.History.Ops, isServed)
	waited := r.Err == nil && run.Entry != nil && run.Entry.HasSteps()
	if p.shared.served || !waited {
		return
	}
	const obstacle = "no operation succeeded in any run"
	scope := p.scope()
	s.Ledger.Gap("%s: %s, so the remaining runs were not made; see the client errors and the nodes' logs of a run",
		s.Ledger.Label(scope), obstacle)
	s.Ledger.Obstruct(scope, obstacle)
	s.Abandon(scope)
}
