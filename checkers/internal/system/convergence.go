package system

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// CheckConverges judges whether the replicas, left alone, came to hold the
// same: each was read directly, without a client touching a key. Two replicas
// agree on a key when both lack it or both hold the same value; their stamps
// need not be equal. Nodes that are no replicas of a key do not count for it, nor do
// keys that nobody used. Its rate is that of keys. A single node agrees with itself.
//
// A value that could not be parsed differs from one that could, and is not known to equal any other.
//
// If only the number N of a key's replicas is known, at least N nodes must hold the key. If N of them agree and a
// further one differs, the verdict is unknown: that copy may be a stale replica, or a leftover at a fallback node.
func CheckConverges(in verdict.Input, _ verdict.Budget) verdict.Result {
	settled, missed := in.Settled, in.Account.MissedWait()
	if missed != nil && !missed.Loaded {
		settled = -1
	}
	res := converged(verdict.Converges, in, in.Replicas, settled, "after the clients had stopped")
	if res.Verdict == verdict.Broken && missed != nil && !missed.Loaded {
		res.Reason += fmt.Sprintf("; a quiet check waited for %s from %s, without faults or load",
			view.Span(missed.To-missed.From), view.Clock(missed.From))
	}

	res = unlessSettledUnderLoad(in, res, 0)
	res.Unexplained = res.Verdict == verdict.Unknown && withholdsReplica(in)
	return res
}

// withholdsReplica reports whether a node has served its clients after the last fault, and then failed every read of
// its own data. Neither a crash, damaged files nor overload may explain that.
func withholdsReplica(in verdict.Input) bool {
	a := in.Account
	if a == nil || in.History == nil || a.InspectError == "" || a.EndedEarly != "" || len(overloadsOf(in)) > 0 {
		return false
	}
	damages := func(f history.Fault) bool { return a.Traits(&f).Any(damagesRecords) }
	if slices.ContainsFunc(in.History.Faults, damages) {
		return false
	}

	healed := healedAt(in)
	for node, row := range in.Replicas {
		served := func(o history.Op) bool { return int(o.Node) == node && o.Call >= healed && o.Served() }
		crashed := func(c harness.Crash) bool { return c.Node == node && c.At >= healed }
		if row == nil && slices.ContainsFunc(in.History.Ops, served) && !slices.ContainsFunc(a.Crashes, crashed) {
			return true
		}
	}
	return false
}

// CheckConvergesWhenRead judges whether the replicas came to hold the same at the
// latest after clients had read every key on which they differed, at every node.
// A cache promises this much, and a store that only repairs what is read.
// Replicas that agree by themselves need not be read for it.
func CheckConvergesWhenRead(in verdict.Input, _ verdict.Budget) verdict.Result {
	if in.ReadBack != nil {
		res := converged(verdict.ConvergesWhenRead, in, in.ReadBack, in.ReadBackSettled, "after they had been read")
		return unlessSettledUnderLoad(in, res, 1)
	}
	res := converged(verdict.ConvergesWhenRead, in, in.Replicas, in.Settled, "after the clients had stopped, without being read")
	if res.Verdict == verdict.Broken {
		res.Verdict, res.Violations, res.Rate = verdict.Unknown, 0, nil
		res.Code, res.Reason = code.NoEvidence, "no client read the keys that differ: "+res.Reason
	}
	return res
}

// localReadRemedy ends the reason of a verdict about values that could not be parsed.
const localReadRemedy = "a local read (the driver's `local`, or System.Inspect) must return the value as it was " +
	"written, without metadata"

// inspectFailure ends the reason of a verdict about replicas that were not read.
func inspectFailure(a *harness.Account) string {
	if a == nil || a.InspectError == "" {
		return ""
	}
	return ": " + textfmt.Printable(a.InspectError)
}

// converged judges final states, taken some time after something.
func converged(claim verdict.Claim, in verdict.Input, replicas [][]harness.Replica, settled time.Duration, since string) verdict.Result {
	res := verdict.Result{Claim: claim, Key: -1}
	silent := view.Unread(replicas)
	if silent == len(replicas) {
		res.Code, res.Reason = code.NoEvidence, "no replica was read"+inspectFailure(in.Account)
		return res
	}
	if harness.AllGarbled(replicas) {
		res.Code, res.Reason = code.NoEvidence, "no value of any replica could be parsed: "+localReadRemedy
		return res
	}
	c := comparison{used: usedKeys(in.History, replicas), first: -1}
	if in.Account != nil {
		c.inferredN = in.Account.InferredReplicas
	}
	for _, key := range c.used {
		c.compare(replicas, key)
	}
	res.Key, res.Checked, res.Violations = c.first, len(c.used), c.differ
	if len(c.used) > 0 {
		res.Rate = verdict.RateOf(res.Violations, len(c.used), "key")
	}
	if len(c.siblings) > 0 {
		res.Figures = append(res.Figures, verdict.FigureOf("values per key and replica", "values", c.siblings, 1))
	}
	used := textfmt.Plural(len(c.used), "key")
	switch {
	case res.Violations > 0:
		res.Verdict, res.Code = verdict.Broken, code.DivergedReplicas
		res.Reason = fmt.Sprintf("replicas differ on %s of %s, first on %s: %s", textfmt.Count(res.Violations), used, nameOf(in.History, res.Key), c.why)
	case silent > 0:
		res.Code, res.Reason = code.NoEvidence, textfmt.Plural(silent, "replica")+" could not be read"+inspectFailure(in.Account)
	case len(c.garbled) > 0:
		res.Code = code.NoEvidence
		res.Reason = fmt.Sprintf("the values of %s could not be parsed, first of %s: the data may be corrupt; %s",
			textfmt.Plural(len(c.garbled), "key"), nameOf(in.History, c.garbled[0]), localReadRemedy)
	case len(c.surplus) > 0:
		res.Code = code.NoEvidence
		res.Reason = fmt.Sprintf("more than %s hold %s, and some differ: let a node report that it is not a replica "+
			"(status.not-a-replica, or Replica.Elsewhere)", textfmt.Plural(c.inferredN, "node"),
			nameOf(in.History, c.surplus[0]))
	case len(c.used) == 0:
		res.Code, res.Reason = code.NoEvidence, "all replicas are empty, and no key was written"
	case c.fewest == 0:
		res.Code, res.Reason = code.NoEvidence, fmt.Sprintf("every node reports that %s is stored on a different node", nameOf(in.History, c.lonely))
	case c.present == 0:
		res.Code, res.Reason = code.NoEvidence, "all replicas are empty"
	case len(replicas) == 1, in.Account != nil && in.Account.Roles != nil && len(in.Account.Serving()) == 1:
		res.Verdict = verdict.Held
		res.Reason = fmt.Sprintf("there is only one replica of %s, and nothing to compare it with", used)
	case c.fewest == 1:
		res.Code, res.Reason = code.NoEvidence, fmt.Sprintf("there is only one replica of %s", nameOf(in.History, c.lonely))
	case settled < 0:
		res.Verdict, res.Code = verdict.Broken, code.SlowConvergence
		res.Violations = 1
		res.Reason = "the replicas did not converge within the time limit"
	default:
		res.Verdict = verdict.Held
		res.Reason = fmt.Sprintf("%s on %s agree, %s %s", textfmt.Plural(c.fewest, "replica"), used, view.Span(int64(settled)), since)
	}
	return res
}

func nameOf(h *history.History, key int32) string {
	if h == nil {
		h = new(history.History)
	}
	return view.KeyText(h, key)
}

// usedKeys lists the keys that somebody tried to change or that a replica holds,
// ascending: on all others replicas agree without having done anything.
func usedKeys(h *history.History, replicas [][]harness.Replica) []int32 {
	used := make(map[int32]bool)
	if h != nil {
		for i := range h.Ops {
			if o := &h.Ops[i]; !o.F.ReadOnly() && o.Outcome != history.Fail && o.Key >= 0 {
				used[o.Key] = true
			}
		}
	}
	for _, row := range replicas {
		for key := range row {
			if row[key].Present && !row[key].Elsewhere {
				used[int32(key)] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(used))
}

// comparison is what was seen of replicas, key by key.
type comparison struct {
	used            []int32
	differ, present int   // keys on which they differ, and that any of them holds
	first           int32 // key on which they differ; -1: none
	why             string
	siblings        []int64 // how many values each replica of a key holds
	fewest          int     // replicas that were read of the key with the fewest
	lonely          int32   // that key
	garbled         []int32 // keys whose first replica could not be parsed
	inferredN       int     // see harness.Account.InferredReplicas
	surplus         []int32 // keys on which inferredN nodes may agree, while further ones differ
}

func (c *comparison) compare(replicas [][]harness.Replica, key int32) {
	var first harness.Replica
	at, n := -1, 0
	var holders []harness.Replica
	difference := ""
	for node, row := range replicas {
		r := view.ReplicaAt(row, int(key))
		if row == nil || r.Elsewhere {
			continue
		}
		if n++; n == 1 {
			first, at = r, node
		}
		if r.Present && r.Values != nil {
			c.siblings = append(c.siblings, int64(len(r.Values)))
		}
		if r.Present {
			holders = append(holders, r)
		}
		if difference == "" && !r.Agrees(&first) {
			difference = fmt.Sprintf("node %d holds %s and node %d holds %s",
				at, replicaText(first), node, replicaText(r))
		}
	}
	if key == c.used[0] || n < c.fewest {
		c.fewest, c.lonely = n, key
	}
	if first.Garbled() {
		c.garbled = append(c.garbled, key)
	}
	if holders != nil {
		c.present++
	}
	switch unread := view.Unread(replicas); {
	case difference == "":
		return
	case c.inferredN == 0:
	case len(holders) > c.inferredN && largestAgreement(holders)+unread >= c.inferredN:
		c.surplus = append(c.surplus, key)
		return
	case len(holders)+unread < c.inferredN:
		difference = fmt.Sprintf("it is on only %s, but should have %d replicas",
			textfmt.Plural(len(holders), "node"), c.inferredN)
	}
	c.differ++
	if c.first < 0 {
		c.first, c.why = key, difference
	}
}

// largestAgreement returns the size of the largest group of replicas that agree.
func largestAgreement(replicas []harness.Replica) (largest int) {
	for i := range replicas {
		size := 0
		for j := range replicas {
			if replicas[i].Agrees(&replicas[j]) {
				size++
			}
		}
		largest = max(largest, size)
	}
	return largest
}

func replicaText(r harness.Replica) string {
	if !r.Present {
		return "nothing"
	}
	text := r.Value.String()
	if r.Values != nil {
		text = new(history.History).ListText(r.Values, history.Value.String)
	}
	if r.Stamp == "" {
		return text
	}
	return text + " (" + r.Stamp + ")"
}
