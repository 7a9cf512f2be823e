package system

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// RecoveryOptions bound the recovery.
type RecoveryOptions struct {
	// Within is how long after the healing of the last fault every node
	// must serve again. When zero it is the bound in the run's account, or
	// [harness.DefaultRecoverWithin]. It is never shortened: if the clients stop
	// before it and a node has not served, the verdict is unknown.
	Within time.Duration
	// MinTries is how many operations of a kind must have been called at a
	// node, from its first call in the phase to the bound, before their
	// failure counts against it; 3 when zero.
	MinTries int
	// Lingers is, by kind of fault, for how long one can be felt after it was healed, as a slow
	// sync is that has begun before. Calls of that time are no tries, and the bound begins after it.
	Lingers map[string]time.Duration
}

// RecoversWith judges whether the system serves again after everything was
// healed: at each member that serves clients, whether they asked it or
// not, an operation of each kind that the history has is ok within the bound.
// Transactions that write must also commit; see [recovery.services].
// No outage since the last fault, even of one key, may reach the bound; see [recovery.judgeOutages].
// Where calls keep failing at the nodes that do serve, as under contention, it takes more
// failures to accuse a node: so many that chance does not explain them.
func RecoversWith(opts RecoveryOptions) verdict.Checker {
	if opts.MinTries == 0 {
		opts.MinTries = 3
	}
	return func(in verdict.Input, _ verdict.Budget) verdict.Result {
		h := in.History
		res, fit := view.Answer(verdict.Recovers, h)
		if !fit {
			return res
		}
		if why := failedBoot(in); why != "" {
			res.Verdict, res.Violations, res.Code, res.Reason = verdict.Broken, 1, code.NoRecovery, why
			return res
		}
		var phase *history.Phase
		for i := range h.Phases {
			if h.Phases[i].Name == history.PhaseRecovery {
				phase = &h.Phases[i]
			}
		}
		if w := in.Account.MissedWait(); w != nil && w.Loaded { // it ended the run, and stands for the phase
			phase = &history.Phase{Name: history.PhaseRecovery, Start: w.From, End: history.Never}
		}
		if phase == nil && (in.Account != nil || len(h.Phases) > 0 || len(h.Faults) == 0) {
			res.Code, res.Reason = code.Unsuitable, "the history has no recovery phase"
			if len(h.Phases) == 0 && in.Account == nil {
				res.Reason += ", and no fault whose healing would begin one"
			}
			return res
		}
		if why := view.UnknownDurations(h); why != "" {
			res.Code, res.Reason = code.Unsuitable, why
			return res
		}
		if phase == nil {
			return judgeAfterLastFault(res, in, opts)
		}

		span := interval{phase.Start, phase.End}
		if span.to == history.Never {
			span.to = h.End()
		}
		r := newRecovery(in, opts, span)
		blank := res
		res = r.judgeIntact(blank, in)
		if in.Account == nil && res.Verdict != verdict.Held && faultDuring(h, span) != nil {
			res = judgeBetweenFaults(blank, in, opts, span)
		}
		if node, ok := r.bypassed(in); ok && res.Verdict == verdict.Held {
			res.Verdict, res.Code, res.Reason = verdict.Unknown, code.NoEvidence, fmt.Sprintf("other nodes served all clients of node %d after healing", node)
		}
		if res.Verdict == verdict.Held && r.missedStartTimeout(in) {
			res.Verdict = verdict.Unknown
			res.Code = code.NoEvidence
			res.Unexplained = true
		}
		if res.Verdict != verdict.Held {
			res.Reason += neverReady(in)
		}
		if res.Verdict == verdict.Broken {
			if why := impatience(in); why != "" {
				res.Verdict, res.Violations, res.Ops, res.Code, res.Reason = verdict.Unknown, 0, nil, code.ShortTimeout, why
			}
		}
		return res
	}
}

// newRecovery prepares to judge a time without faults.
func newRecovery(in verdict.Input, opts RecoveryOptions, span interval) recovery {
	h := in.History
	r := recovery{h: h, nodes: servingIn(in), start: span.from, end: span.to, minTries: opts.MinTries}
	r.overloads, r.kinds = overloadsOf(in), workloadKinds(in)
	r.lead = max(r.start-healedAt(in), 0)
	r.unread = unreadKeys(in)
	for i := range h.Faults {
		r.damaged = r.damaged || in.Account.Traits(&h.Faults[i]).Any(damagesRecords)
		if f := &h.Faults[i]; opts.Lingers[f.Kind] > 0 {
			r.calm = max(r.calm, min(f.End, r.end)+int64(opts.Lingers[f.Kind]))
		}
	}

	within := opts.Within
	if within == 0 && in.Account != nil {
		within = in.Account.RecoverWithin
	}
	r.bound = max(r.start, r.calm) + int64(cmp.Or(within, harness.DefaultRecoverWithin))
	return r
}

// damagesRecords are the faults after which a correct node may refuse single keys.
const damagesRecords = harness.Corrupts | harness.Zeroes | harness.Truncates | harness.RollsBack | harness.IgnoresSyncs

type recovery struct {
	h                 *history.History
	nodes             []int       // that must serve, ascending
	kinds             []history.F // that they must serve
	start, end, bound int64
	calm              int64 // from when no fault lingers
	lead              int64 // by how much the last healing precedes start
	damaged           bool  // see damagesRecords
	unread            []unreadKey
	minTries          int
	overloads         overloads
}

// seen is how the calls of one kind went at one node after healing.
type seen struct {
	tries int
	first int64 // return of the first that was served; Never: none
	last  int   // the latest that was not
	took  int64 // the longest of these
	until int64 // up to when calls show that the node did not serve
}

// failedBoot describes a node that did not become ready after a fault of the first start, or returns "".
func failedBoot(in verdict.Input) string {
	if in.Account == nil {
		return ""
	}
	for _, j := range in.Account.Rejoins {
		for i := range in.History.Faults {
			if f := &in.History.Faults[i]; f.ID == j.Fault && j.To == history.Never && in.Account.Traits(f).Any(harness.AtBoot) {
				return fmt.Sprintf("after fault %d (%s %s), node %d %s", f.ID, f.Kind, f.Detail, j.Node, j.Error)
			}
		}
	}
	return ""
}

// neverReady names the first restarted node that did not become ready, as the end of a reason.
func neverReady(in verdict.Input) string {
	if in.Account != nil {
		for _, j := range in.Account.Rejoins {
			if j.To == history.Never {
				return fmt.Sprintf("; the restarted node %d %s", j.Node, j.Error)
			}
		}
	}
	return ""
}

// missedStartTimeout reports whether the readiness check of a member kept failing after a restart. Even if that node
// served, a load balancer would not use it, and the run has dropped its remaining faults.
func (r recovery) missedStartTimeout(in verdict.Input) bool {
	if in.Account == nil {
		return false
	}
	return slices.ContainsFunc(in.Account.Rejoins, func(j harness.Rejoin) bool {
		// A node may wait for a peer that is right to stay down.
		return j.TimedOut && slices.Contains(r.nodes, j.Node) && !r.damaged
	})
}

// bypassed returns a node that never became ready after a restart, and has served nothing since
// healing. Its clients may have succeeded at other nodes, which says nothing about it.
func (r recovery) bypassed(in verdict.Input) (node int, ok bool) {
	if in.Account == nil {
		return 0, false
	}
	for _, j := range in.Account.Rejoins {
		served := func(o history.Op) bool { return o.Call >= r.start && o.Served() && serverOf(&o) == j.Node }
		retired := func(c harness.Crash) bool { return c.Node == j.Node && c.Damaged }
		if j.To == history.Never && slices.Contains(r.nodes, j.Node) && !slices.ContainsFunc(in.Account.Crashes, retired) && !slices.ContainsFunc(r.h.Ops, served) {
			return j.Node, true
		}
	}
	return 0, false
}

// reachesBound reports whether calls show that a node did not serve for all of the bound. If it
// never served, a failure in the last tenth of the bound is enough, because calls have gaps.
func (r recovery) reachesBound(s *seen) bool {
	return s.until >= r.bound || s.first == history.Never && r.end >= r.bound && s.until >= r.lastTenth()
}

// overload returns how overload explains that calls missed the bound, or "".
func (r recovery) overload(s *seen) string {
	from := max(r.start, r.calm)
	if s.first == history.Never {
		return r.overloads.explain(from, s.until, r.bound-from, false)
	}
	return r.overloads.explain(from, s.first, r.bound-from, true)
}

func (r recovery) lastTenth() int64 { return r.bound - (r.bound-r.start)/10 }

// judgeIntact is judge without the nodes that have ended over damaged files, if it takes that:
// they are right to wait for an operator. Whether the others can do without them depends on
// the system, so they are not accused either.
func (r recovery) judgeIntact(blank verdict.Result, in verdict.Input) verdict.Result {
	res := r.judge(blank)
	if res.Verdict == verdict.Held || in.Account == nil {
		return res
	}
	var intact, gone []int
	for _, n := range r.nodes {
		if slices.ContainsFunc(in.Account.Crashes, func(c harness.Crash) bool { return c.Node == n && c.Damaged }) {
			gone = append(gone, n)
		} else {
			intact = append(intact, n)
		}
	}
	if gone == nil {
		return res
	}
	if r.nodes = intact; intact != nil {
		res = r.judge(blank)
	}
	if res.Verdict == verdict.Broken {
		res.Verdict, res.Code, res.Violations, res.Ops = verdict.Unknown, code.Environment, 0, nil
	}
	res.Reason = fmt.Sprintf("excluding %s, which stopped because of damaged files: %s", nodesText(gone), res.Reason)
	return res
}

func (r recovery) judge(res verdict.Result) verdict.Result {
	got := make(map[serviceKind]*seen)
	all := r.services()
	for _, k := range all {
		got[k] = &seen{first: history.Never}
	}
	for i := range r.h.Ops {
		o := &r.h.Ops[i]
		if o.Call < r.start || o.Call > r.end {
			continue
		}
		s := got[serviceOf(o)]
		if s == nil {
			continue
		}
		res.Checked++
		r.note(s, i)
		if !r.h.TxnOf(o).Writes() {
			continue
		}
		for _, node := range []int{anyNode, int(o.Node)} {
			if commits := got[commitsAt(node)]; commits != nil {
				r.note(commits, i)
			}
		}
	}
	res = r.judgeKinds(res, all, got)
	if res.Verdict == verdict.Held || res.Code == code.NoEvidence {
		res = r.judgeOutages(res, all)
	}
	return res
}

// note adds the i-th operation, which was called after healing, to s.
func (r recovery) note(s *seen, i int) {
	o := &r.h.Ops[i]
	if r.calm <= o.Call && o.Call <= r.bound {
		s.tries++
	}
	switch {
	case o.Return == history.Never:
		s.until = max(s.until, o.Call)
	case !o.Served() && o.Call < s.first, o.Call < r.lastTenth():
		s.until = max(s.until, o.Return)
	}
	if o.Served() {
		s.first = min(s.first, o.Return)
	} else if o.Call <= r.bound {
		s.last = i
		if o.Return != history.Never {
			s.took = max(s.took, o.Return-o.Call)
		}
	}
}

// judgeKinds checks that each of all was served within the bound.
func (r recovery) judgeKinds(res verdict.Result, all []serviceKind, got map[serviceKind]*seen) verdict.Result {
	slowest, few := int64(0), r.notAsked()
	watched := min(r.bound, r.end) - r.start
	overload, late := "", "" // of a missed bound that overload explains
	limit := int64(0)        // how long calls take that are not served

	failing := map[bool]func() float64{ // by whether it is of reads
		true:  sync.OnceValue(func() float64 { return r.failing(got, true) }),
		false: sync.OnceValue(func() float64 { return r.failing(got, false) }),
	}
	for _, k := range all {
		s := got[k]
		if k.node == -1 && len(r.nodes) > 0 && s.tries == 0 {
			continue // every operation names its node
		}
		kind, name := k.names(r.h)
		usuallyFailing, period := failing[k.f.ReadOnly()], "after recovery"
		if k.commits {
			usuallyFailing = func() float64 { return r.conflictRate(k) }
			period = "without faults"
		}
		switch {
		case s.first <= r.bound:
			slowest = max(slowest, r.firstServed(k, s)-r.healed())
		case r.onlyConflicts(k, s):
		case s.tries < r.minTries:
			if few == "" {
				few = fmt.Sprintf("only %s at %s in the %s after healing, fewer than %d", textfmt.Plural(s.tries, kind+" operation"), name, view.Span(watched), r.minTries)
				if r.calm > r.start {
					few += fmt.Sprintf(", excluding the first %s, in which a fault could still have an effect", view.Span(r.calm-r.start))
				}
			}
		case !r.reachesBound(s):
			if few == "" {
				few = fmt.Sprintf("no %s at %s was ok in the first %s after healing, but the calls do not span the limit of %s (--recover-within)",
					kind, name, view.Span(s.until-r.start), view.Span(r.bound-r.start))
			}
		case mayBeChance(s.tries, usuallyFailing()) && !r.hangs(got, k.node):
			if few == "" {
				few = fmt.Sprintf("%s at %s failed after healing, possibly by chance: %s of such calls also fail %s",
					textfmt.Plural(s.tries, kind+" operation"), name, percent(usuallyFailing()), period)
			}
		case r.overload(s) != "":
			overload = r.overload(s)
			late = fmt.Sprintf("no %s at %s was ok within %s after healing", kind, name, view.Span(r.bound-r.start))
		default:
			limit = max(limit, s.took)
			res.Violations++
			if res.Violations == 1 {
				anomaly, when := code.NoRecovery, "none succeeded by the end of the run"
				if s.first != history.Never {
					anomaly, when = code.SlowRecovery, "the first succeeded after "+view.Span(s.first-r.start)
				}
				res.Ops = []int{s.last}
				res.Code, res.Reason = anomaly, fmt.Sprintf("no %s at %s was ok within %s after healing, in %s calls; %s", kind, name, view.Span(r.bound-r.start), textfmt.Count(s.tries), when)
			}
		}
	}
	usual := usualLatency(r.h)
	switch {
	case res.Violations > 0 && r.bound-r.start < 4*usual:
		// Nobody could have been served much sooner.
		res.Violations, res.Ops = 0, nil
		res.Code, res.Reason = code.ShortTimeout, fmt.Sprintf("the recovery limit is only %s, and an operation typically takes %s: use a longer --recover-within", view.Span(r.bound-r.start), view.Span(usual))
	case res.Violations > 0 && r.bound-max(r.start, r.calm) < 3*limit:
		// Calls that wait for one thing, such as a key that many change, fail together.
		res.Violations, res.Ops = 0, nil
		res.Code, res.Reason = code.ShortTimeout, fmt.Sprintf("the recovery limit is only %s, and a failed call takes %s: use a longer --recover-within", view.Span(r.bound-max(r.start, r.calm)), view.Span(limit))
	case res.Violations > 0:
		res.Verdict = verdict.Broken
	case overload != "":
		res.Reason = late
		return overloaded(r.h, res, overload)
	case few != "":
		res.Code, res.Reason = code.NoEvidence, few
	case res.Checked == 0:
		res.Code, res.Reason = code.NoEvidence, "the recovery phase has no operations"
	default:
		res.Verdict = verdict.Held
		res.Reason = fmt.Sprintf("every node served every kind of operation within %s after healing", view.Span(slowest))
		if len(r.h.Faults) == 0 {
			res.Reason = "every node served every kind of operation at the end"
		}
	}
	return res
}

// firstServed returns when a service first worked after healing, which may be before the recovery phase.
func (r recovery) firstServed(k serviceKind, s *seen) int64 {
	first := s.first
	for i := range r.h.Ops {
		if o := &r.h.Ops[i]; r.healed() <= o.Call && o.Return < first && o.Served() && k.includes(r.h, o) {
			first = o.Return
		}
	}
	return first
}

// byChance is how unlikely failures in a row have to be to accuse a node. A million runs have
// some ten million such rows.
const byChance = 1e-9

// mayBeChance reports whether so many failures in a row are too few to accuse anybody, where the
// given share of all calls fail.
func mayBeChance(failures int, share float64) bool {
	return math.Pow(share, float64(failures)) > byChance
}

// failing is the share of the reads, or of the other calls, that are not served although one of
// their kind has been at their node since healing. It is 0 where nothing is served again.
func (r recovery) failing(got map[serviceKind]*seen, reads bool) float64 {
	a := AvailabilityOf(r.h, func(o *history.Op) bool {
		s := got[serviceOf(o)]
		return s != nil && o.F.ReadOnly() == reads && max(s.first, r.calm) <= o.Call && o.Return <= r.end
	})
	return float64(a.Fail+a.Info) / float64(max(a.Total(), 1))
}

// notAsked names the nodes that no client talked to after healing, if there are any.
func (r recovery) notAsked() string {
	asked := make(map[int]bool)
	for i := range r.h.Ops {
		if o := &r.h.Ops[i]; o.Call >= r.start && o.Call <= r.end {
			asked[int(o.Node)] = true
		}
	}
	left := slices.DeleteFunc(slices.Clone(r.nodes), func(n int) bool { return asked[n] })
	if len(left) == 0 || asked[-1] {
		return ""
	}
	return fmt.Sprintf("no client sent a request to %s after healing, so recovery was not tested", nodesText(left))
}
