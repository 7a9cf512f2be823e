package system

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// TestedOptions say how much must have happened for a run to count as a test.
type TestedOptions struct {
	// MinOK is how many operations of each kind must have been ok in each
	// phase. When zero, 5 are required before recovery begins, one under the
	// faults and one after them, however long the run is.
	MinOK int
	// Kinds are the kinds to ask for; those that occur when empty. Name
	// them where a workload promises some: one that was never called
	// cannot be noticed otherwise.
	Kinds []history.F
	// OpenKinds are the same for open operations, by name. Those that occur are asked
	// for in any case.
	OpenKinds []string
	// MinConcurrent is how many operations must have overlapped an earlier one of
	// another client on the same key, one of the two being no read; 5 when zero,
	// negative for none. Judge requires none if no claim depends on concurrency.
	MinConcurrent int
	// MinFaults is how many fault episodes the history must hold.
	MinFaults int
	// FaultKinds are the kinds of fault that were asked for, one entry for each
	// episode that there must be at least. A variant, as in "disk:bitflip", is judged
	// apart from the rest of its kind, where an account tells which faults are of it.
	FaultKinds []string
	// Sampled says that the run is one of many whose faults were drawn at random, as in a hunt. Some
	// of them may not apply to the system, as duplicated packets do not to TCP, and together they may
	// leave it no time to serve. One verified fault is then enough, and no operation has to succeed in
	// the fault phase. The caller has to track [verdict.Result.Unverified] across its runs.
	Sampled bool
	// RejectMasked makes the run unknown if other faults masked every fault of some kind. Otherwise the caller has to
	// track [verdict.Result.Masked] across its runs.
	RejectMasked bool
	// OptionalActions lets the run rest on its other faults if the system refused its actions, or if no node was in
	// their state. The caller has to track [verdict.Result.Unverified] across its runs.
	OptionalActions bool
	// Interval is the mean time between calls where the load is slowest, as between bursts. If it is
	// zero, the mean of the whole history is used.
	Interval time.Duration
}

// TestedWith judges whether the run tested anything. It is Held or Unknown,
// never Broken: a run that shows nothing shows nothing bad either.
//
// It holds what happened against what was asked for, as far as the run's account
// tells: the history is whole, with every operation that was invoked, and none of the
// world was lost; each phase (before, during and after faults) was as long as planned,
// and had no long silence; enough operations of each kind were ok (see MinOK); every
// client worked, one operation at a time, and at the same time as others; every node
// was asked; and each kind of fault took effect, lasted as long as planned, met clients
// at the nodes that it struck and at others, and was healed. What transactions and transfers
// wrote was read.
//
// A single fault that was not proved among many does not spoil a run: the verdict
// says on which it rests.
func TestedWith(opts TestedOptions) verdict.Checker {
	if opts.MinConcurrent == 0 {
		opts.MinConcurrent = 5
	}
	return func(in verdict.Input, _ verdict.Budget) verdict.Result {
		h := in.History
		res, fit := view.Answer(verdict.Tested, h)
		if res.Code = code.Untested; !fit {
			return res
		}
		busy := activityOf(in)
		faults := injectedIn(in, busy, opts.FaultKinds)
		res.Unverified = faults.unverified()
		var masks []string
		res.Masked, masks = faults.masked()
		if !opts.RejectMasked {
			masks = nil
		}

		var why []string
		note := func(cause verdict.Cause, reasons ...[]string) {
			if all := slices.Concat(reasons...); len(all) > 0 {
				why, res.Causes = append(why, all...), append(res.Causes, cause)
			}
		}
		if scripted(in) {
			note(verdict.IncompleteRun, scriptFailed(in), absent(in), cutShort(in))
			note(verdict.TooFewOperations, scriptWroteNothing(in))
			note(verdict.UnverifiedFaults, faults.missingInScript(in))
			note(verdict.IdleClients, deadAnswers(in))
		} else {
			note(verdict.IncompleteRun, absent(in), cutShort(in), missedStep(in, opts))
			note(verdict.NoConcurrency, alone(in, opts))
			note(verdict.UnverifiedFaults, faults.missing(opts), tooFewFaults(h, opts), masks)
			note(verdict.TooFewOperations, tooFewOps(h, opts))
			idle, stalled := silentPhases(in, busy, opts.Interval)
			note(verdict.IdleClients, deadAnswers(in), idle, notAsked(in))
			note(verdict.StalledHarness, stalled)
		}
		note(verdict.UnobservedWrites, unseen(h, opts))
		if len(why) > 0 {
			if impatient := impatience(in); impatient != "" {
				why, res.Causes = slices.Insert(why, 0, impatient), slices.Insert(res.Causes, 0, verdict.ShortTimeout)
			}
		}
		how := "ok"
		for i := range h.Ops {
			if o := &h.Ops[i]; o.Served() {
				res.Checked++
				if o.Outcome != history.OK { // a compare-and-set that found another value
					how = "answered"
				}
			}
		}
		switch {
		case len(why) == 0:
			res.Verdict, res.Code = verdict.Held, ""
			res.Reason = fmt.Sprintf("%s %s, %s", textfmt.Plural(res.Checked, "operation"), how, faults.text())
		case len(why) == 1:
			res.Reason = why[0]
		default:
			res.Reason = fmt.Sprintf("%s (and %s)", why[0], textfmt.Plural(len(why)-1, "more reason"))
		}
		return res
	}
}

// missedStep reports a wait in vain. The caller of a sampled run decides whether its system had to react.
func missedStep(in verdict.Input, opts TestedOptions) []string {
	if in.Account == nil || in.Account.MissedStep == "" || opts.Sampled {
		return nil
	}
	return []string{in.Account.MissedStep + " while a step waited for that (@patient waits longer)"}
}

// deadAnswers reports the nodes whose requests must have gone to a different node.
func deadAnswers(in verdict.Input) (why []string) {
	if in.Account == nil {
		return nil
	}
	for _, d := range in.Account.DeadAnswers {
		why = append(why, d.String())
	}
	return why
}

// absent says what of the run or its world is missing altogether.
func absent(in verdict.Input) []string {
	var why []string
	if in.Account != nil {
		if a := in.Account; a.EndedEarly != "" {
			why = append(why, "the run ended early, because "+a.EndedEarly)
		}
		if err := in.Account.Zones.Verify(); err != nil {
			why = append(why, "the delay between zones was not verified: "+err.Error())
		}
		for _, l := range in.Account.Losses {
			why = append(why, fmt.Sprintf("part of the test environment failed at %s, so its behaviour is uncertain: %s", view.Clock(l.At), l.What))
		}
	}
	if in.History.Cut != nil {
		why = append(why, fmt.Sprintf("the history is truncated: %v", in.History.Cut))
	}
	if len(in.History.Ops) == 0 && !usesOwnClients(in) {
		why = append(why, "the history has no operations")
	}
	if a := in.Account; a != nil && a.Invoked > 0 && a.Invoked != len(in.History.Ops) && in.History.Cut == nil {
		why = append(why, fmt.Sprintf("the history has %s, but %s were invoked", textfmt.Plural(len(in.History.Ops), "operation"), textfmt.Count(a.Invoked)))
	}
	return why
}

// cutShort finds phases that were asked for and never began, or were over too soon. A
// run that was ended before its time has the first ones, and a part of the last of
// these.
func cutShort(in verdict.Input) []string {
	if in.Account == nil {
		return nil
	}
	phases := in.History.Phases
	for i, p := range in.Account.Phases {
		if i >= len(phases) && in.Account.Interrupted {
			return nil
		}
		if i >= len(phases) || phases[i].Name != p.Name {
			return []string{fmt.Sprintf("phase %q was requested, but never began", p.Name)}
		}
		length := min(phases[i].End, in.History.End()) - phases[i].Start
		if length < int64(p.For) && !(in.Account.Interrupted && i == len(phases)-1) {
			return []string{fmt.Sprintf("phase %q lasted %s of the requested %s", p.Name, view.Span(length), view.Span(int64(p.For)))}
		}
	}
	return nil
}

func tooFewFaults(h *history.History, opts TestedOptions) []string {
	if len(h.Faults) >= opts.MinFaults {
		return nil
	}
	return []string{fmt.Sprintf("%s injected, but %d requested", textfmt.Plural(len(h.Faults), "fault"), opts.MinFaults)}
}

// minOK is how many operations of each kind must succeed before recovery begins.
const minOK = 5

// A quota is a number of operations that must have been called in some consecutive phases.
type quota struct {
	first, last int // indices of the phases
	least       int
}

// quotas returns what the claims need: data that the faults can damage, an answer under the faults,
// and an answer after them. The numbers do not grow with the length of a run, and a system
// that starts slowly need not serve before the first fault. A positive perPhase is required of every
// phase instead.
func quotas(phases []history.Phase, perPhase int) (all []quota) {
	for i, p := range phases {
		switch {
		case p.End <= p.Start:
		case perPhase > 0:
			all = append(all, quota{i, i, perPhase})
		case p.Name == history.PhaseRecovery && len(all) > 0:
			all = append(all, quota{i, i, 1})
		case p.Name == history.PhaseFaults && len(all) == 1 && phases[all[0].first].Name == history.PhaseBefore:
			all[0].last = i
			all = append(all, quota{i, i, 1})
		default:
			all = append(all, quota{i, i, minOK})
		}
	}
	return all
}

// count returns how many of the calls are in the phases of the quota.
func (q quota) count(phases []history.Phase, calls []int64) (n int) {
	for _, call := range calls {
		if p := phaseAt(phases, call); q.first <= p && p <= q.last {
			n++
		}
	}
	return n
}

// name names the phases of the quota.
func (q quota) name(phases []history.Phase) string {
	if q.first == q.last {
		return fmt.Sprintf("phase %q", phases[q.first].Name)
	}
	return fmt.Sprintf("phases %q and %q", phases[q.first].Name, phases[q.last].Name)
}

// tooFewOps reports the quotas that the successful operations of some kind do not fill.
func tooFewOps(h *history.History, opts TestedOptions) (why []string) {
	kinds, phases := kindsAsked(h, opts), phasesOf(h)
	served := make(map[string][]int64)
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Served() {
			kind := h.KindName(o)
			served[kind] = append(served[kind], o.Call)
		}
	}
	for _, q := range quotas(phases, opts.MinOK) {
		for _, f := range kinds {
			switch n := q.count(phases, served[f]); {
			case n >= q.least, opts.Sampled && q.least == 1 && phases[q.first].Name == history.PhaseFaults:
			case q.least == 1:
				why = append(why, fmt.Sprintf("no %s operation was ok in %s", f, q.name(phases)))
			default:
				why = append(why, fmt.Sprintf("only %s in %s, fewer than %d", textfmt.Plural(n, "ok "+f+" operation"), q.name(phases), q.least))
			}
		}
	}
	return why
}

// kindsAsked returns the names of the kinds of which a run needs enough.
func kindsAsked(h *history.History, opts TestedOptions) []string {
	functions, names := opts.Kinds, slices.Clone(opts.OpenKinds)
	if len(functions) == 0 {
		functions = kindsOf(h)
	}
	for i := range h.Ops {
		if o := &h.Ops[i]; o.F.Open() && !slices.Contains(names, h.KindName(o)) {
			names = append(names, h.KindName(o))
		}
	}
	for _, f := range functions {
		if !f.Open() || len(names) == 0 {
			names = append(names, f.String())
		}
	}
	return names
}

// idleByChance is how many clients, or nodes, may have had no work although all took
// part: who is given an operation is drawn.
func idleByChance(all, operations int) int {
	expected := float64(all) * math.Exp(-float64(operations)/float64(max(all, 1)))
	if expected < 0.001 {
		return 0
	}
	return int(expected+4*math.Sqrt(expected)) + 2
}

// notAsked finds clients that were never served and nodes that nobody asked.
func notAsked(in verdict.Input) []string {
	a := in.Account
	if a == nil || len(in.History.Ops) == 0 {
		return nil
	}
	worked, asked, operations := make(map[int32]bool), make(map[int]bool), 0
	for i := range in.History.Ops {
		o := &in.History.Ops[i]
		asked[int(o.Node)] = true
		if o.Served() {
			worked[clientOf(in, o.Process)] = true
			operations++
		}
	}
	var why []string
	if a.Clients-len(worked) > idleByChance(a.Clients, operations) && !a.Interrupted {
		why = append(why, fmt.Sprintf("only %d of %s were ever served", len(worked), textfmt.Plural(a.Clients, "client")))
	}
	if left := slices.DeleteFunc(a.Serving(), func(n int) bool { return asked[n] }); len(left) > 0 && !asked[-1] {
		why = append(why, fmt.Sprintf("no client sent a request to %s", nodesText(left)))
	}
	return why
}

// alone finds clients that never met, or did more than one thing at a time.
func alone(in verdict.Input, opts TestedOptions) []string {
	var why []string
	if broken := atOnce(in.History); broken != "" {
		why = append(why, broken)
	}
	if opts.MinConcurrent < 0 {
		return why
	}
	if in.Account != nil && in.Account.Clients == 1 {
		return append(why, "a single client has no concurrent operations: use more clients")
	}
	if n := Overlaps(in); n < opts.MinConcurrent {
		why = append(why, fmt.Sprintf("only %s overlapped another client's on the same key, fewer than %d", textfmt.Plural(n, "operation"), opts.MinConcurrent))
	}
	return why
}
