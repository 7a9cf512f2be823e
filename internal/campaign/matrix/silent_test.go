package matrix

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
)

// clocksOf is a matrix of one setting that loses writes when a clock is wrong.
func clocksOf(t *testing.T) Config {
	mixes, err := ParseMixes("clock")
	require.NoError(t, err)
	return Config{Base: Base(sut.Subject()), Settings: []string{"majority-lww"}, Mixes: mixes, Runs: 1, Insist: true, Claims: []checkers.Claim{checkers.NoLostWrites}}
}

// A clock fault that the store does not feel breaks nothing. Every other sign says
// that all is well: the faults are proved, and the runs hold.
func TestFaultThatNobodyFeels(t *testing.T) {
	c := clocksOf(t)
	c.execute = func(ctx context.Context, s experiment.Spec, o experiment.Options) (*trial.Outcome, error) {
		s.Setting = "majority-query-tag" // the same, but for the clocks
		return experiment.Execute(ctx, s, o)
	}
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	cell := m.Rows[0].Cells[0]
	require.Equal(t, results.Silent, cell.State())
	require.GreaterOrEqual(t, cell.Runs, cell.Enough)
	require.Equal(t, results.ExitUnknown, m.ExitStatus())
	for _, write := range []func(*strings.Builder) error{
		func(b *strings.Builder) error { return m.Table(b, results.TableOptions{}) },
		func(b *strings.Builder) error { return m.Markdown(b) },
		func(b *strings.Builder) error { return m.HTML(b, ".") },
	} {
		var b strings.Builder
		require.NoError(t, write(&b))
		require.Contains(t, b.String(), "Canaries that are no longer broken")
		require.Contains(t, b.String(), "no longer takes effect")
	}
}

// blind makes a checker see nothing any more.
func blind(claim checkers.Claim) func(context.Context, experiment.Spec, experiment.Options) (*trial.Outcome, error) {
	return func(ctx context.Context, s experiment.Spec, o experiment.Options) (*trial.Outcome, error) {
		out, err := experiment.Execute(ctx, s, o)
		if err != nil {
			return out, err
		}
		for i := range out.Results {
			if r := &out.Results[i]; r.Claim == claim {
				r.Verdict = checkers.Held
			}
		}
		return out, nil
	}
}

func TestCheckerThatSeesNothing(t *testing.T) {
	c := clocksOf(t)
	c.execute = blind(checkers.NoLostWrites)
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	require.Equal(t, results.Silent, m.Rows[0].Cells[0].State())
}

// A claim that a run has no answer to did not hold in it.
func TestClaimThatNobodyJudged(t *testing.T) {
	c := clocksOf(t)
	c.Insist, c.Claims = false, []checkers.Claim{checkers.MonotonicReads}
	c.execute = func(ctx context.Context, s experiment.Spec, o experiment.Options) (*trial.Outcome, error) {
		s.Claims = checkers.UsualClaims()
		return experiment.Execute(ctx, s, o)
	}
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	require.Equal(t, 1, m.Rows[0].Cells[0].Unknown, "the run counts as unknown")
}

// What breaks as it should is no sentinel's business, and with too few runs nobody is
// accused: also not where the runs are unlike those whose rates are known.
func TestNoSilenceWithoutReason(t *testing.T) {
	m, err := Run(t.Context(), clocksOf(t))
	require.NoError(t, err)
	require.Equal(t, results.AsExpected, m.Rows[0].Cells[0].State())
	require.Equal(t, results.ExitHeld, m.ExitStatus())

	few := clocksOf(t)
	few.Insist, few.execute = false, blind(checkers.NoLostWrites)
	m, err = Run(t.Context(), few)
	require.NoError(t, err)
	require.Equal(t, results.NotSeen, m.Rows[0].Cells[0].State())

	for name, change := range map[string]func(*experiment.Spec){
		"a shorter run":  func(s *experiment.Spec) { s.SetDuration(s.Duration() / 2) },
		"a longer run":   func(s *experiment.Spec) { s.SetDuration(s.Duration() * 2) },
		"more clients":   func(s *experiment.Spec) { s.Clients *= 2 },
		"more load":      func(s *experiment.Spec) { s.Rate *= 4 },
		"full speed":     func(s *experiment.Spec) { s.Rate = 0 },
		"one key":        func(s *experiment.Spec) { s.Keys = 1 },
		"fewer clients":  func(s *experiment.Spec) { s.Clients /= 2 },
		"less load":      func(s *experiment.Spec) { s.Rate /= 2 },
		"more keys":      func(s *experiment.Spec) { s.Keys *= 2 },
		"a real cluster": func(s *experiment.Spec) { s.World = experiment.Docker },
	} {
		s := Base(sut.Subject())
		s.Setting, s.Nemesis = "majority-lww", "clock"
		require.Positive(t, Enough(&s, checkers.NoLostWrites))
		change(&s)
		require.Zero(t, Enough(&s, checkers.NoLostWrites), name)
	}
}

// A run that has failed is none that held, whatever the others showed.
func TestRunsThatFailAreCounted(t *testing.T) {
	c := clocksOf(t)
	c.Insist, c.Runs = false, 3
	c.execute = func(ctx context.Context, s experiment.Spec, o experiment.Options) (*trial.Outcome, error) {
		if s.Seed == c.Base.Seed+1 {
			return nil, errors.New("no space left on device")
		}
		return experiment.Execute(ctx, s, o)
	}
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	cell := m.Rows[0].Cells[0]
	require.Equal(t, []int{2, 1}, []int{cell.Runs, cell.Failed})
	require.Equal(t, results.ExitFailed, m.ExitStatus())
}
