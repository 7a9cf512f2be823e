package nightly

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

func TestSeriesAndHuntsShowWhatWasNotReached(t *testing.T) {
	testsize.Long(t)
	for name, stage := range map[string]func(*testing.T, *night){
		"series": func(t *testing.T, n *night) {
			s := n.simulatedBase
			s.Setting, s.Nemesis, s.Nodes = "default", "pause", 1
			r := n.executePlanned(t.Context(), planner.Run{Spec: s})
			require.NoError(t, r.Err)
			n.enter(t.Context(), &r, nil)
		},
		"hunt": func(t *testing.T, n *night) {
			require.NoError(t, n.hunt(t.Context(), n.cfg.now().Add(10*time.Second)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := config(t)
			cfg.Subject = subjectfile.Must(t, "../coverage/testdata/assay.yaml")
			cfg.Worlds, cfg.Settings = []string{experiment.Program}, []string{"default"}
			n := newNight(cfg)
			require.NoError(t, n.makeDir())
			stage(t, n)

			s, err := n.finish(nil)
			require.NoError(t, err)
			require.Contains(t, s.Skipped, "`took a snapshot`, because no node logged a matching line (log-expect)")
			require.Contains(t, s.Notes, "Never ran in local code, largest first: `snapshot`.")
			profile, err := os.ReadFile(filepath.Join(s.Path, "coverage.out"))
			require.NoError(t, err)
			require.Contains(t, string(profile), "testdata/server/main.go:")
		})
	}
}
