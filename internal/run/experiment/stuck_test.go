package experiment_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

func TestStuckMembershipChangeThinsTheLoad(t *testing.T) {
	s := declared(t, "majority-lww", 2, "join") // it was deployed without gossip, so no change completes
	s.SetDuration(time.Second)
	s.StartTimeout = 30 * time.Second
	paced := outcomeOf(t, s)
	require.False(t, paced.Run.History.Faults[0].Recovery.OK)

	record := paced.Record()
	stored, err := experiment.FromRecord(record, []*subject.Subject{s.Subject})
	require.NoError(t, err)
	require.Equal(t, paced.Hash, outcomeOf(t, stored).Hash)

	record.PaceStuck = false
	earlier, err := experiment.FromRecord(record, []*subject.Subject{s.Subject})
	require.NoError(t, err)
	unpaced := outcomeOf(t, earlier)
	require.False(t, unpaced.Record().PaceStuck)
	require.Less(t, 4*len(paced.Run.History.Ops), len(unpaced.Run.History.Ops), "only an earlier plan keeps its full load")
}
