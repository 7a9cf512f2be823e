package roles

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// A fixedScript performs its steps, and records what it learns before each.
type fixedScript struct {
	steps       []harness.Step
	listCrashes func(context.Context) ([]harness.Crash, error) // nil unless the script runs as an interactive one

	errs    []error
	crashes [][]harness.Crash
}

func (*fixedScript) Attach(harness.World, harness.System) {}

func (s *fixedScript) ObserveCrashes(list func(context.Context) ([]harness.Crash, error)) {
	s.listCrashes = list
}

func (s *fixedScript) Next(ctx context.Context, previous harness.StepResult) (harness.Step, error) {
	if s.listCrashes != nil {
		crashes, err := s.listCrashes(ctx)
		if err != nil {
			return harness.Step{}, err
		}
		s.crashes = append(s.crashes, crashes)
	}

	next := len(s.errs)
	s.errs = append(s.errs, previous.Err)
	if next >= len(s.steps) {
		return harness.Step{Kind: harness.StepEnd}, nil
	}
	return s.steps[next], nil
}

func inject(fault string) harness.Step { return harness.Step{Kind: harness.StepInject, Fault: fault} }

func heal(number int) harness.Step { return harness.Step{Kind: harness.StepHeal, Heals: number} }

var writeKey = harness.Step{Kind: harness.StepOperation, Key: "k", F: history.Write, Arg: 1}

// afterOutage returns a script that kills the data nodes one by one, and then performs further steps.
func afterOutage(steps ...harness.Step) *fixedScript {
	outage := []harness.Step{writeKey, inject("kill:n0"), inject("kill:n1"), inject("kill:n2")}
	return &fixedScript{steps: slices.Concat(outage, steps)}
}

func TestAScriptHealsATotalOutageFaultByFault(t *testing.T) {
	for name, script := range map[string]*fixedScript{
		"the latest first":   afterOutage(heal(2), heal(1), heal(0), writeKey),
		"the earliest first": afterOutage(heal(0), heal(1), heal(2), writeKey),
		"one, and the end":   afterOutage(heal(1)),
		"only the end":       afterOutage(),
	} {
		t.Run(name, func(t *testing.T) {
			system := &clustered{}
			spec := experiment.Scripted(specOf(system, 5, ""))

			_, out, err := experiment.ExecuteScript(t.Context(), spec, script, experiment.Options{})
			require.NoError(t, err)
			require.NoError(t, errors.Join(script.errs...))
			require.Equal(t, checkers.Held, out.Verdict, out.Story())
			require.Equal(t, 1, system.acted)

			for _, f := range out.Run.History.Faults {
				require.Less(t, time.Duration(f.End-f.Start), 5*time.Second, "simulated length of %s", f.Detail)
			}
		})
	}
}

func TestAScriptCannotAddAFaultToATotalOutage(t *testing.T) {
	script := afterOutage(heal(2), inject("pause:n2"))
	spec := experiment.Scripted(specOf(&clustered{}, 5, ""))

	_, _, err := experiment.ExecuteScript(t.Context(), spec, script, experiment.Options{})
	require.NoError(t, err)
	require.ErrorContains(t, script.errs[len(script.steps)], "heal the other faults first")
}

func TestAScriptLearnsThatTheActionAfterAnOutageHasFailed(t *testing.T) {
	script := afterOutage(heal(2), heal(1), heal(0))
	spec := experiment.Scripted(specOf(&clustered{failing: true}, 5, ""))

	_, out, err := experiment.ExecuteScript(t.Context(), spec, script, experiment.Options{})
	require.NoError(t, err)
	require.ErrorContains(t, script.errs[len(script.steps)], "the action bootstrap, which follows a total outage, has failed")
	require.NotEqual(t, checkers.Held, out.Verdict)
}

func TestAnInteractiveScriptSeesTheExcusesOfTheRun(t *testing.T) {
	// Node 1 refuses to start until the last healing has ended the outage.
	script := afterOutage(heal(1), heal(2), heal(0))
	spec := specOf(&clustered{}, 5, "")
	require.NoError(t, experiment.ExecuteInteractive(t.Context(), spec, script, experiment.Options{}))

	afterHealings := script.crashes[len(script.crashes)-3:]
	for i, crashes := range afterHealings {
		require.NotEmpty(t, crashes, "after healing %d", i+1)
		for _, crash := range crashes {
			require.True(t, crash.Outage, "after healing %d: %+v", i+1, crash)
		}
	}
}
