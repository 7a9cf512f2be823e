package checkers

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

func TestTestedRequiresOnlyWhatClaimsNeed(t *testing.T) {
	failIn := func(phase int, spare int) func(*Input) {
		return func(in *Input) {
			p, left := in.History.Phases[phase], spare
			for i := range in.History.Ops {
				if o := &in.History.Ops[i]; o.Call >= p.Start && o.Call < p.End {
					if left--; left < 0 {
						o.Outcome = history.Fail
					}
				}
			}
		}
	}
	takeTurns := func(in *Input) {
		for i := range in.History.Ops {
			o := &in.History.Ops[i]
			o.Call, o.Return = int64(i)*5e6, int64(i+1)*5e6
		}
	}
	withoutFaults := func(in *Input) {
		takeTurns(in)
		in.History.Faults, in.Account.Planned = nil, nil
	}
	for _, c := range []struct {
		name   string
		change func(*Input)
		claim  Claim
		causes []Cause
	}{
		{"a slow start", failIn(0, 0), Linearizable, nil},
		{"a long election under faults", failIn(1, 2), Linearizable, nil},
		{"a late recovery", failIn(2, 2), Linearizable, nil},
		{"no answer under faults", failIn(1, 0), Linearizable, []Cause{verdict.TooFewOperations}},
		{"no answer after faults", failIn(2, 0), Linearizable, []Cause{verdict.TooFewOperations}},
		{"no overlap, under faults", takeTurns, Linearizable, nil},
		{"no overlap and no faults", withoutFaults, Linearizable, []Cause{verdict.NoConcurrency}},
		{"durability needs no overlap", withoutFaults, NoLostWrites, nil},
		{"lost updates need overlap", takeTurns, Counted, []Cause{verdict.NoConcurrency}},
	} {
		in := accounted()
		c.change(&in)
		r := Judge(in, []Claim{c.claim}, Budget{}, JudgeOptions{})[0]
		require.Equal(t, c.causes, r.Causes, "%s: %s", c.name, r.Reason)
		require.Equal(t, c.causes == nil, r.Verdict == Held, c.name)
	}
}

func TestMinimumsDoNotGrowWithDuration(t *testing.T) {
	h := checktest.Run()
	const slower = 1000
	for i := range h.Ops {
		h.Ops[i].Call, h.Ops[i].Return = h.Ops[i].Call*slower, h.Ops[i].Return*slower
	}
	for i := range h.Phases {
		if h.Phases[i].Start *= slower; h.Phases[i].End != history.Never {
			h.Phases[i].End *= slower
		}
	}
	h.Faults, h.Ops = nil, h.Ops[:len(h.Ops)-100]
	r := Judge(Input{History: h}, nil, Budget{}, JudgeOptions{})[0]
	require.Equal(t, Held, r.Verdict, r.Reason)
}

func TestInformationalClaimsDoNotDecideARun(t *testing.T) {
	in := Input{History: checktest.Run(), Replicas: checktest.ReplicasOf("299", "299", "299")}
	all := Judge(in, []Claim{Sequential, NoLostWrites}, Budget{}, JudgeOptions{Informational: []Claim{NoLostWrites}})
	require.Equal(t, Broken, all[2].Verdict)
	require.True(t, all[2].Informational)
	require.Equal(t, Held, Overall(all))
	require.Equal(t, Unknown, Overall(all[2:]), "nothing that counts was checked")
}

func TestDurabilityIsUnknownIfEveryWriteWasOverwritten(t *testing.T) {
	for faultEnd, want := range map[int64]Verdict{5: Unknown, 15: Held} {
		h := checktest.Parse(t, "w1@1-2 w2@10-11")
		h.Faults = []history.Fault{{Kind: "kill", Start: 3, End: faultEnd}}
		r := NoLostWritesWith(DurabilityOptions{})(Input{History: h, Account: accounted().Account, Replicas: checktest.ReplicasOf("2", "2")}, Budget{})
		require.Equal(t, want, r.Verdict, r.Reason)
	}
}

func TestASampledRunNeedsOneVerifiedFault(t *testing.T) {
	in := accounted()
	opts := JudgeOptions{Tested: TestedOptions{FaultKinds: []string{"kill", "link"}}}
	require.Equal(t, Unknown, Judge(in, nil, Budget{}, opts)[0].Verdict)

	opts.Tested.Sampled = true
	drop(in.History, func(o *history.Op) bool { return o.F == history.Write && o.Call >= 1e9 && o.Call < 2e9 })
	r := Judge(in, nil, Budget{}, opts)[0]
	require.Equal(t, Held, r.Verdict, r.Reason)
	require.Equal(t, []string{"link"}, r.Unverified)

	in.History.Faults[0].Effect.OK = false
	require.Equal(t, []Cause{verdict.UnverifiedFaults}, Judge(in, nil, Budget{}, opts)[0].Causes)
}

func TestOptionalActionsExcuseNothingElse(t *testing.T) {
	judge := func(in Input, optional bool, kinds ...string) Result {
		opts := JudgeOptions{Tested: TestedOptions{FaultKinds: kinds, OptionalActions: optional}}
		return Judge(in, nil, Budget{}, opts)[0]
	}

	in := accounted()
	r := judge(in, true, "kill", "action")
	require.Equal(t, Held, r.Verdict, r.Reason)
	require.Equal(t, []string{"action"}, r.Unverified)

	require.Equal(t, Unknown, judge(in, false, "kill", "action").Verdict)
	require.Equal(t, Unknown, judge(in, true, "kill", "link").Verdict)
	require.Equal(t, Unknown, judge(in, true, "kill", "action:compact").Verdict, "it was requested by name")

	in.History.Faults, in.Account.Planned = nil, nil
	require.Equal(t, Unknown, judge(in, true, "action").Verdict, "the run has no other fault")
}
