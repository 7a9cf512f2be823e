package planner

import (
	"errors"
	"regexp"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/clientcheck"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

const deleteShare = 0.2

// WithDeletesFor adds deletes to a run if one of its claims cannot be decided without them, and if the clients and the
// workload support them.
func WithDeletesFor(s experiment.Spec, claims []checkers.Claim) experiment.Spec {
	if !slices.Contains(claims, checkers.NoResurrections) || !s.Subject.Deletes || s.Deletes > 0 {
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
	case !s.Subject.Deletes:
		p.lacks("deletes", "the subject does not declare them")
	case setting.Deploy != nil || experiment.WorldNamed(s.World).StateMachines: // no driver has assumed them
		p.can.Deletes = true
	default:
		p.add(Run{Spec: s, Entry: deleteProbe, unsupported: whyNoDeletes, Learn: p.learnDeletes})
	}
}

func (p *prober) learnDeletes(r *Result) {
	p.can.Deletes = p.has("deletes", r)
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
	const obstacle = "none removed a value in a run without faults (if they should, declare the driver's delete)"
	if errors.Is(r.Err, clientcheck.ErrClient) {
		return obstacle
	}
	if r.Err != nil || r.Verdict(checkers.NoCrash) == checkers.Broken {
		return ""
	}
	if lacksDeletes(r.Outcome.Run, r.Spec.Subject.ExplicitDeletes) {
		return obstacle
	}
	return ""
}

// A history has only the text of an error, which comes from the server or from any client library.
var (
	unknownRequest = regexp.MustCompile(
		`(?i): (405|501)\b|(not |un)(implemented|supported)|(unknown|unrecognized|invalid) (command|method)`)
	unavailable = regexp.MustCompile(`\bEOF\b|connection reset|: 50[34]\b|found no leader`)
)

// lacksDeletes reports whether a healthy store has responded like one that does not know the request. If the subject
// declares deletes, only an explicit refusal counts as that.
func lacksDeletes(run *harness.Result, declared bool) bool {
	h := run.History
	deletes := slices.DeleteFunc(slices.Clone(h.Ops), func(op history.Op) bool { return op.F != history.Delete })
	if len(deletes) == 0 {
		return true
	}

	if declared {
		refused := func(op history.Op) bool { return unknownRequest.MatchString(h.Error(&op)) }
		return !slices.ContainsFunc(deletes, isDeletion) && slices.ContainsFunc(deletes, refused)
	}

	// A server without the route may send nearly any reply, but it sends one, and goes on serving. A follower may
	// refuse a few requests before it knows the leader.
	answered := func(op history.Op) bool {
		timedOut := op.Return-op.Call >= int64(run.Account.OpTimeout)
		return op.Served() || !(timedOut || unavailable.MatchString(h.Error(&op)))
	}
	last := h.Ops[max(0, len(h.Ops)-run.Account.Clients):]
	unanswered := slices.DeleteFunc(slices.Clone(deletes), answered)
	responds := 2*len(unanswered) < len(deletes) && slices.ContainsFunc(last, answered)
	return responds && !deletesWork(h)
}

func isDeletion(op history.Op) bool { return op.F == history.Delete && op.Outcome == history.OK }

// deletesWork reports whether reads found a key absent after it had had a value, and found nothing malformed. A server
// without a DELETE route may acknowledge the request and ignore it, or store an empty value.
func deletesWork(h *history.History) bool {
	if checkers.SeveralValues(h) { // A delete may remove fewer siblings than its client has read, but no others.
		r := checkers.FreshReadsWith(checkers.Options{})(checkers.Input{History: h}, checkers.Budget{})
		removesOnlyItsOwn := r.Verdict == checkers.Held || r.Code == "resurrection"
		return removesOnlyItsOwn && slices.ContainsFunc(h.Ops, isDeletion)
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
