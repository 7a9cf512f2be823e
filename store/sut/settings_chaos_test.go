//go:build chaos

package sut

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/store/client"
	"github.com/assay-chaos/assay/store/theory"
)

// mixed is a cluster in which each node has a setting of its own. They refuse each
// other's messages, and serve.
type mixed struct {
	*System
	nodes []*System
}

func (m mixed) Container(id int, peers []docker.Peer) docker.Container {
	return m.nodes[id].Container(id, peers)
}

// Nodes in containers say that they run with the setting that theory speaks of.
func TestNodesInContainersHaveTheSetting(t *testing.T) {
	t.Parallel()
	need.Engine(t)
	settings := Subject().Settings
	var m mixed
	for i := range settings {
		m.nodes = append(m.nodes, deployed(&settings[i], len(settings)))
	}
	m.System = m.nodes[0]
	w, err := docker.Start(t.Context(), docker.Config{System: m, Nodes: len(settings), Name: "settings", Logf: t.Logf})
	require.NoError(t, err)
	defer func() { require.NoError(t, w.Close(t.Context())) }()
	for i, set := range settings {
		c := client.New(w.Addr(i))
		h, err := c.Health(t.Context())
		c.Close()
		require.NoError(t, err)
		require.Equal(t, told(t, set.Name, len(settings)), theory.Setting{
			Nodes: h.Nodes, N: h.N, R: h.R, W: h.W, Agreed: h.Protocol == "caspaxos",
			Logical: h.Stamps == "logical", Causal: h.Stamps == "causal", WriteBack: h.WriteBack, Fsync: h.Fsync,
			AntiEntropy: h.AntiEntropyNS > 0, ReadRepair: h.ReadRepair != "off", Scrub: h.Scrub > 0, Sloppy: h.Sloppy,
		}, set.Name)
	}
}
