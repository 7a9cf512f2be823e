package experiment_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// A run becomes far smaller, breaks the same claim, and nothing about the search
// depends on the machine.
func TestShrink(t *testing.T) {
	s := spec("majority-lww", "clock,kill", 3)
	s.SetDuration(10 * time.Second)
	whole, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	var told []experiment.Shrunk
	small, err := experiment.Shrink(t.Context(), s, checkers.Linearizable, experiment.ShrinkOptions{
		Time: time.Hour, Progress: func(p experiment.Shrunk) { told = append(told, p) }})
	require.NoError(t, err)
	require.True(t, small.Complete)
	require.Len(t, told, small.Runs)
	require.Less(t, small.Ops*200, len(whole.Run.History.Ops))
	require.Less(t, small.Spec.Duration()*5, s.Duration())
	require.Equal(t, 1, small.Faults)
	require.Equal(t, "clock", small.Spec.Nemesis, "kills had no part in it")
	require.Equal(t, s.Seed, small.Spec.Seed)
	require.Equal(t, s.Claims, small.Spec.Claims)

	again, err := experiment.Shrink(t.Context(), s, checkers.Linearizable, experiment.ShrinkOptions{Time: time.Hour})
	require.NoError(t, err)
	require.Equal(t, small, again)

	out, err := experiment.Execute(t.Context(), small.Spec, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Broken, out.Result(checkers.Linearizable).Verdict)
	require.Len(t, out.Run.History.Ops, small.Ops)
	require.Empty(t, small.Difference)

	shown := failure.Of(new(out.Result(checkers.Linearizable)))
	fewer := small.Spec
	fewer.MaxOps = small.Ops - 1
	out, err = experiment.Execute(t.Context(), fewer, experiment.Options{})
	require.NoError(t, err)
	require.False(t, shown.In(out.Results), "one operation fewer does not do")
}

// fragile is a system whose last node panics at its first message.
type fragile struct{ sim.System }

func (f fragile) Boot(h sim.Host) (sim.Node, error) {
	n, err := f.System.Boot(h)
	if h.ID() == h.Nodes()-1 {
		n = panicking{n}
	}
	return n, err
}

type panicking struct{ sim.Node }

func (panicking) Receive(int, any) { panic("a message") }

// Where every run is broken by a crash, a smaller one still has to break the claim.
func TestShrinkKeepsToTheClaim(t *testing.T) {
	s := spec("majority-lww", "clock", 3)
	s.Subject = altered(func(s sim.System) sim.System { return fragile{s} })
	small, err := experiment.Shrink(t.Context(), s, checkers.Linearizable, experiment.ShrinkOptions{Time: time.Hour})
	require.NoError(t, err)
	require.Equal(t, "clock", small.Spec.Nemesis, "a crash alone breaks no order")
	out, err := small.Run(t.Context(), experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Broken, out.Result(checkers.NoCrash).Verdict)
}

// A broken promise is not shrunk to a run of which nothing was promised.
func TestShrinkKeepsToThePromise(t *testing.T) {
	for _, least := range []int{3, 5} { // nodes on which the claim is promised
		s := spec("majority-lww", "clock", 3)
		s.Nodes, s.Subject = 5, sut.Subject()
		for i, set := range s.Subject.Settings {
			s.Subject.Settings[i].Deploy = func(d subject.Deployment) subject.Deployed {
				out := set.Deploy(d)
				out.Expect = func(checkers.Claim) subject.Expectation { return subject.Expectation{Holds: d.Nodes >= least} }
				return out
			}
		}
		small, err := experiment.Shrink(t.Context(), s, checkers.Linearizable, experiment.ShrinkOptions{Time: time.Hour})
		require.NoError(t, err)
		require.Equal(t, least, small.Spec.Nodes, "the fewest nodes of which it is promised")
	}
}

// A smaller run that breaks something else is not told as if it broke the claim.
func TestSmallRunOfAnotherViolation(t *testing.T) {
	s := spec("majority-lww", "clock", 3)
	s.Claims = []checkers.Claim{checkers.Linearizable, checkers.Recovers}
	small := experiment.Shrunk{Spec: s, Claim: checkers.Recovers}
	out, err := small.Run(t.Context(), experiment.Options{})
	require.ErrorContains(t, err, "recovers was broken, but is held")
	require.Equal(t, checkers.Broken, out.Verdict)
}

func TestShrinkRefuses(t *testing.T) {
	_, err := experiment.Shrink(t.Context(), spec("abd", "kill", 1), checkers.Linearizable, experiment.ShrinkOptions{Time: time.Hour})
	require.ErrorContains(t, err, "linearizable is not broken by this run")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = experiment.Shrink(ctx, spec("majority-lww", "clock", 3), checkers.Linearizable, experiment.ShrinkOptions{Time: time.Hour})
	require.Error(t, err)
}

// Whether the command says all decides how a run is run again.
func TestTold(t *testing.T) {
	s := spec("majority-lww", "clock", 3)
	require.True(t, s.Told())
	s.MaxOps, s.PlainDelays = 100, true
	require.True(t, s.Told())
	require.Contains(t, s.Command(), "--max-ops")
	require.Contains(t, s.Command(), "--plain-delays")
	s.Schedule = []harness.Episode{}
	require.False(t, s.Told(), "its seed draws faults")
	s.Schedule = nil
	s.Before /= 2
	require.False(t, s.Told())

	// The setting's usual workload is not named, as whoever ran it need not have.
	for workload, named := range map[string]bool{"": false, "register": false, "counter": true} {
		s.Workload = workload
		require.Equal(t, named, slices.Contains(s.Command(), "--workload"), workload)
	}
}

// However long it takes to build programs and to repeat the run, the search has its time.
func TestShrinkHasItsTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		small, err := experiment.Shrink(t.Context(), spec("majority-lww", "clock", 3), checkers.Linearizable, experiment.ShrinkOptions{
			Time: time.Minute, Progress: func(experiment.Shrunk) { time.Sleep(time.Hour) }}) // on synctest's clock
		require.NoError(t, err)
		require.Equal(t, 2, small.Runs)
		require.False(t, small.Complete)
	})
}

func TestShrinkCutsTheRunWithoutTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ops []int
		slow := func(*experiment.Spec) bool {
			time.Sleep(time.Hour) // on synctest's clock
			return true
		}
		o := experiment.ShrinkOptions{Time: time.Millisecond, Admits: slow,
			Progress: func(p experiment.Shrunk) { ops = append(ops, p.Ops) }}
		small, err := experiment.Shrink(t.Context(), spec("majority-lww", "clock", 3), checkers.Linearizable, o)
		require.NoError(t, err)
		require.Len(t, ops, 2)
		require.Less(t, small.Ops, ops[0])
	})
}

func TestShrinkKeepsWhatIsAdmitted(t *testing.T) {
	o := experiment.ShrinkOptions{Time: time.Hour, Admits: func(s *experiment.Spec) bool { return s.Clients >= 4 }}
	small, err := experiment.Shrink(t.Context(), spec("majority-lww", "clock", 3), checkers.Linearizable, o)
	require.NoError(t, err)
	require.Equal(t, 4, small.Spec.Clients)
}

// A search that ends early answers with a run that it has made.
func TestShrinkAnswersWhatItRan(t *testing.T) {
	s := spec("majority-lww", "clock,kill", 3)
	s.SetDuration(10 * time.Second)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var ran experiment.Spec
	small, err := experiment.Shrink(ctx, s, checkers.Linearizable, experiment.ShrinkOptions{Time: time.Hour, Progress: func(p experiment.Shrunk) {
		if ran = p.Spec; p.Faults == 1 {
			cancel()
		}
	}})
	require.ErrorIs(t, err, context.Canceled)
	require.Equal(t, ran.Nemesis, small.Spec.Nemesis)
}
