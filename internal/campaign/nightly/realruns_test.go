package nightly

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

func TestEverySettingRunsInRealTimeBeforeAnyRunsAgain(t *testing.T) {
	store := *sut.Subject()
	store.Deletes = false // which would be probed on a cluster
	n := newNight(Config{
		Subject: &store, Budget: time.Hour, Date: "2026-12-01", Worlds: []string{experiment.Local},
		Settings: []string{"majority-lww-writeback", "abd"}, DockerNemesis: "kill,clock", DockerDuration: time.Minute,
		clock: func() time.Time { return time.Time{} },
	})
	runs := realTimeRuns{night: n, stage: new(Stage), until: n.searchEnd(), settings: n.realTimeOrder()}
	var planned []string
	for range 6 {
		run, ok := runs.next(t.Context())
		require.True(t, ok)
		s := run.Spec
		runs.noteStart(s)
		planned = append(planned, s.Setting+" "+s.Nemesis)
	}
	want := []string{
		"abd kill,clock", "abd kill:quick:all@1s", "majority-lww-writeback kill", "majority-lww-writeback kill:quick:all@1s",
		"abd clock", "majority-lww-writeback clock",
	}
	require.Equal(t, want, planned)
	require.Empty(t, runs.unserved(n.ledger.Unmet()))
}
