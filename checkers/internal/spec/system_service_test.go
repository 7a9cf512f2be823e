package spec

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// periodicCalls returns a history with the chosen operations, one per step. A choice beyond the alphabet is a pause.
func periodicCalls(alphabet []history.Op, chosen []int) *history.History {
	h := &history.History{Keys: []string{"x", "y"}}
	for i, c := range chosen {
		if c < len(alphabet) {
			o := alphabet[c]
			o.Process, o.Call, o.Return = int32(i), int64(i*step), int64(i*step+1)
			h.Ops = append(h.Ops, o)
		}
	}
	return h
}

// countServed counts the selected operations. A compare-and-set that reports another value was served.
func countServed(h *history.History, selected func(history.Op) bool) (served, all int) {
	for _, o := range h.Ops {
		if !selected(o) {
			continue
		}
		all++
		if o.Outcome == history.OK || (o.F == history.CAS && o.Out != history.Nil) {
			served++
		}
	}
	return served, all
}

// In each phase, at least half of at least two calls are served.
var availableSpec = systemSpec{
	claim: checkers.Available, choices: []int{5, 5, 5, 5, 5},
	configure: func(o *checkers.JudgeOptions) {
		o.Availability = checkers.AvailabilityOptions{Default: 0.5, MinOps: 2}
	},
	build: func(c []int) checkers.Input {
		h := periodicCalls([]history.Op{
			{F: history.Read, Outcome: history.OK}, {F: history.Write, Outcome: history.Info},
			{F: history.CAS, Outcome: history.Fail, Out: 1}, {F: history.CAS, Outcome: history.Fail, Out: history.Nil},
		}, c)
		h.Phases = []history.Phase{
			{Name: history.PhaseFaults, End: 3 * step}, {Name: history.PhaseRecovery, Start: 3 * step, End: 5 * step},
		}
		return checkers.Input{History: h}
	},
	want: func(in checkers.Input) checkers.Verdict {
		violated, evidence := false, true
		for _, p := range in.History.Phases {
			served, all := countServed(in.History, func(o history.Op) bool {
				return p.Start <= o.Call && o.Call < p.End
			})
			violated = violated || (all >= 2 && 2*served < all)
			evidence = evidence && all >= 2
		}
		return systemVerdict(violated, evidence)
	},
}

// Every node serves every kind of operation that is called after healing, within the bound.
var recoversSpec = systemSpec{
	claim: checkers.Recovers, choices: []int{3, 6, 6, 6, 6, 3},
	approximate: "the failed calls must span the bound, and be too many for chance",
	configure: func(o *checkers.JudgeOptions) {
		o.Recovery = checkers.RecoveryOptions{Within: 3*step + 1, MinTries: 1}
	},
	build: func(c []int) checkers.Input {
		h := periodicCalls([]history.Op{
			{F: history.Read, Outcome: history.OK}, {F: history.Read, Outcome: history.Fail},
			{F: history.Write, Outcome: history.OK}, {F: history.Write, Outcome: history.Info},
			{F: history.Read, Node: 1, Outcome: history.OK}, {F: history.Write, Node: 1, Outcome: history.OK},
		}, c)
		h.Phases = []history.Phase{
			{Name: history.PhaseFaults, End: step}, {Name: history.PhaseRecovery, Start: step, End: 6 * step},
		}
		return checkers.Input{History: h, Members: []int{0, 1}}
	},
	want: func(in checkers.Input) checkers.Verdict {
		violated, evidence := false, true
		for _, node := range in.Members {
			for _, kind := range in.History.Ops {
				served, all := countServed(in.History, func(o history.Op) bool {
					return int(o.Node) == node && o.F == kind.F && step <= o.Call && o.Return <= 4*step+1
				})
				violated = violated || (all > 0 && served == 0)
				evidence = evidence && all > 0
			}
		}
		return systemVerdict(violated, evidence)
	},
}

// Node 0 is cut off from nodes 1 and 2, with R = 1 and W = 2. Of at least ten calls, a side serves at least
// 90 % if it has a quorum, and at most 10 % otherwise.
var servesBySideSpec = systemSpec{
	claim: checkers.ServesBySide, choices: []int{7, 7, 7, 7},
	configure: func(o *checkers.JudgeOptions) { o.Sides = checkers.SideOptions{Read: 1, Write: 2} },
	build: func(c []int) checkers.Input {
		var alphabet []history.Op
		var chosen []int
		for i, o := range sideCalls {
			n := []struct{ failed, ok int }{{10, 0}, {9, 1}, {8, 2}, {2, 8}, {1, 9}, {0, 10}, {4, 5}}[c[i]]
			alphabet = append(alphabet, o, history.Op{F: o.F, Node: o.Node, Outcome: history.OK})
			chosen = slices.Concat(chosen, slices.Repeat([]int{2 * i}, n.failed), slices.Repeat([]int{2*i + 1}, n.ok))
		}
		h := periodicCalls(alphabet, chosen)
		links := []history.Link{{From: 0, To: 1}, {From: 0, To: 2}, {From: 1, To: 0}, {From: 2, To: 0}}
		h.Faults = []history.Fault{{
			Kind: "partition", Partition: &history.Partition{Among: []int{0, 1, 2}, Links: links}, End: h.End(),
			Effect: history.Proof{OK: true}, Recovery: history.Proof{OK: true, At: h.End()},
		}}
		return checkers.Input{History: h}
	},
	want: func(in checkers.Input) checkers.Verdict {
		var violated, evidence bool
		for _, kind := range sideCalls {
			wrong, all := countServed(in.History, func(o history.Op) bool {
				return o.Node == kind.Node && o.F == kind.F
			})
			if hasQuorum := kind.Node != 0 || kind.F == history.Read; hasQuorum {
				wrong = all - wrong
			}
			violated = violated || (all >= 10 && 10*wrong > all)
			evidence = evidence || all >= 10
		}
		return systemVerdict(violated, evidence)
	},
}

var sideCalls = []history.Op{
	{F: history.Read}, {F: history.Write}, {F: history.Read, Node: 1}, {F: history.Write, Node: 2},
}

// No four consecutive writes at one healthy node, or of one key at healthy nodes, fail over four steps.
var progressesSpec = systemSpec{
	claim: checkers.Progresses, choices: []int{4, 4, 5, 5, 4, 3, 2},
	approximate: "failures may be due to chance, and the run may end during an outage",
	configure: func(o *checkers.JudgeOptions) {
		o.Progress = checkers.ProgressOptions{Survives: 1, Within: 4 * step}
	},
	build: func(c []int) checkers.Input {
		h := periodicCalls([]history.Op{
			{F: history.Write, Outcome: history.OK}, {F: history.Write, Outcome: history.Fail},
			{F: history.Write, Node: 1, Outcome: history.Info}, {F: history.Write, Key: 1, Outcome: history.Info},
			{F: history.Read, Outcome: history.OK},
		}, c[:6])
		if c[6] == 1 {
			h.Faults = []history.Fault{{Kind: "kill", Nodes: []int{1}, End: h.End(), Recovery: history.Proof{OK: true}}}
		}
		return checkers.Input{History: h, Account: &harness.Account{OpTimeout: step}}
	},
	want: func(in checkers.Input) checkers.Verdict {
		h := in.History
		healthy := func(o history.Op) bool { return o.Node == 0 || h.Faults == nil }
		writes := slices.DeleteFunc(slices.Clone(h.Ops), func(o history.Op) bool {
			return o.F == history.Read || !healthy(o)
		})
		stalled := false
		for i := range 2 {
			stalled = stalled || hasStall(writes, func(o history.Op) bool { return int(o.Node) == i })
			stalled = stalled || hasStall(writes, func(o history.Op) bool { return int(o.Key) == i })
		}
		served, _ := countServed(h, healthy)
		return systemVerdict(stalled, served > 0)
	},
}

func hasStall(ops []history.Op, selected func(history.Op) bool) bool {
	var failed []int64
	for _, o := range ops {
		if !selected(o) {
			continue
		}
		failed = append(failed, o.Call)
		if o.Outcome == history.OK {
			failed = nil
		}
		if len(failed) >= 4 && o.Call-failed[0] >= 4*step {
			return true
		}
	}
	return false
}
