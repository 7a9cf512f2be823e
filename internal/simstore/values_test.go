package simstore

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/store/replica"
)

func TestAlteredBinaryValuesAreGarbled(t *testing.T) {
	c := Coding{Profile: &Profile{Private: Private{binaryValues: true}}}
	var sizes []int
	for v := range history.Value(1001) {
		value := c.Encode("k", v)
		sizes = append(sizes, len(value))
		got, err := c.Decode("k", value)
		require.NoError(t, err)
		require.Equal(t, v, got)
		require.Equal(t, v.String(), valueText(value))

		flipped := slices.Clone(value)
		flipped[len(value)-1]++
		for _, altered := range [][]byte{nil, value[1:], value[:len(value)-1], append(slices.Clone(value), 0), flipped} {
			_, err := c.Decode("k", altered)
			require.ErrorIs(t, err, harness.ErrGarbled, "%d", v)
		}
	}
	require.Subset(t, sizes, []int{127, 128, 4096, 32<<10 + 1, 64 << 10, largestValue})
}

// A value decodes only if it is exactly what a client writes.
func FuzzBinaryValue(f *testing.F) {
	c := Coding{Profile: &Profile{Private: Private{binaryValues: true}}}
	for _, v := range []history.Value{0, 7, 15, -2} {
		f.Add(c.Encode("k", v))
	}
	f.Fuzz(func(t *testing.T, value []byte) {
		if v, err := c.Decode("k", value); err == nil {
			require.Equal(t, value, c.Encode("k", v))
		}
	})
}

func TestOneValueOfEachKeyIsEmpty(t *testing.T) {
	c := Coding{new(Profile), map[string]history.Value{}}
	_, err := c.Decode("a", nil)
	require.ErrorIs(t, err, harness.ErrGarbled)
	for _, x := range []struct {
		key  string
		v    history.Value
		want string
	}{{"a", 3, "3"}, {"a", 4, ""}, {"a", 7, "7"}, {"b", 10, ""}, {"a", 4, ""}} {
		require.Equal(t, x.want, string(c.Encode(x.key, x.v)))
		got, err := c.Decode(x.key, []byte(x.want))
		require.NoError(t, err)
		require.Equal(t, x.v, got)
	}
}

func TestStoredKeysAreDistinct(t *testing.T) {
	names := []string{"k", "r007", "r-once4"}
	for i := range 100 {
		names = append(names, fmt.Sprint("r", i))
	}
	for _, varied := range []Private{{}, {keyspaces: true}, {binaryKeys: true}, {keyspaces: true, binaryKeys: true}} {
		p := Profile{Private: varied}
		for _, name := range names {
			require.Equal(t, name, p.workloadKey(p.StoredKey(name)))
			require.LessOrEqual(t, len(p.StoredKey(name)), 4096)
		}
	}
	p := Profile{Private: Private{keyspaces: true}}
	require.Equal(t, []string{"app/a/r5", "app/b/r5", "log/r5"}, []string{p.StoredKey("r15"), p.StoredKey("r16"), p.StoredKey("r17")})
}

func TestKeyspacesHaveTheRulesOfTheSetting(t *testing.T) {
	for _, p := range Profiles() {
		plain := p.Core(0, p.Nodes())
		p.keyspaces = true
		require.NoError(t, p.Validate(p.Nodes()))
		cfg := p.Core(0, p.Nodes())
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
