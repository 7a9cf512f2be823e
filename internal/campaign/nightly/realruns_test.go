package nightly

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

func TestEverySettingRunsInRealTimeBeforeAnyRunsAgain(t *testing.T) {
	n := newNight(Config{
		Subject: sut.Subject(), Budget: time.Hour, Date: "2026-12-01", Worlds: []string{experiment.Local},
		Settings: []string{"majority-lww-writeback", "abd"}, DockerNemesis: "kill,clock", DockerDuration: time.Minute,
		clock: func() time.Time { return time.Time{} },
	})
	runs := realTimeRuns{night: n, stage: new(Stage), until: n.searchEnd(), settings: n.realTimeOrder()}
	var planned []string
	for range 4 {
		s, ok := runs.next(t.Context())
		require.True(t, ok)
		runs.noteStart(s)
		planned = append(planned, s.Setting+" "+s.Nemesis)
	}
	want := []string{"abd kill,clock", "majority-lww-writeback kill", "abd clock", "majority-lww-writeback clock"}
	require.Equal(t, want, planned)
	require.Empty(t, runs.unserved(n.ledger.Unmet()))
}

func TestOnlyDefaultPowerFaultsBecomeAnOutage(t *testing.T) {
	n := newNight(config(t))
	require.Equal(t, "partition,power:all", n.withOutage(abd("partition,power")).Nemesis)
	require.Equal(t, "kill", n.withOutage(abd("kill")).Nemesis)
	n.cfg.Overrides.Nemesis = "power"
	require.Equal(t, "power", n.withOutage(abd("power")).Nemesis)
}

func TestAnOutageHidesLittleOfOtherFaults(t *testing.T) {
	s := abd("partition,clock,power:all")
	drawn, err := s.Resolve()
	require.NoError(t, err)
	s = withLeastOverlap(s)
	chosen, err := s.Resolve()
	require.NoError(t, err)
	require.Less(t, overlapWithOutages(chosen.Schedule()), overlapWithOutages(drawn.Schedule()))
}
