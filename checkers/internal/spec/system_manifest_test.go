package spec

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
)

// monitorErrors are the alternatives for a field that says why an observation is incomplete.
var monitorErrors = []string{"", "failed"}

func withManifest(a harness.Account) checkers.Input {
	a.Nodes = 2
	return checkers.Input{History: twoWrittenKeys(), Account: &a}
}

// No process ends unless a fault explains it, and the processes were monitored throughout.
var noCrashSpec = systemSpec{
	claim: checkers.NoCrash, choices: []int{7, 7, 2},
	build: func(c []int) checkers.Input {
		kinds := []harness.Crash{
			{}, {DiskError: "EIO"}, {OutOf: "memory"}, {Damaged: true}, {Outage: true}, {Reconfigured: true},
		}
		a := harness.Account{Unwatched: monitorErrors[c[2]]}
		for _, kind := range c[:2] {
			if kind < len(kinds) {
				a.Crashes = append(a.Crashes, kinds[kind])
			}
		}
		return withManifest(a)
	},
	want: func(in checkers.Input) checkers.Verdict {
		return systemVerdict(slices.Contains(in.Account.Crashes, harness.Crash{}), in.Account.Unwatched == "")
	},
}

// No forbidden pattern matched, and every node has a log that was read completely.
var noForbiddenLogSpec = systemSpec{
	claim: checkers.NoForbiddenLog, choices: []int{2, 2, 2, 3, 2, 2, 3, 2},
	build: func(c []int) checkers.Input {
		kinds := []harness.LogMatches{{Pattern: "a"}, {Pattern: "b", Lines: 1, First: &harness.LogLine{}}}
		patterns := []harness.LogMatches{kinds[c[0]], kinds[c[1]], kinds[c[2]]}
		return withManifest(harness.Account{Logs: &harness.LogScan{
			Never: patterns[:c[3]], Expect: patterns[c[3]:], Lines: c[4 : 4+c[6]], Unread: monitorErrors[c[7]],
		}})
	},
	want: func(in checkers.Input) checkers.Verdict {
		logs := in.Account.Logs
		matched := slices.ContainsFunc(logs.Never, func(m harness.LogMatches) bool { return m.Lines > 0 })
		complete := logs.Unread == "" && len(logs.Lines) == in.Account.Nodes && !slices.Contains(logs.Lines, 0)
		return systemVerdict(matched, complete && len(logs.Never) > 0)
	},
}

// No invariant had a conflict, and each compared facts after reading all its nodes.
var invariantsSpec = systemSpec{
	claim: checkers.Invariants, choices: []int{2, 2, 2, 2, 2, 2, 2, 2, 3},
	build: func(c []int) checkers.Input {
		var a harness.Account
		for c := range slices.Chunk(c[:4*c[8]], 4) {
			a.Invariants = append(a.Invariants, harness.InvariantRecord{
				Name: "same", Readings: 2, Compared: c[0], Unread: make([]int, c[1]), Panic: monitorErrors[c[2]],
				Conflict: []*harness.Conflict{nil, {}}[c[3]],
			})
		}
		return withManifest(a)
	},
	want: func(in checkers.Input) checkers.Verdict {
		violated, evidence := false, len(in.Account.Invariants) > 0
		for _, x := range in.Account.Invariants {
			violated = violated || x.Conflict != nil
			evidence = evidence && x.Compared > 0 && len(x.Unread) == 0 && x.Panic == ""
		}
		return systemVerdict(violated, evidence)
	},
}

// No assertion that must never fail did so, except in the handler of an injected error, and one passed.
var assertionsSpec = systemSpec{
	claim: checkers.Assertions, choices: []int{6, 2, 2, 6, 2, 2, 2},
	build: func(c []int) checkers.Input {
		kinds := []harness.Assertion{
			{Kind: harness.AssertAlways}, {Kind: harness.AssertAlwaysOrUnreachable},
			{Kind: harness.AssertUnreachable}, {Kind: harness.AssertUnreachable, DiskError: true},
			{Kind: harness.AssertSometimes}, {Kind: harness.AssertReachable},
		}
		evaluations := []*harness.Evaluation{nil, {}}
		scan := harness.AssertionScan{Unread: monitorErrors[c[6]]}
		for c := range slices.Chunk(c[:6], 3) {
			a := kinds[c[0]]
			a.Passed, a.Failed = evaluations[c[1]], evaluations[c[2]]
			scan.All = append(scan.All, a)
		}
		return withManifest(harness.Account{Assertions: &scan})
	},
	want: func(in checkers.Input) checkers.Verdict {
		var failed, passed bool
		for _, a := range in.Account.Assertions.All {
			if a.Kind != harness.AssertSometimes && a.Kind != harness.AssertReachable && !a.DiskError {
				failed = failed || a.Failed != nil
				passed = passed || a.Passed != nil
			}
		}
		return systemVerdict(failed, passed && in.Account.Assertions.Unread == "")
	},
}
