package experiment_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

func TestSettingAllowsSpuriousRefusals(t *testing.T) {
	in := checkers.Input{History: &history.History{Keys: []string{"x"}, Ops: []history.Op{
		{F: history.Write, Arg: 4, Out: history.Nil, Call: 1, Return: 2, Outcome: history.OK},
		{F: history.CAS, Arg: 4, Arg2: 9, Out: 4, Call: 3, Return: 4, Outcome: history.Fail},
	}}}
	for spurious, want := range map[bool]checkers.Verdict{false: checkers.Broken, true: checkers.Held} {
		s := spec("only", "", 1)
		s.Workload = "cas-register"
		s.Subject = &subject.Subject{Name: "kv", Workloads: []string{s.Workload}, Settings: []subject.Setting{
			{Name: "only", System: sut.New(sut.Profiles()[0]), CAS: true, SpuriousCAS: spurious},
		}}
		for _, r := range checkers.Check(in, []checkers.Claim{checkers.Linearizable, checkers.Sequential}, checkers.Budget{}, s.Judging()) {
			require.Equal(t, want, r.Verdict, "%s: %s", r.Claim, r.Reason)
		}
	}
}
