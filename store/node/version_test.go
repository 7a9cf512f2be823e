package node

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPeerVersion(t *testing.T) {
	c := startCluster(t, 2, true, nil)
	cfg := c.nodes[1].cfg.withDefaults()
	for _, test := range []struct {
		sent    []string
		refusal string
	}{
		{nil, ""}, // as 5a10829 and 7d02515
		{[]string{"1"}, ""},
		{[]string{"2"}, "the sender has version 2, and this assay reads version 1 of the peer protocol format: upgrade assay"},
		{[]string{"one"}, "is not a single number"},
		{[]string{"1", "2"}, "is not a single number"},
	} {
		p, err := newPeer(&cfg, 0, cfg.Peers[0], nil, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		require.Equal(t, []string{"1"}, p.header.Get(metaVersion))
		p.header.Delete(metaVersion)
		p.header.Append(metaVersion, test.sent...)
		err = p.meet(within(t))
		p.end()
		if test.refusal == "" {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, test.refusal)
		}
	}
}
