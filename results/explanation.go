package results

import (
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

// ExplanationStory returns the result of assay explain as plain text of at most 80 columns.
func ExplanationStory(e *rundir.Explanation) string { return story.ExplanationStory(e) }
