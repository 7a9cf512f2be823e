//go:build linux && nightly

package gauntlet

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/results"
)

func TestLocalDefects(t *testing.T) {
	for _, f := range frontEnds {
		for _, d := range defects {
			row(t, f.name+"/"+string(d), func(w workspace) { f.run(w, exposing("local", d)).requireVerdict(d) })
		}
	}
}

func TestLocalCorrectStoresPass(t *testing.T) {
	for _, c := range inGoTests(correctStores(*pairsSeed))[:3] {
		testCorrect(t, "local", c)
	}
}

// A test in real time makes only a part of the first round, which need not reach a later onset.
func TestLocalHabitsHideNoFailure(t *testing.T) {
	onsets := texts(behavior.Start, behavior.Restart)
	testFailures(t, "local", inGoTests(failingStores(serverTypes, onsets, habitDimensions(), *pairsSeed))[:3])
}

// inGoTests returns the combinations whose front end is a Go test. The others would need a budget in real time.
func inGoTests(all []combination) []combination {
	return slices.DeleteFunc(all, func(c combination) bool { return c.frontEnd != "Test" })
}

// Containers have the planners of the local world, so a sample suffices.
func TestDockerDefects(t *testing.T) {
	for _, d := range defects {
		row(t, string(d), func(w workspace) { hunt(w, exposing("docker", d)).requireVerdict(d) })
	}
}

func TestLocalInterrupts(t *testing.T) {
	for _, f := range frontEnds {
		if !f.is("run", "series", "matrix", "hunt", "nightly") {
			continue
		}
		for _, d := range []defect{healthy, staleReads, panics} {
			s := exposing("local", d)
			s.Stop, s.Phase = interrupt, recovery
			if f.is("hunt") && d == staleReads {
				// A hunt ends a run at its first stale read, so the interrupt has to come in a later run.
				s.Onset, s.StopRun, s.Phase = 1, 2, connecting
				row(t, f.name+"/"+string(d), func(w workspace) { f.run(w, s).requireVerdict(d) })
				continue
			}
			row(t, f.name+"/"+string(d), func(w workspace) { testStop(w, f, s, 1) })
		}
	}
}

func TestLocalKilledAfterFailure(t *testing.T) {
	for _, f := range frontEnds {
		if f.is("series", "matrix", "hunt", "nightly") { // The others end with the failure.
			s := exposing("local", staleReads)
			s.Stop, s.StopRun = kill, 2
			row(t, f.name, func(w workspace) { testKill(w, f, s) })
		}
	}
}

// The run with the panic waits for its node until the deadline stops it.
func TestLocalPanicAtDeadline(t *testing.T) {
	t.Parallel()
	s := exposing("local", panics)
	s.Onset, s.Stop, s.StopRun, s.Phase = 3, deadline, 3, recovery
	newWorkspace(t).command(s, "hunt", "--for=3m", "--recover-within=10m").requireVerdict(s.Defect)
}

// Default faults include power, without which no run can find a missing sync.
func TestLocalDefaultsHavePower(t *testing.T) {
	for _, f := range frontEnds {
		if !f.is("matrix", "nightly") {
			continue
		}
		row(t, f.name, func(w workspace) {
			o := f.run(w, script{World: "local", Defect: noSync})
			o.requireStatus(results.ExitHeld, results.ExitBroken, results.ExitUnknown)
			require.NotNil(w, o.report().Ledger)
			var faults []string
			for obligation := range o.report().Ledger.Evidence {
				faults = append(faults, obligation.Fault)
			}
			require.Contains(w, faults, "power")
		})
	}
}
