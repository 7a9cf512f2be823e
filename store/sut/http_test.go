package sut

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/siblingstest"
	storenode "github.com/assay-chaos/assay/store/node"
)

func TestSiblingsWithoutContainers(t *testing.T) {
	cfg := storenode.DefaultConfig()
	p := varied(t, "causal-siblings", 1)
	p.Configure(&cfg)
	cfg.Dir, cfg.ListenPeer, cfg.ListenClient = t.TempDir(), "127.0.0.1:0", "127.0.0.1:0"
	n, err := storenode.Open(cfg, nil)
	require.NoError(t, err)
	serving, stop := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- n.Serve(serving) }()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	addr := n.ClientAddr().String()
	a, b := openHTTP(addr, p.simulated()).(harness.Lister), openHTTP(addr, p.simulated()).(harness.Lister)
	siblingstest.Session(t, ctx, a, b)
	held, err := inspectHTTP(ctx, addr, []string{"k", "other"}, p.simulated())
	require.NoError(t, err)
	require.Equal(t, history.List{6}, held[0].Values)
	require.False(t, held[1].Present)
	require.NoError(t, a.Close())
	require.NoError(t, b.Close())
	stop()
	require.NoError(t, <-served)
}

// The real node takes the keys and values of the variations, up to its limits.
func TestUnusualKeysAndValuesOverHTTP(t *testing.T) {
	p := varied(t, "caspaxos", 1, "keyspaces", "binary-keys", "binary-values")
	cfg := storenode.DefaultConfig()
	p.Configure(&cfg)
	cfg.Dir, cfg.ListenPeer, cfg.ListenClient = t.TempDir(), "127.0.0.1:0", "127.0.0.1:0"
	cfg.Timeout *= 100
	n, err := storenode.Open(cfg, nil)
	require.NoError(t, err)
	serving, stop := context.WithCancel(t.Context())
	served := make(chan error, 1)
	go func() { served <- n.Serve(serving) }()
	addr := n.ClientAddr().String()
	c := openHTTP(addr, p.simulated())
	for key, v := range map[string]history.Value{"r0": 1, "r1": 100, "r21": 1000} {
		require.NoError(t, c.Invoke(t.Context(), key, &history.Op{F: history.Write, Arg: 2}))
		require.NoError(t, c.Invoke(t.Context(), key, &history.Op{F: history.CAS, Arg: 2, Arg2: v}))
		require.Equal(t, harness.Mismatch(v), c.Invoke(t.Context(), key, &history.Op{F: history.CAS, Arg: 2, Arg2: 3}))
		read := history.Op{F: history.Read}
		require.NoError(t, c.Invoke(t.Context(), key, &read))
		require.Equal(t, v, read.Out)
		held, err := inspectHTTP(t.Context(), addr, []string{key}, p.simulated())
		require.NoError(t, err)
		require.Equal(t, v, held[0].Value)
	}
	require.Len(t, new(p.simulated()).StoredKey("r21"), 4096)
	require.NoError(t, c.Close())
	stop()
	require.NoError(t, <-served)
}
