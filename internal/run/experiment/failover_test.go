package experiment

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
)

func TestSeriesStopsWaitingForAFailover(t *testing.T) {
	l := newFailoverLog()
	kill, pause := failoverAttempt{fault: "kill"}, failoverAttempt{fault: "pause"}
	for range 2 {
		require.Equal(t, time.Minute, l.bound(kill, time.Minute))
		l.record(kill, &harness.Leadership{Polled: true, GaveUp: true})
	}
	require.Zero(t, l.bound(kill, time.Minute))
	require.Equal(t, time.Minute, l.bound(pause, time.Minute))
	l.record(kill, &harness.Leadership{Polled: true, Changes: 1})
	require.Equal(t, time.Minute, l.bound(kill, time.Minute))
}

func TestOnlyRunsOfOneSeriesShareFailovers(t *testing.T) {
	runOf := func(s Spec) *Run {
		s.RecoverWithin = time.Minute
		schedule := []harness.Episode{{Fault: &nemesis.Kill{}, UntilFailover: true}}
		return &Run{deployment: &deployment{setting: &subject.Setting{}}, spec: s, schedule: schedule}
	}
	base := Default(nil, Local)
	for range 2 {
		base.failovers.record(runOf(base).attempt(), &harness.Leadership{Polled: true, GaveUp: true})
	}
	for name, c := range map[string]struct {
		change func(*Spec)
		want   time.Duration
	}{
		"seed":        {func(s *Spec) { s.Seed++ }, 0},
		"release":     {func(s *Spec) { s.Release = "2" }, time.Minute},
		"arguments":   {func(s *Spec) { s.NodeArgs = []string{"--elect"} }, time.Minute},
		"environment": {func(s *Spec) { s.NodeEnv = []string{"ELECT=1"} }, time.Minute},
		"series":      {func(s *Spec) { *s = Default(nil, Local) }, time.Minute},
		"literal":     {func(s *Spec) { *s = Spec{World: Local} }, time.Minute},
	} {
		s := base
		c.change(&s)
		var test harness.Test
		runOf(s).setWaits(&test)
		require.Equal(t, c.want, test.FailoverWithin, name)
	}
}

func TestSettingWithoutFailoverDoesNotWait(t *testing.T) {
	r := &Run{deployment: &deployment{setting: &subject.Setting{NoFailover: true}}}
	r.spec.RecoverWithin = time.Minute
	var test harness.Test
	r.setWaits(&test)
	require.Zero(t, test.FailoverWithin)
	require.Equal(t, time.Minute, test.RecoverWithin)
}
