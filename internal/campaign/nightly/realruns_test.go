package nightly

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

// twoSettings returns a stage in real time whose clock stands still.
func twoSettings(faults string) *realTimeRuns {
	store := *sut.Subject()
	store.Deletes = false // which would be probed on a cluster
	n := newNight(Config{
		Subject: &store, Budget: time.Hour, Date: "2026-12-01", Worlds: []string{experiment.Local},
		Settings: []string{"majority-lww-writeback", "abd"}, DockerNemesis: faults, DockerDuration: time.Minute,
		clock: func() time.Time { return time.Time{} },
	})
	return &realTimeRuns{night: n, stage: new(Stage), until: n.searchEnd(), settings: n.realTimeOrder()}
}

// startRuns returns the settings and faults of the next runs.
func startRuns(t *testing.T, runs *realTimeRuns, count int) (planned []string) {
	for range count {
		run, ok := runs.next(t.Context())
		require.True(t, ok)
		s := run.Spec
		runs.noteStart(s)
		planned = append(planned, s.Setting+" "+s.Nemesis)
	}
	return planned
}

func TestEverySettingRunsInRealTimeBeforeAnyRunsAgain(t *testing.T) {
	runs := twoSettings("kill,clock")
	planned := startRuns(t, runs, 6)
	want := []string{
		"abd kill,clock", "majority-lww-writeback kill", "abd kill:quick:all@1s", "majority-lww-writeback kill:quick:all@1s",
		"abd clock", "majority-lww-writeback clock",
	}
	require.Equal(t, want, planned)
	require.Empty(t, runs.unserved(runs.ledger.Unmet()))
}

func TestEverySettingBeginsWithATotalOutage(t *testing.T) {
	runs := twoSettings("partition,power")
	outages := startRuns(t, runs, 2)
	require.Regexp(t, "^majority-lww-writeback power:.*all", outages[0])
	require.Regexp(t, "^abd power:.*all", outages[1])
	require.Greater(t, runs.expected, time.Minute, "a short outage must not shorten the estimate")

	runs.expected = runs.left(runs.searchEnd())
	require.Equal(t, []string{"majority-lww-writeback partition,power"}, startRuns(t, runs, 1))
	_, ok := runs.next(t.Context())
	require.False(t, ok, "only the first ordinary run may start without a margin")
}

func TestNamedFaultsPrecedeTheOutage(t *testing.T) {
	runs := twoSettings("partition,power")
	runs.cfg.Overrides.Nemesis = "partition,power"
	planned := startRuns(t, runs, 4)
	require.Equal(t, "abd partition,power", planned[1])
	require.Regexp(t, "^abd power:.*all", planned[3])
}
