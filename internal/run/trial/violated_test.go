package trial

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

type timeMode struct {
	harness.World
	simulated bool
}

func (w timeMode) Cooperative() bool { return w.simulated }

func TestOnlyACertainViolationEndsTheWaits(t *testing.T) {
	write := history.Op{F: history.Write, Arg: 1, Call: 1, Return: 2, Outcome: history.OK}
	h := &history.History{Keys: []string{"k"}, Ops: []history.Op{write}}
	for name, c := range map[string]struct {
		claim         checkers.Claim
		read          harness.Replica
		crashed, want bool
	}{
		"stale final read":      {claim: checkers.Linearizable, want: true},
		"current final read":    {claim: checkers.Linearizable, read: harness.Replica{Present: true, Value: 1}},
		"no answer":             {claim: checkers.Linearizable, read: harness.Replica{Elsewhere: true, Unanswered: true}},
		"write may still show":  {claim: checkers.NoLostWrites},
		"crash":                 {claim: checkers.NoCrash, crashed: true, want: true},
		"crash that is allowed": {claim: checkers.Converges, crashed: true},
	} {
		run := &trial{opts: Options{FailFast: []checkers.Claim{c.claim}}}
		require.Nil(t, run.failed(timeMode{simulated: true}), name)
		require.Equal(t, c.want, run.failed(timeMode{})(h, [][]harness.Replica{{c.read}}, c.crashed), name)
	}
}

func TestAnOpenClaimKeepsTheWaits(t *testing.T) {
	write := history.Op{F: history.Write, Arg: 1, Call: 1, Return: 2, Outcome: history.OK}
	h := &history.History{Keys: []string{"k"}, Ops: []history.Op{write}}
	for other, want := range map[checkers.Claim]bool{
		checkers.FreshReads: true, checkers.NoPhantoms: false, checkers.Converges: false,
	} {
		run := &trial{opts: Options{FailFast: []checkers.Claim{checkers.Linearizable, other}, FailFastOnAll: true}}
		failed := run.failed(timeMode{})
		require.Equal(t, want, failed != nil && failed(h, [][]harness.Replica{{{}}}, false), other)
	}
}
