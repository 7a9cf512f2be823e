package gotest

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

func TestSlowRunDoesNotHideALaterViolation(t *testing.T) {
	k, _ := begin(t, sut.Subject(), "register", []Option{In("one-one"), Nemesis("partition")})
	k.progress.stop()
	require.NoError(t, k.prepare(experiment.Sim, "register"))

	run := planner.Run{Spec: k.base}
	run.Spec.Claims = []checkers.Claim{checkers.Linearizable}
	out, err := experiment.Execute(t.Context(), run.Spec, experiment.Options{})
	result := run.Classify(t.Context(), out, err)
	require.NotEmpty(t, result.Findings)

	synctest.Test(t, func(t *testing.T) {
		k.T = t
		inContainers := result
		inContainers.Spec.World = experiment.Docker
		k.announceIfDelayed(&inContainers)
		time.Sleep(longestDelay)
		synctest.Wait()
		require.False(t, k.announced.Load(), "its repetition on an idle machine may hold")

		k.announceIfDelayed(&result)
		require.False(t, k.announced.Load(), "the runs before it may still end soon")

		time.Sleep(longestDelay)
		synctest.Wait()
		require.True(t, k.announced.Load())
	})
}
