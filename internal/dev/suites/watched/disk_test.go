package watched

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/simstore"
	"github.com/assay-chaos/assay/results"
)

// Package conformance compares the hits with the files. This test follows them into the reports.
func TestHitsBelongToTheirFault(t *testing.T) {
	s := experiment.Default(simstore.Subject(), experiment.Sim)
	s.Setting, s.Seed, s.Nemesis = "abd", 1, "disk:truncate:n1:100B@200ms-400ms,disk:bitflip:n1@1s-1200ms,kill:n1@1500ms-1700ms"
	s.LogNever = []string{"^boot 3"}
	s.SetDuration(3 * time.Second)
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	out, err := experiment.Execute(t.Context(), s, experiment.Options{Dir: dir})
	require.NoError(t, err)
	saved, err := results.Load(dir.Path())
	require.NoError(t, err)

	cuts, flips := saved.Account.Planned[0].Hits.Hits, saved.Account.Planned[1].Hits.Hits
	require.Len(t, cuts, 1)
	require.Equal(t, harness.DiskHit{Node: 1, Effect: harness.FileTruncated, File: cuts[0].File, Offset: cuts[0].Offset, Bytes: 100}, cuts[0])
	for _, h := range flips {
		require.Equal(t, harness.BitFlipped, h.Effect)
	}
	require.Contains(t, unwrapped(out.Story()), fmt.Sprintf("truncation of 100 bytes in %q on node 1 at offset %d;", cuts[0].File, cuts[0].Offset))
	require.Regexp(t, `preceded by disk #1 .*; hit: .*bit flips .* preceded by kill #2`, unwrapped(out.Story()))
	page, err := os.ReadFile(dir.PagePath())
	require.NoError(t, err)
	require.Contains(t, string(page), fmt.Sprintf("on node 1 at offsets %d", flips[0].Offset))
}
