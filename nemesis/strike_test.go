package nemesis_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

func TestStrike(t *testing.T) {
	const ms = time.Millisecond
	written := harness.Exposure{At: int64(time.Second) - 1, Holders: []int{0}, Others: []int{1, 2}}
	synced := harness.Exposure{At: written.At, Holders: []int{0}, Unsynced: []int{1}, Others: []int{2}}
	early := written
	early.At = -int64(ms)
	cut := func(at time.Duration) harness.Episode {
		return harness.Episode{At: at, For: 200 * ms, Fault: nemesis.NewPartition("p", "one", []int{2, 0, 1})}
	}
	pause := func(at time.Duration, node int) harness.Episode {
		return harness.Episode{At: at, For: 200 * ms, Fault: &nemesis.Pause{Targets: []int{node}}}
	}
	leader := pause(900*ms, 1)
	leader.Aim = &harness.Aim{Faults: []harness.Fault{pause(0, 0).Fault, leader.Fault, pause(0, 2).Fault}}
	leave := harness.Episode{At: 1100 * ms, For: 200 * ms, Fault: &nemesis.Members{What: "leave", Of: []int{0, 1, 2}, Remove: []int{0}}}
	for _, c := range []struct {
		name     string
		exposure harness.Exposure
		may      string
		schedule []harness.Episode
		want     string
	}{
		{"the stale nodes are back first", written, "kill partition", nil, "1s+5ms kill [1 2]; 1s+400ms kill [0]"},
		{"without restarts a partition", written, "pause partition", nil, "1s+400ms partition [0 1 2]"},
		{"the network is taken", written, "pause partition", []harness.Episode{cut(900 * ms)}, "900ms+200ms partition [0 1 2]; 1s+400ms pause [0]"},
		{"nothing fits", written, "partition", []harness.Episode{cut(900 * ms)}, ""},
		{"another node is paused", written, "kill partition", []harness.Episode{pause(900*ms, 1)}, "900ms+200ms pause [1]; 1s+400ms partition [0 1 2]"},
		{"later episodes give way", written, "pause", []harness.Episode{pause(0, 0), pause(1100*ms, 0), pause(1100*ms, 1), pause(2000*ms, 0)},
			"0s+200ms pause [0]; 1s+400ms pause [0]; 1.1s+200ms pause [1]; 2s+200ms pause [0]"},
		{"and leave the time to heal", written, "pause", []harness.Episode{pause(1410*ms, 0)}, "1s+400ms pause [0]"},
		{"a change of the members stays", written, "pause", []harness.Episode{leave}, ""},
		{"any node may be the leader", written, "pause", []harness.Episode{leader}, ""},
		{"what is not synced is lost", synced, "power:unsynced power kill", nil, "1s+5ms power:unsynced [1]; 1s+5ms kill [2]; 1s+400ms kill [0]"},
		{"and only by power", synced, "kill partition", nil, ""},
		{"before the fault phase", early, "kill", nil, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			may := func(f nemesis.Spec) bool { return slices.Contains(strings.Fields(c.may), f.String()) }
			struck, _ := nemesis.Strike{Exposure: c.exposure, For: 400 * ms, May: may}.Into(c.schedule)
			var got []string
			for _, e := range struck {
				got = append(got, fmt.Sprintf("%v+%v %v %v", e.At, e.For, nemesis.SpecOf(e.Fault), e.Fault.Nodes()))
			}
			require.Equal(t, c.want, strings.Join(got, "; "))
			stored, err := nemesis.Encode(struck)
			require.NoError(t, err)
			_, err = nemesis.Decode(stored)
			require.NoError(t, err, "it cannot be replayed")
		})
	}
}

// A change that was drawn for other members waits for them until it fails.
func TestChangesInQuickSuccessionKnowTheMembers(t *testing.T) {
	specs, err := nemesis.Parse("replace@500ms")
	require.NoError(t, err)
	for seed := range uint64(50) {
		schedule, err := nemesis.Schedule(seed, specs, 3, 2*time.Second)
		require.NoError(t, err)
		require.Greater(t, len(schedule), 1)
		members := []int{0, 1, 2}
		for _, e := range schedule {
			m := e.Fault.(*nemesis.Members)
			require.Equal(t, members, m.Of, "seed %d", seed)
			members = append(slices.DeleteFunc(members, func(n int) bool { return n == m.Remove[0] }), m.Add...)
		}
	}
}
