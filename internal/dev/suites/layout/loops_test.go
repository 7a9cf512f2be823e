package layout

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Every other campaign must describe its runs to the planner, which enters them into the ledger.
func TestOnlyThePlannerAndRerunsStartRuns(t *testing.T) {
	want := []string{
		"internal/campaign/planner/series.go",
		// These repeat or vary a run that has failed.
		"internal/campaign/rerun/rerun.go",
		"internal/campaign/variation.go",
		"internal/run/experiment/shrinkrun.go",
		"internal/diagnose/explain/explain.go",
		"internal/diagnose/explain/contrast.go",
	}
	// A pool takes its jobs from a function of this type.
	source := regexp.MustCompile(`\(\) (\(\w+ )?(\w+\.)?Job\b|workpool\.Each\b`)
	found := map[string]bool{}
	eachImport(t, func(file, pkg string) {
		knowsPools := pkg == "internal/campaign" || pkg == "internal/base/workpool" || within(file, "internal/campaign")
		if !knowsPools || strings.HasSuffix(file, "_test.go") {
			return
		}
		text, err := os.ReadFile(filepath.Join(root, file))
		require.NoError(t, err)
		if source.Match(text) {
			found[file] = true
		}
	})
	require.ElementsMatch(t, want, slices.Collect(maps.Keys(found)))
}
