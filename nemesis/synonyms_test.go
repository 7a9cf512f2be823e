package nemesis

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSynonyms(t *testing.T) {
	for list, canonical := range map[string]string{
		"crash,skew":                    "kill,clock",
		"crash:quick:one@2s,skew:drift": "kill:quick:one@2s,clock:drift",
		"kill,skew@after=crash@2x":      "kill,clock@after=kill@2x",
	} {
		want, err := Parse(canonical)
		require.NoError(t, err)
		got, err := Parse(list)
		require.NoError(t, err)
		require.Equal(t, want, got)
		text, err := Cluster{Nodes: 3}.Canonical(list)
		require.NoError(t, err)
		require.Equal(t, canonical, text)
	}
	list, err := Cluster{Nodes: 3}.ListOf("at 1s for 2s crash one\n")
	require.NoError(t, err)
	require.Equal(t, "kill:one@1s-3s", list)
	require.Contains(t, Help(), "also named crash")
}

func TestRegisteredKindPrecedesSynonym(t *testing.T) {
	before := slices.Clone(registered)
	t.Cleanup(func() { registered = before })
	Register(Kind{Name: "crash", Draw: killKind.Draw, New: killKind.New})
	specs, err := Parse("crash,skew@after=crash")
	require.NoError(t, err)
	require.Equal(t, "crash,clock@after=crash", List(specs))
	require.NotContains(t, Help(), "also named crash")
}
