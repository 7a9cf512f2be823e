package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/dev/testutil/twobugs"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// brokenOutput returns what a command prints that finds a violation in a store.
func brokenOutput(t *testing.T, store twobugs.Store, line string) string {
	file, err := os.Create(filepath.Join(t.TempDir(), "stdout"))
	require.NoError(t, err)
	defer file.Close()
	stdout := os.Stdout
	os.Stdout = file
	defer func() { os.Stdout = stdout }()

	p := &Program{Subjects: []*subject.Subject{store.Subject()}}
	require.Equal(t, status{results.ExitBroken}, call(t, p, strings.Fields(line+" -q")...))
	text, err := os.ReadFile(file.Name())
	require.NoError(t, err)
	return string(text)
}

func TestAnOriginalRunIsKeptIfItMayShowAnotherBug(t *testing.T) {
	testsize.Long(t)
	for cases, store := range map[int]twobugs.Store{
		1: {StaleAfterRestart: true},
		2: {StaleAfterRestart: true, EmptyWhenIdle: true},
	} {
		t.Chdir(t.TempDir())
		out := brokenOutput(t, store, "run --seed 1 --claims linearizable --shrink")
		require.Equal(t, cases == 2, strings.Contains(out, "Original run:"), out)

		out = brokenOutput(t, store, "hunt --seed 1 --runs 20 --rate 300 --clients 6 --shrink-time 1h --known known")
		require.Equal(t, cases == 2, strings.Contains(out, "Original run:"), out)
		files, err := hunt.Cases("known")
		require.NoError(t, err)
		require.Len(t, files, cases)
	}
}
