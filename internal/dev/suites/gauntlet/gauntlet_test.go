//go:build unix

package gauntlet

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

var defects = []defect{
	healthy, staleReads, noSync, panics, divergence, noAnswers,
}

// row runs a parallel subtest in a new workspace.
func row(t *testing.T, name string, test func(workspace)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		test(newWorkspace(t))
	})
}

// exposing returns a script in which every run shows a defect.
func exposing(world string, d defect) script {
	s := script{World: world, Defect: d, Nemesis: "partition"}
	if d == noSync {
		s.Nemesis = "power:unsynced:n0"
	}
	return s
}

func TestDefects(t *testing.T) {
	for _, f := range frontEnds {
		for _, d := range defects {
			s := script{World: "sim", Defect: d}
			if f.is("run", "series", "rerun") { // The others must find it with their default faults.
				s = exposing("sim", d)
			}
			row(t, f.name+"/"+string(d), func(w workspace) {
				if !f.is("run") && d != staleReads {
					testsize.Long(w.T)
				}
				f.run(w, s).requireVerdict(d)
			})
		}
	}
}

// A promise that excepts one of the faults needs runs without that fault.
func TestPromiseExceptsClock(t *testing.T) {
	testsize.Long(t)
	for _, f := range frontEnds {
		if f.is("run", "rerun") { // They cannot choose their faults.
			continue
		}
		for _, d := range []defect{healthy, staleReads} {
			s := script{World: "sim", Defect: d, Nemesis: "partition,clock,kill", Except: "clock"}
			row(t, f.name+"/"+string(d), func(w workspace) { f.run(w, s).requireVerdict(d) })
		}
	}
}

// evidentFrom is the phase from which a stopped run proves a defect. The other defects need a whole run.
var evidentFrom = map[defect]phase{staleReads: before, panics: before, noSync: recovery}

var phases = []phase{connecting, before, faults, recovery, settling}

// stopScripts returns every combination of defect, phase and orderly stop.
func stopScripts(world string, f frontEnd) (all []script) {
	for _, how := range []stop{deadline, interrupt} {
		if !slices.Contains(f.stops, how) {
			continue
		}
		for _, p := range phases {
			for _, d := range defects {
				s := exposing(world, d)
				s.Stop, s.Phase = how, p
				all = append(all, s)
			}
		}
	}
	return all
}

func TestStops(t *testing.T) {
	testsize.Long(t)
	stride := testsize.Pick(11, 1) // coprime to the numbers of defects and phases
	for offset, f := range frontEnds {
		for i, s := range stopScripts("sim", f) {
			healthyRuns := 13
			if f.is("nightly") {
				healthyRuns = 9 // Run 13 has too sparse a load to read a replaced value before the stop.
			}
			if (i+offset)%stride == 0 {
				name := fmt.Sprintf("%s/%s/%s/%d%%", f.name, s.Stop, s.Defect, s.Phase)
				row(t, name, func(w workspace) { testStop(w, f, s, healthyRuns) })
			}
		}
	}
}

// The deadline of a nightly run can fall into its hunt, its matrix, or the runs that measure the matrix's costs.
func TestDeadlineInLaterStages(t *testing.T) {
	testsize.Long(t)
	for run := 23; run <= 49; run += testsize.Pick(10, 2) {
		s := exposing("sim", panics)
		s.Onset, s.Stop, s.StopRun, s.Phase = run, deadline, run, recovery
		row(t, fmt.Sprint(run), func(w workspace) { nightly(w, s).requireVerdict(s.Defect) })
	}
}

// testStop stops the first run that has the defect. If that run proves it, some healthy runs come first,
// so that the campaign would otherwise hold.
func testStop(w workspace, f frontEnd, s script, healthyRuns int) {
	from, provable := evidentFrom[s.Defect]
	evident := provable && s.Phase >= from
	if !f.is("run") && (evident || s.Defect == healthy) {
		s.Onset, s.StopRun = healthyRuns, healthyRuns
	}
	o := f.run(w, s)
	switch {
	case evident:
		o.requireVerdict(s.Defect)
	case s.Defect == healthy:
		o.requireStatus(results.ExitHeld, results.ExitUnknown, results.ExitInterrupted)
		require.Empty(w, o.savedViolations())
	default:
		o.requireStatus(results.ExitBroken, results.ExitUnknown, results.ExitInterrupted)
	}
}

// A failure is announced and saved before the campaign shrinks it or goes on.
func TestKilledAfterFailure(t *testing.T) {
	testsize.Long(t)
	for _, f := range frontEnds {
		if !slices.Contains(f.stops, kill) {
			continue
		}
		s := exposing("sim", staleReads)
		s.Stop, s.StopRun = kill, 8
		row(t, f.name, func(w workspace) { testKill(w, f, s) })
	}
}

func testKill(w workspace, f frontEnd, s script) {
	o := f.run(w, s)
	require.Contains(w, o.savedViolations(), breaks[s.Defect])
	require.Contains(w, o.stdout+o.stderr, breaks[s.Defect], "no announcement")
}

// A known failure does not hide a new one, and a store that answers nothing does not fix it.
func TestSuccessiveNights(t *testing.T) {
	testsize.Long(t)
	w := newWorkspace(t)
	night := func(d defect) *ledger.Ledger {
		o := nightly(w, exposing("sim", d))
		o.requireVerdict(d)
		r := o.report()
		require.NotNil(t, r.Ledger)
		return r.Ledger
	}
	night(staleReads)

	l := night(noAnswers)
	require.NotEmpty(t, l.Cases)
	for c := range l.Cases {
		require.NotEqual(t, ledger.Fixed, l.Standing(c), c)
	}

	l = night(divergence)
	require.True(t, slices.ContainsFunc(l.Failures.Keys(), l.IsNew))
}

// The program world has a planner of its own.
func TestPrograms(t *testing.T) {
	testsize.Long(t)
	for _, d := range testsize.Pick([]defect{noSync}, defects) {
		row(t, string(d), func(w workspace) { hunt(w, exposing("program", d)).requireVerdict(d) })
	}
}
