package simstore

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	storenode "github.com/assay-chaos/assay/store/node"
	"github.com/assay-chaos/assay/store/replica"
)

func TestAlteredBinaryValuesAreGarbled(t *testing.T) {
	c := coding{Profile: &Profile{binaryValues: true}}
	var sizes []int
	for v := range history.Value(1001) {
		value := c.encode("k", v)
		sizes = append(sizes, len(value))
		got, err := c.decode("k", value)
		require.NoError(t, err)
		require.Equal(t, v, got)
		require.Equal(t, v.String(), valueText(value))

		flipped := slices.Clone(value)
		flipped[len(value)-1]++
		for _, altered := range [][]byte{nil, value[1:], value[:len(value)-1], append(slices.Clone(value), 0), flipped} {
			_, err := c.decode("k", altered)
			require.ErrorIs(t, err, harness.ErrGarbled, "%d", v)
		}
	}
	require.Subset(t, sizes, []int{127, 128, 4096, 32<<10 + 1, 64 << 10, largestValue})
}

// A value decodes only if it is exactly what a client writes.
func FuzzBinaryValue(f *testing.F) {
	c := coding{Profile: &Profile{binaryValues: true}}
	for _, v := range []history.Value{0, 7, 15, -2} {
		f.Add(c.encode("k", v))
	}
	f.Fuzz(func(t *testing.T, value []byte) {
		if v, err := c.decode("k", value); err == nil {
			require.Equal(t, value, c.encode("k", v))
		}
	})
}

func TestOneValueOfEachKeyIsEmpty(t *testing.T) {
	c := coding{new(Profile), map[string]history.Value{}}
	_, err := c.decode("a", nil)
	require.ErrorIs(t, err, harness.ErrGarbled)
	for _, x := range []struct {
		key  string
		v    history.Value
		want string
	}{{"a", 3, "3"}, {"a", 4, ""}, {"a", 7, "7"}, {"b", 10, ""}, {"a", 4, ""}} {
		require.Equal(t, x.want, string(c.encode(x.key, x.v)))
		got, err := c.decode(x.key, []byte(x.want))
		require.NoError(t, err)
		require.Equal(t, x.v, got)
	}
}

func TestStoredKeysAreDistinct(t *testing.T) {
	names := []string{"k", "r007", "r-once4"}
	for i := range 100 {
		names = append(names, fmt.Sprint("r", i))
	}
	for _, p := range []Profile{{}, {keyspaces: true}, {binaryKeys: true}, {keyspaces: true, binaryKeys: true}} {
		for _, name := range names {
			require.Equal(t, name, p.workloadKey(p.storedKey(name)))
			require.LessOrEqual(t, len(p.storedKey(name)), 4096)
		}
	}
	p := Profile{keyspaces: true}
	require.Equal(t, []string{"app/a/r5", "app/b/r5", "log/r5"}, []string{p.storedKey("r15"), p.storedKey("r16"), p.storedKey("r17")})
}

func TestKeyspacesHaveTheRulesOfTheSetting(t *testing.T) {
	for _, p := range Profiles() {
		plain, _ := p.simulated(0, p.Nodes())
		p.keyspaces = true
		require.NoError(t, p.Validate(p.Nodes()))
		cfg, _ := p.simulated(0, p.Nodes())
		require.Len(t, cfg.Keyspaces, len(keyspaces)+1)
		require.NotEqual(t, plain.Rules, cfg.Rules)
		for _, k := range cfg.Keyspaces {
			require.Equal(t, k.Prefix != outerKeyspace, k.Rules == plain.Rules, "%s: %+v", p.Name, k)
		}
	}
}

func TestOnlyCoveredContextsAreStale(t *testing.T) {
	of := func(node replica.NodeID, first, last uint64) replica.Range {
		return replica.Range{First: replica.Dot{Node: node, Boot: 1, Seq: first}, Last: replica.Dot{Node: node, Boot: 1, Seq: last}}
	}
	read := replica.Context{of(0, 2, 5), of(1, 7, 7)}
	require.True(t, covers(read, replica.Context{of(0, 3, 3), of(1, 7, 7)}))
	for _, r := range []replica.Range{of(0, 1, 5), of(0, 2, 6), of(2, 3, 3)} {
		require.False(t, covers(read, replica.Context{r}), "%v", r)
	}
	require.Equal(t, read[:1], withoutLast(read, read[1].Last))
	require.Equal(t, replica.Context{of(0, 2, 4), of(1, 7, 7)}, withoutLast(read, read[0].Last))
}

// The real node takes the keys and values of the variations, up to its limits.
func TestUnusualKeysAndValuesOverHTTP(t *testing.T) {
	p := profile(t, "caspaxos", 1)
	p.keyspaces, p.binaryKeys, p.binaryValues = true, true, true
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
	c := openHTTP(addr, &p)
	for key, v := range map[string]history.Value{"r0": 1, "r1": 100, "r21": 1000} {
		require.NoError(t, c.Invoke(t.Context(), key, &history.Op{F: history.Write, Arg: 2}))
		require.NoError(t, c.Invoke(t.Context(), key, &history.Op{F: history.CAS, Arg: 2, Arg2: v}))
		require.Equal(t, harness.Mismatch(v), c.Invoke(t.Context(), key, &history.Op{F: history.CAS, Arg: 2, Arg2: 3}))
		read := history.Op{F: history.Read}
		require.NoError(t, c.Invoke(t.Context(), key, &read))
		require.Equal(t, v, read.Out)
		held, err := inspectHTTP(t.Context(), addr, []string{key}, &p)
		require.NoError(t, err)
		require.Equal(t, v, held[0].Value)
	}
	require.Len(t, p.storedKey("r21"), 4096)
	require.NoError(t, c.Close())
	stop()
	require.NoError(t, <-served)
}
