package matrix

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// exceptClock is a matrix of a setting of the reference store that promises linearizability without clock faults.
func exceptClock(t *testing.T, profile, faults string) Config {
	p, err := sut.ProfileByName(profile)
	require.NoError(t, err)
	base := Base(&subject.Subject{Name: "store", Settings: []subject.Setting{{
		Name: "only", System: sut.New(p.For(3)),
		Promises: []subject.Promise{{Claim: checkers.Linearizable, Except: "clock"}},
	}}})
	base.Seed, base.Rate = 1, 500
	return Config{Base: base, Settings: []string{"only"}, Mixes: []Mix{MixOf(faults)}, Runs: 1, Workers: 1}
}

func TestSuspendedPromiseGetsAColumn(t *testing.T) {
	for profile, status := range map[string]int{"abd": results.ExitHeld, "one-one": results.ExitBroken} {
		for _, pinned := range [][]string{nil, {"nemesis"}} {
			c := exceptClock(t, profile, "partition,clock,kill")
			c.Pinned = pinned
			m, err := Run(t.Context(), c)
			require.NoError(t, err)
			require.Equal(t, []string{"partition+clock+kill", "partition+kill"}, m.Columns)
			require.Equal(t, status, m.ExitStatus())
			var b strings.Builder
			require.NoError(t, m.Markdown(&b))
			require.Contains(t, b.String(), "| clock | - |")
		}
	}
}

func TestDefaultMatrixAddsNoRunsAndOmitsNothing(t *testing.T) {
	for _, world := range []string{experiment.Sim, experiment.Docker} {
		u := UsualIn(world, sut.Subject())
		c := Config{Base: u.Base, Settings: sut.Subject().Names(), Nodes: u.Nodes, Mixes: Mixes(world), Runs: 1}
		rows, err := c.rows()
		require.NoError(t, err)
		c.addMixes(rows)
		require.Empty(t, c.added, world)
		var l ledger.Ledger
		for cells := range slices.Chunk(c.cells(rows), len(c.Mixes)) {
			c.expectFaults(&l, cells)
		}
		require.Empty(t, l.Omissions())
	}
}

func TestBrokenPromiseIsSavedAtOnceHoweverTheRunEnds(t *testing.T) {
	for _, ending := range []error{nil, context.Canceled, errors.New("no space left on device")} {
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		c := exceptClock(t, "one-one", "partition")
		c.Runs, c.Out, c.Claims = 5, t.TempDir(), []checkers.Claim{checkers.Linearizable}
		c.execute = func(ctx context.Context, s experiment.Spec, o experiment.Options) (*trial.Outcome, error) {
			out, err := experiment.Execute(ctx, s, o)
			if ending == context.Canceled {
				interrupt()
			}
			return out, errors.Join(err, ending)
		}
		var announced string
		c.Announce = func(line string) {
			announced = line
			interrupt()
		}
		m, err := Run(ctx, c)
		require.ErrorIs(t, err, context.Canceled)
		require.Equal(t, results.ExitBroken, m.ExitStatus())
		cell := m.Rows[0].Cells[0]
		require.Equal(t, 1, cell.Broken)
		require.Contains(t, announced, cell.Path)
		saved, err := results.Load(cell.Path)
		require.NoError(t, err)
		require.NotEmpty(t, results.Broken(saved))
	}
}

func TestAnnouncementNamesAnEnlargedCluster(t *testing.T) {
	ordinary := Base(sut.Subject())
	ordinary.Nodes = 3
	cl := &cell{row: row{label: "abd", spec: ordinary}, mix: MixOf("partition")}
	for nodes, want := range map[int]string{3: ": abd under partition", 5: ": abd on 5 nodes under partition"} {
		var announced string
		w := sweep{Config: &Config{Announce: func(line string) { announced = line }}}
		run := planner.Result{Spec: ordinary}
		run.Spec.Nodes = nodes
		run.Answers = []ledger.Answer{{Claim: checkers.Linearizable, Verdict: checkers.Broken}}
		cl.witnesses = map[checkers.Claim]*planner.Result{}
		w.noteFailures(t.Context(), cl, &run)
		require.Contains(t, announced, want)
	}
}

// A nightly run learns of the matrix's violations only through Observe.
func TestViolationOutsideTheOrdinaryRunsIsObserved(t *testing.T) {
	c := exceptClock(t, "one-one", "partition")
	c.Aim = true
	broken := 0
	c.Observe = func(_ experiment.Spec, out *trial.Outcome, _ error) {
		if out.Result(checkers.Linearizable).Verdict == checkers.Broken {
			broken++
		}
	}

	_, err := Run(t.Context(), c)
	require.NoError(t, err)
	require.Greater(t, broken, c.Runs)
}
