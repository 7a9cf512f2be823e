package planner

import (
	"errors"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/clientcheck"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

const deleteShare = 0.2

// WithDeletesFor adds deletes to a run if one of its claims cannot be decided without them, and if the clients and the
// workload support them.
func WithDeletesFor(s experiment.Spec, claims []checkers.Claim) experiment.Spec {
	needed := slices.Contains(claims, checkers.NoResurrections) || slices.Contains(claims, checkers.AddWins)
	if !needed || s.Deletes > 0 {
		return s
	}
	if !s.Subject.Deletes && !s.RemovesElements() {
		return s
	}

	deleting := s
	deleting.Deletes = deleteShare
	if deleting.Validate() != nil {
		return s
	}
	return deleting
}

// probeDeletes finds out whether aimed runs may delete keys.
func (p *prober) probeDeletes(s experiment.Spec) {
	s.Deletes = deleteShare
	if p.pins("deletes") || s.Validate() != nil {
		return
	}

	setting, _ := s.Subject.Setting(s.Setting) // the request is valid
	switch {
	case s.RemovesElements(): // The subject has declared them, and the client check tries one.
		p.can.Deletes = true
	case !s.Subject.Deletes:
		p.lacks("deletes", "the subject does not declare them")
	case setting.Deploy != nil || experiment.WorldNamed(s.World).StateMachines: // no driver has assumed them
		p.can.Deletes = true
	default:
		lacking := func(r *Result) ledger.Excuse { return excuseIf(ledger.NoDeletes, whyNoDeletes(r)) }
		p.add(Run{Spec: s, Entry: deleteProbe, lacking: lacking, defect: defectOfDeletes, Learn: p.learnDeletes})
	}
}

func (p *prober) learnDeletes(r *Result) {
	p.can.Deletes = p.has("deletes", r)
	p.can.deletesRefused = r.Excuse.Kind != ""
	if !p.can.Deletes || len(r.Findings) > 0 {
		return
	}

	// Without the promise recovers, failing deletes break no claim. They are still no reason to pass.
	if !slices.ContainsFunc(r.Outcome.Run.History.Ops, isDeletion) {
		p.ledger.Gap("%s: no delete succeeded in a run without faults; correct the driver's delete, or set it to none",
			p.ledger.Label(p.scope()))
	}
}

// whyNoDeletes returns "" unless the probe shows a store that has no deletes, as opposed to one whose deletes fail.
func whyNoDeletes(r *Result) string {
	const obstacle = "no delete removed a value in a run without faults (if they should, declare the driver's delete)"
	of := r.Spec.Subject
	declared := of.ExplicitDeletes && !of.OptionalDeletes
	if !declared && errors.Is(r.Err, clientcheck.ErrClient) {
		return obstacle
	}
	if r.Err != nil || !refusesOnly(r, isDelete) {
		return ""
	}

	// Only the driver knows which replies mean that a request does not exist.
	run := r.Outcome.Run
	if run.Account.UnsupportedDeletes > 0 && !slices.ContainsFunc(run.History.Ops, isDeletion) {
		return "the store has no such request for deletes (correct the driver's delete, or set it to none)"
	}
	if !declared && (lacksDeletes(run, of) || (guessesDeletes(of) && leavesEmptyValues(r))) {
		return obstacle
	}
	return ""
}

// guessesDeletes reports whether only a driver's guess names the request that deletes a key.
func guessesDeletes(of *subject.Subject) bool { return of.OptionalDeletes && !of.ExplicitDeletes }

// lacksDeletes reports whether a store has treated deletes like a request that it does not know. Such a store may
// answer in any way, so only the outcomes and the effects count, and never the errors.
func lacksDeletes(run *harness.Result, of *subject.Subject) bool {
	switch {
	case of.ExplicitDeletes: // The request has a standard meaning, so an acknowledgement is binding, and some reply is due.
		return !slices.ContainsFunc(run.History.Ops, isDeletion) && !hangsOn(run, isDelete)
	case of.OptionalDeletes:
		return !deletesWork(run.History)
	}

	// The author has stated that the clients can delete, but not that the store complies.
	return !deletesWork(run.History) && !hangsOn(run, isDelete)
}

// leavesEmptyValues reports whether a violation includes a compare-and-set that found a key where reads found none. A
// server that stores the empty body of an unknown request shows that. Runs without deletes still test compare-and-set.
func leavesEmptyValues(r *Result) bool {
	result := r.Outcome.Result(checkers.Linearizable)
	foundKey := func(i int) bool {
		op := &r.Outcome.Run.History.Ops[i]
		return op.F == history.CAS && op.Arg == history.Nil && op.Outcome == history.Fail
	}
	return result.Verdict == checkers.Broken && slices.ContainsFunc(result.Ops, foundKey)
}

func isDelete(op history.Op) bool { return op.F == history.Delete }

func isDeletion(op history.Op) bool { return op.F == history.Delete && op.Acknowledged() }

// deletesWork reports whether reads found a key absent after it had had a value, and found nothing malformed. A server
// without a DELETE route may acknowledge the request and ignore it, or store an empty value.
func deletesWork(h *history.History) bool {
	if checkers.SeveralValues(h) { // A delete may remove fewer siblings than its client has read, but no others.
		r := checkers.FreshReadsWith(checkers.Options{})(checkers.Input{History: h}, checkers.Budget{})
		removesOnlyItsOwn := r.Verdict == checkers.Held || r.Code == "resurrection"
		return removesOnlyItsOwn && slices.ContainsFunc(h.Ops, isDeletion) && removesASibling(h)
	}
	type replica struct {
		key  int32
		node int16
	}
	seen, deleted, removals := map[replica]bool{}, map[int32]bool{}, 0
	for _, op := range h.Ops {
		at := replica{op.Key, op.Node}
		switch {
		case op.Outcome != history.OK:
		case op.F == history.Delete:
			deleted[op.Key] = true
		case op.F != history.Read:
		case op.Out == history.Garbage:
			return false
		case op.Out != history.Nil:
			seen[at] = true
		case seen[at] && deleted[op.Key]:
			removals++
		}
	}
	return removals > 1
}
