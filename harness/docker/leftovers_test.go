package docker

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

func TestSortOut(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	at := func(kind, run, role, state string, age time.Duration) object {
		return object{kind: kind, name: run + "-" + role, labels: map[string]string{agent.LabelRun: run, agent.LabelRole: role}, state: state, created: now.Add(-age)}
	}
	dead, alive := sortOut([]object{
		at("network", "a", "network", "", time.Hour),
		at("container", "a", agent.RoleHolder, "exited", time.Hour),
		at("container", "a", backend.RoleNode, "running", time.Minute), // a node does not know that its harness is dead
		at("volume", "a", backend.RoleNode, "", time.Hour),

		at("network", "alive", "network", "", 24*time.Hour),
		at("container", "alive", agent.RoleReaper, "running", 24*time.Hour),
		at("container", "alive", backend.RoleNode, "exited", 24*time.Hour),

		at("container", "unguarded", agent.RoleHolder, "running", time.Hour),
		at("container", "begins", agent.RoleReaper, "created", 20*time.Second),
		at("container", "never began", agent.RoleReaper, "created", 2*time.Minute),
		at("network", "just ended", "network", "", 2*time.Second),
		at("volume", "remnant", backend.RoleNode, "", 3*time.Hour),
	}, now)
	require.Equal(t, 4, alive)
	require.Equal(t, []Leftover{
		{Run: "remnant", Name: "remnant-node", Volumes: 1, Age: 3 * time.Hour},
		{Run: "never began", Name: "never began-reaper", Containers: 1, Age: 2 * time.Minute},
		{Run: "a", Name: "a-network", Containers: 2, Networks: 1, Volumes: 1, Age: time.Minute},
	}, dead)
	require.Equal(t, "run a (a-network, 60 s old): 2 containers, 1 network, 1 volume", dead[2].String())
}
