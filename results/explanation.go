package results

import (
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

// ExplanationStory returns the result of assay explain as plain text of at most 80 columns.
func ExplanationStory(e *rundir.Explanation) string { return story.ExplanationStory(e) }

// GoTestCommand returns the go test command that passes a saved run to the flag -assay.NAME, such as
// -assay.explain. It returns nil unless go test made the run.
func GoTestCommand(run *Run, name string) []string { return story.GoTestCommand(run, name) }
