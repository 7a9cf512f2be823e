package agent

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAssertionFileKeepsLinesAcrossTruncations(t *testing.T) {
	name := filepath.Join(t.TempDir(), "node0.jsonl")
	f, err := createAssertionFile(name)
	require.NoError(t, err)
	defer f.file.Close()
	const a, b, c, d, torn = `{"antithesis_assert":1}`, `{"antithesis_assert":2}`, `{"antithesis_assert":3}`, `{"antithesis_assert":4}`, `{"antithesis_assert":`
	for _, step := range []struct {
		content string
		final   bool
	}{
		{a + "\n" + `{"event":0}` + "\n" + torn, true},
		{b + "\n" + a + "\n" + torn + "?\n", false},
		{"\x00\x00" + c + "\n" + torn + "!\n" + d, true},
	} {
		require.NoError(t, os.WriteFile(name, []byte(step.content), 0o666))
		f.read(step.final)
	}
	var kept []string
	for _, line := range f.all().Lines {
		require.Positive(t, line.UnixNano)
		kept = append(kept, string(line.Text))
	}
	require.Equal(t, []string{a, b, c, torn + "!", d}, kept)
	require.Empty(t, f.all().Unread)
}
