package agent

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

func TestAssertionFileKeepsLinesAcrossTruncations(t *testing.T) {
	name := filepath.Join(t.TempDir(), "node0.jsonl")
	f, err := newAssertionFile(name)
	require.NoError(t, err)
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

func TestALastLineThatStaysIncompleteIsReported(t *testing.T) {
	for _, completed := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			f, err := newAssertionFile(filepath.Join(t.TempDir(), "node0", "out"))
			require.NoError(t, err)
			require.Empty(t, f.all())
			require.NoError(t, os.WriteFile(f.name, []byte("{}\n{\"antith"), 0o600))
			result := make(chan AssertionsResult)
			go func() { result <- f.all() }()
			if synctest.Wait(); completed {
				require.NoError(t, os.WriteFile(f.name, []byte("{}\n{\"antithesis_assert\":1}\n"), 0o600))
			}
			require.Equal(t, completed, (<-result).Unread == "")
		})
	}
}
