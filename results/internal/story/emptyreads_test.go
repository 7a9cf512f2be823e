package story

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

func TestEmptyReads(t *testing.T) {
	write := []history.Op{{F: history.Write, Arg: 1, Outcome: history.OK}}
	found := []history.Op{{F: history.Read, Out: 1, Outcome: history.OK}}
	empty := slices.Repeat([]history.Op{{F: history.Read, Out: history.Nil, Outcome: history.OK}}, fewestEmptyReads)
	warning := func(ops ...[]history.Op) []string { return emptyReads(&history.History{Ops: slices.Concat(ops...)}) }
	require.Len(t, warning(write, empty), 1)
	require.Empty(t, warning(write, empty, found))
	require.Empty(t, warning(empty, write))
	require.Empty(t, warning(write, empty[:1]), "a shrunk run")
}
