package system

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/uptime"
)

// unusual is how unlikely a series of failures must be to leave the verdict unknown; compare [byChance].
const unusual = 1e-4

// healedAt returns when the last fault was healed and its nodes were ready, or history.Never if that is unknown.
// The recovery phase may begin much later.
func healedAt(in verdict.Input) int64 {
	h := in.History
	if scripted(in) || (in.Account == nil && len(h.Faults) == 0) { // The history may not list all faults.
		return history.Never
	}

	// A slow first start is no outage, unless a step has also waited for it in vain.
	healed := faultPhase(h).Start
	stalled := in.Account != nil && in.Account.MissedStep != ""
	if first := slices.IndexFunc(h.Ops, func(o history.Op) bool { return o.Served() }); first >= 0 && !stalled {
		healed = h.Ops[first].Call
	}

	for i := range h.Faults {
		healed = max(healed, h.Faults[i].End)
	}
	if in.Account != nil {
		for _, j := range in.Account.Rejoins {
			healed = max(healed, j.To)
		}
		for _, c := range in.Account.Crashes {
			if c.Excused() { // The exit is a part of its fault.
				healed = max(healed, c.At)
			}
		}
	}
	return healed
}

// within returns the length of the bound.
func (r recovery) within() int64 { return r.bound - max(r.start, r.calm) }

// healed returns the time from which no fault has had an effect.
func (r recovery) healed() int64 { return max(r.start-r.lead, r.calm) }

// track finds the outages since healing.
func (r recovery) track() *uptime.Tracker {
	order := make([]int, len(r.h.Ops))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int {
		return cmp.Or(cmp.Compare(r.h.Ops[a].Return, r.h.Ops[b].Return), a-b)
	})

	t := uptime.NewTracker(r.within())
	firstFault := r.firstFault()
	for _, i := range order {
		if o := &r.h.Ops[i]; o.Call < r.healed() {
			t.Note(i, o, r.h.TxnOf(o), o.Return >= firstFault)
			t.NoteValues(o, listed(r.h, o))
		}
	}

	t.Reset(r.healed())
	for _, i := range order {
		o := &r.h.Ops[i]
		justBegun := o.Return == history.Never && r.end-o.Call < r.within()/4
		if r.healed() <= o.Call && o.Call <= r.end && !justBegun {
			t.Note(i, o, r.h.TxnOf(o), false)
			t.NoteValues(o, listed(r.h, o))
		}
	}
	return t
}

// listed returns the number of values that a read of all values has returned.
func listed(h *history.History, o *history.Op) int {
	if o.F != history.ReadAll {
		return 0
	}
	return len(view.Accesses(h, o)[0].List)
}

// judgeOutages revises a result if one of the required services, or one of its keys, had an outage after healing.
func (r recovery) judgeOutages(res verdict.Result, required []serviceKind) verdict.Result {
	failed := func(o history.Op) bool { return o.Call >= r.healed() && !o.Served() }
	if len(r.unread) == 0 && !slices.ContainsFunc(r.h.Ops, failed) {
		return res
	}

	t := r.track()
	for _, o := range slices.Concat(t.Long, t.Open) {
		kind := serviceKind{o.Node, o.F, o.Access == uptime.Writing}
		covered := slices.Contains(required, kind) || o.FirstWrite()
		if !covered || (o.Key != uptime.AnyKey && r.damaged) || (o.OfNewKeys() && !t.ReachesLimit(o)) {
			continue
		}

		chance := t.Chance(o)
		if t.ReachesLimit(o) && o.Calls >= r.minTries && chance <= byChance && !o.FirstWrite() {
			return r.reportOutage(res, o, kind)
		}

		doubt := r.doubt(t, o, chance)
		if doubt == "" {
			continue
		}
		if res.Verdict == verdict.Held {
			res = undecided(res, r.describe(o, kind)+doubt)
		}
		if o.Ended == history.Never && t.ReachesLimit(o) && o.Calls >= r.minTries {
			res.Unexplained = true
		}
	}
	return r.judgeFinalReads(res, t)
}

// doubt returns why an outage that is no violation leaves the claim unknown, as the end of a reason, or "".
func (r recovery) doubt(t *uptime.Tracker, o *uptime.Outage, chance float64) string {
	open := o.Ended == history.Never
	// Keys are many, so some of them have unusual series of conflicts.
	suspect := chance <= byChance || (open && t.ReachesLimit(o) && chance <= unusual)
	if o.Key == uptime.AnyKey {
		suspect = chance <= unusual || (open && (o.NeverWaits() || t.ReachesLimit(o)))
	}

	if !suspect || !t.Persistent(o) || (!open && o.Calls < r.minTries) {
		return ""
	}
	if o.FirstWrite() {
		return "; none had succeeded before, so this may be a limit of the store"
	}
	if t.ReachesLimit(o) {
		return ", possibly by chance"
	}
	return fmt.Sprintf(", but the calls do not span the limit of %s (--recover-within)", view.Span(r.within()))
}

func (r recovery) reportOutage(res verdict.Result, o *uptime.Outage, kind serviceKind) verdict.Result {
	res.Reason = r.describe(o, kind)
	res.Ops = []int{o.Last}
	if o.Ended == history.Never {
		return r.missed(res, code.NoRecovery, o.From, o.To)
	}
	return r.missed(res, code.SlowRecovery, o.From, o.Ended)
}

// missed breaks a result for an outage between two times, unless overload explains it.
func (r recovery) missed(res verdict.Result, anomaly verdict.Code, from, to int64) verdict.Result {
	if overload := r.overloads.explain(from, to, r.within(), anomaly == code.SlowRecovery); overload != "" {
		return overloaded(r.h, res, overload)
	}
	res.Verdict = verdict.Broken
	res.Violations = 1
	res.Code = anomaly
	return res
}

func undecided(res verdict.Result, reason string) verdict.Result {
	return verdict.Result{Claim: res.Claim, Key: -1, Checked: res.Checked, Code: code.NoEvidence, Reason: reason}
}

func (r recovery) describe(o *uptime.Outage, k serviceKind) string {
	kind, server := k.names(r.h)
	if k.node < 0 {
		server = "the system"
	}
	if o.Access == uptime.ReadOnly {
		kind = "read-only " + kind
	}
	calls := textfmt.Plural(o.Calls, kind+" operation")
	if o.Key == uptime.AbsentKeys {
		calls += " on absent keys"
	} else if o.Key != uptime.AnyKey {
		calls += fmt.Sprintf(" on key %q", r.h.KeyName(o.Key))
	}
	end := "the end of the run"
	if o.Ended != history.Never {
		end = view.Span(o.Ended-r.healed()) + " after healing"
	}

	length := view.Span(min(o.Until, r.end) - o.From)
	if o.Relapse {
		return fmt.Sprintf("%s served after healing, and then failed %s in %s, until %s", server, calls, length, end)
	}
	return fmt.Sprintf("%s failed %s in %s and served none, until %s", server, calls, length, end)
}
