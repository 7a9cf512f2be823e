package nemesis

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func scheduleInZones(list string, seed uint64) ([]harness.Episode, error) {
	c := Cluster{
		Nodes: 4,
		Zones: harness.Zones{{Name: "east", Nodes: []int{0, 1}}, {Name: "west", Nodes: []int{2, 3}}, {Name: "office"}},
		Roles: []harness.Role{{Name: "even", Nodes: []int{0, 2}}, {Name: "odd", Nodes: []int{1, 3}}},
	}
	list, err := c.Canonical(list)
	if err != nil {
		return nil, err
	}
	specs, _ := Parse(list) // Canonical has parsed it
	for _, s := range specs {
		if err := c.Check(s); err != nil {
			return nil, err
		}
	}
	return c.Schedule(func(Spec) bool { return true }, seed, specs, 2500*time.Millisecond)
}

func TestGroupsAreTargets(t *testing.T) {
	for list, want := range map[string][]int{
		"kill:west": {2, 3}, "pause:zone=east": {0, 1}, "clock:west": {2, 3}, "power:n3:n0": {0, 3},
		"disk:slow:west": {2, 3}, "kill:west@boot": {2, 3}, "partition:clients:west": {2, 3}, "kill:west:odd": {3},
	} {
		episodes, err := scheduleInZones(list, 1)
		require.NoError(t, err, list)
		require.Equal(t, want, episodes[0].Fault.Nodes(), list)
	}
	const crossing = "delay +40 ms: n2→n0 n0→n2 n2→n1 n1→n2 n3→n0 n0→n3 n3→n1 n1→n3"
	for list, want := range map[string]string{
		"link:delay:40ms:west":    crossing,
		"link:delay:40ms:n2:n3":   crossing,
		"link:delay:40ms:odd:all": "delay +40 ms: n1→n0 n0→n1 n1→n2 n2→n1 n3→n0 n0→n3 n3→n2 n2→n3",
		"partition:west":          "isolated: n2 n3 | n0 n1",
		"partition:one-way:west":  "one-way: n2 n3 cannot send to n0 n1",
	} {
		episodes, err := scheduleInZones(list, 1)
		require.NoError(t, err, list)
		require.Equal(t, want, episodes[0].Fault.String(), list)
	}
	episodes, err := scheduleInZones("kill:west:one", 1)
	require.NoError(t, err)
	require.Contains(t, [][]int{{2}, {3}}, episodes[0].Fault.Nodes())
}

func TestInvalidGroups(t *testing.T) {
	for list, want := range map[string]string{
		"kill:zone=north":     `unknown zone "north"`,
		"kill:office":         "no such node",
		"kill:n0:n4":          "there is no node n4",
		"kill:n1:n1":          "lists a node twice",
		"kill:west:n0":        "two targets",
		"partition:ring:west": "omit the shape",
		// No message could verify the delay.
		"link:delay:west@0s-2s,partition:west@0s-2s": "cannot be scheduled",
	} {
		_, err := scheduleInZones(list, 1)
		require.ErrorContains(t, err, want, list)
	}
}

func TestPartitionOverlapsLinkFaultOnGroup(t *testing.T) {
	for seed := range uint64(10) {
		episodes, err := scheduleInZones("link:delay:40ms:odd:all@0s-2500ms,partition:odd:all", seed)
		require.NoError(t, err)
		require.IsType(t, &Link{}, episodes[0].Fault)
		require.IsType(t, &Partition{}, episodes[1].Fault)
	}
}
