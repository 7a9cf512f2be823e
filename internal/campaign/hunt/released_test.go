package hunt

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReleasedCorpusOpens(t *testing.T) {
	saved, err := readCorpus("testdata/corpus-2b31356c.json")
	require.NoError(t, err)
	require.NotEmpty(t, saved.Blocks[0])
	require.Len(t, saved.runs(), len(saved.Blocks[0]))
}
