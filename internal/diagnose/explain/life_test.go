package explain

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/dev/testutil/journal"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestLifeOfTheBytes(t *testing.T) {
	testsize.Long(t)
	for bug, c := range map[string]struct {
		faults string
		claim  checkers.Claim
		rate   float64
		fate   rundir.Fate
		text   string // a pattern for the unwrapped output
	}{
		"renames-before-sync": {"power:unsynced:site=after-sync/data@1x", checkers.Linearizable, 200, rundir.Destroyed,
			`wrote the value to log .* main.put .*acknowledgement .*wrote the value to \S*log.new .* main.dump .*` +
				`renamed log.new to log; its contents were not synced.* main.compact .*` +
				`power #0 dropped .*destroyed the value .*started again .*n0 read 0 bytes .* main.replay`},
		"keeps-torn-tail": {"power:torn@0s-200ms,kill@1500ms-1700ms", checkers.Linearizable, 40, rundir.Survived,
			`survived in /data/log, and recovery read it.*power #0 dropped .*wrote the value .* main.put .*` +
				`n0 synced log.*with the value on its disk .*n0 read .* main.replay`},
		"rejects-torn-tail": {"power:torn@1x", checkers.NoCrash, 40, rundir.Damaged,
			`wrote 100 bytes .*power #0 dropped .*exited with status 1 main.go:\d+ main.replay`},
	} {
		t.Run(bug, func(t *testing.T) {
			spec := experiment.Default(journal.Subject(bug), experiment.Program)
			spec.Setting, spec.Workload, spec.Seed, spec.Nodes = "default", "register", 1, 1
			spec.Nemesis, spec.Rate, spec.Claims = c.faults, c.rate, []checkers.Claim{c.claim}
			spec.SetDuration(4 * time.Second)
			dir, err := results.Create(t.TempDir(), "run")
			require.NoError(t, err)
			dir.NoSync = true
			_, err = experiment.Execute(t.Context(), spec, experiment.Options{Dir: dir})
			require.NoError(t, err)
			run, err := results.Load(dir.Path())
			require.NoError(t, err)
			require.NotEmpty(t, results.Broken(run), results.Story(run))

			e, err := Run(t.Context(), run, spec, Options{Claim: c.claim, Runs: 1})
			require.NoError(t, err)
			text := results.ExplanationStory(e)
			require.NotNil(t, e.Life, text)
			require.Equal(t, c.fate, e.Life.Fate, text)
			require.Nil(t, e.Ranking)
			require.Regexp(t, c.text, strings.Join(strings.Fields(text), " "))

			require.NoError(t, Save(run, e))
			loaded, err := results.Load(run.Path)
			require.NoError(t, err)
			require.Equal(t, e.Life, loaded.Explanation.Life)
			page, err := os.ReadFile(filepath.Join(run.Path, rundir.PageFile))
			require.NoError(t, err)
			require.Contains(t, string(page), "What happened to the bytes")

			saved, err := campaign.Save(t.Context(), spec, campaign.SaveOptions{Root: t.TempDir(), Replace: true})
			require.NoError(t, err)
			require.Regexp(t, c.text, strings.Join(strings.Fields(saved.Outcome.Story()), " "))
			loaded, err = results.Load(saved.Dir.Path())
			require.NoError(t, err)
			require.Equal(t, e.Life, loaded.Explanation.Life)
			for _, name := range []string{rundir.PageFile, rundir.ReportFile} {
				content, err := os.ReadFile(filepath.Join(loaded.Path, name))
				require.NoError(t, err)
				require.Contains(t, string(content), "What happened to the bytes", name)
				require.NotContains(t, string(content), "When the failure was decided", name)
			}
		})
	}
}
