package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

func TestPorcupineCrossCheck(t *testing.T) {
	testsize.Long(t)
	const (
		every   = `Porcupine agrees on [1-9]\d* of \d+ keys\.`
		sampled = `Porcupine agrees on [1-9]\d* of \d+ sampled keys`
		run     = "run --world sim --setting abd --duration 2s --seed 1"
	)
	dir := t.TempDir()
	require.Regexp(t, every, endsWith(t, dir, 0, run+" --out one"))
	pages, err := filepath.Glob(filepath.Join(dir, "one", "sim*", "*.html"))
	require.NoError(t, err)
	require.Len(t, pages, 1)
	page, err := os.ReadFile(pages[0])
	require.NoError(t, err)
	require.Regexp(t, every, string(page))

	check := "check " + filepath.Dir(pages[0])
	for _, c := range []struct{ command, says string }{
		{check, every},
		{check + " -v", every},
		{check + " --json", `"porcupine":\{"keys":\d+,"agreed":[1-9]`},
		{check + " --json --checker porcupine", "decided by Porcupine"},
		{run + " --json --checker porcupine", "decided by Porcupine"},
		{run + " --runs 2", sampled},
		{run + " --runs 2 --checker both", every},
	} {
		require.Regexp(t, c.says, endsWith(t, dir, 0, c.command), c.command)
	}
	require.NotContains(t, endsWith(t, dir, 0, run+" --checker assay"), "Porcupine")
	require.Contains(t, endsWith(t, dir, 3, run+" --checker knossos"), `unknown checker "knossos"`)
}
