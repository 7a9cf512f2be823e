package hunt

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/program"
)

func TestCoverageIsMergedAndSaved(t *testing.T) {
	blocks := []program.Block{
		{Function: "main.main", File: "example.org/kv/server/main.go", Line: 10, EndLine: 11},
		{Function: "main.put", File: "example.org/kv/server/main.go", Line: 20, EndLine: 20},
		{Function: "main.repair", File: "example.org/kv/server/main.go", Line: 30, EndLine: 30},
		{Function: "log.Append", File: "example.org/log@v1.2.0/wal/wal.go", Line: 5, EndLine: 5},
		{Function: "main.failpoint", File: "example.org/kv/server/assay_failpoint.go", Line: 9, EndLine: 9},
	}
	shards := inShards(t, small("abd", 4, 2), 2)
	for i, runs := range [][][]uint64{{{1, 0, 0, 0, 1}, {1, 0, 0, 3, 1}}, {{1, 7, 0, 0, 1}}} {
		for _, counts := range runs {
			shards[i].coverage.Add(&program.Cover{Blocks: blocks, Counts: counts})
		}
		dir := t.TempDir()
		require.NoError(t, shards[i].Save(dir))
		var err error
		shards[i], err = Load(dir)
		require.NoError(t, err)
	}
	r, err := Merge(shards...)
	require.NoError(t, err)
	require.Equal(t, []PackageCoverage{
		{Package: "example.org/kv/server", Lines: 4, Executed: 3},
		{Module: "example.org/log@v1.2.0", Package: "example.org/log/wal", Lines: 1, Executed: 1},
	}, r.Coverage())
	require.Regexp(t, `example.org/kv/server +4 +75 %`, r.Text(100))

	dir := t.TempDir()
	require.NoError(t, r.Save(dir))
	profile, err := os.ReadFile(filepath.Join(dir, ProfileFile))
	require.NoError(t, err)
	require.Equal(t, `mode: set
example.org/kv/server/main.go:10.1,10.999 1 1
example.org/kv/server/main.go:11.1,11.999 1 1
example.org/kv/server/main.go:20.1,20.999 1 1
example.org/kv/server/main.go:30.1,30.999 1 0
`, string(profile), "the module cache lacks the other file")
}
