package hunt

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/results"
)

func TestShardsOfOtherSourcesAreRefused(t *testing.T) {
	for b, known := range map[results.Build]bool{
		{Version: "v1.2.0"}:                   true,
		{Version: "(devel)", Revision: "abc"}: true,
		{Version: "(devel)"}:                  false,
		{}:                                    false,
		{Version: "v1.2.0+dirty", Revision: "abc", Modified: true}: false,
	} {
		shard := func(index int, program string) *Report {
			path := filepath.Join(t.TempDir(), "assay")
			require.NoError(t, os.WriteFile(path, []byte(program), 0o600))
			return newReport(Question{Assay: identify(b, func() (string, error) { return path, nil })}, Shard{index, 2})
		}
		merged(t, shard(0, "one"), shard(1, "one"))
		if _, err := Merge(shard(0, "one"), shard(1, "another")); known {
			require.NoError(t, err, "%v: the files of two processors differ", b)
		} else {
			require.ErrorContains(t, err, "not shards of one hunt", b)
		}
	}
	c := small("abd", 1, 1)
	require.NotEmpty(t, c.question().Assay.Hash, "go test says nothing of its sources")
}
