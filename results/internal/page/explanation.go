package page

import (
	_ "embed" // the section's template

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results/internal/pictures"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

//go:embed assets/explanation.html
var explanationSource string

// explanation is the section for the result of assay explain.
type explanation struct {
	story.Explained
	Claim   checkers.Claim
	Picture *pictures.ChanceCurve
}

// explanationOf returns nil if the run has no explanation.
func explanationOf(run *rundir.Run) *explanation {
	if run.Explanation == nil || run.History == nil {
		return nil
	}
	const occurrences, suspects = 20, 30
	x := story.Explain(run.Explanation, occurrences, suspects)
	return &explanation{x, run.Explanation.Claim, pictures.DrawChance(run, x.Curve)}
}
