package checkers

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func TestViolationsThatAnAbortWithdraws(t *testing.T) {
	ofLoad := []Claim{NoLostWrites, Converges, Available, Recovers, ConvergesWhenRead, ServesBySide, Progresses,
		NoLostElements, ConsistentLog, EventuallyCounted}
	ofSafety := ClaimsWhere(func(d Definition) bool {
		return !d.custom && (d.Always != "" || d.Models != nil && !d.Ending)
	})
	for phase, withdrawn := range map[string][]Claim{
		history.PhaseBefore: ofLoad, history.PhaseFaults: ofLoad, history.PhaseRecovery: ofLoad,
		harness.PhaseSettle: {NoLostWrites, EventuallyCounted},
	} {
		in := accounted()
		in.Account.Aborted, in.Account.Crashes = &harness.Abort{Phase: phase, At: 15e8}, []harness.Crash{{At: 1}}
		for _, c := range slices.Concat(ofLoad, ofSafety) {
			r := withdrawIfAborted(in, Result{Claim: c, Verdict: Broken})
			require.Equal(t, slices.Contains(withdrawn, c), r.Verdict == Unknown, "%s in %s", c, phase)
		}
	}
}

// The fault begins at 1 s, and the run is aborted at 1.5 s.
func TestExitsAroundAnAbort(t *testing.T) {
	for _, c := range []struct {
		exit    int64
		applied bool
		want    Verdict
	}{{5e8, false, Broken}, {12e8, true, Broken}, {12e8, false, Unknown}, {16e8, true, Unknown}} {
		in := accounted()
		in.Account.Aborted = &harness.Abort{Phase: history.PhaseFaults, At: 15e8}
		in.Account.Crashes, in.History.Faults[0].Effect.OK = []harness.Crash{{At: c.exit}}, c.applied
		in.History.Faults[0].Nodes = []int{0}
		require.Equal(t, c.want, Check(in, []Claim{NoCrash}, Budget{}, JudgeOptions{})[0].Verdict, "%+v", c)
	}
}

func TestAHalfDoneFaultExplainsOnlyItsOwnExits(t *testing.T) {
	for _, c := range []struct {
		kind  string
		crash harness.Crash
		want  Verdict
	}{
		{"kill", harness.Crash{}, Unknown},
		{"kill", harness.Crash{Node: 1}, Broken},
		{"kill", harness.Crash{Panicked: true}, Broken},
		{"leave", harness.Crash{Node: 1}, Unknown},
		{"leave", harness.Crash{Log: "panic: no peer\n"}, Broken},
		{"partition", harness.Crash{}, Broken},
		{"pause", harness.Crash{}, Broken},
	} {
		in := accounted()
		c.crash.At = 12e8
		in.Account.Aborted = &harness.Abort{Phase: history.PhaseFaults, At: 15e8}
		in.Account.Crashes = []harness.Crash{c.crash}
		f := &in.History.Faults[0]
		f.Kind, f.Nodes, f.Effect.OK = c.kind, []int{0}, false
		require.Equal(t, c.want, Check(in, []Claim{NoCrash}, Budget{}, JudgeOptions{})[0].Verdict, "%+v", c)
	}
}
