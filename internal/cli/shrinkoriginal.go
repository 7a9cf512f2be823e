package cli

import (
	"errors"
	"io"

	"github.com/assay-chaos/assay/checkers"
	layout "github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// originalRun is a run that is reported beside its shrunk form, because the two may show different bugs.
type originalRun struct {
	Path       string `json:"path"`
	Difference string `json:"difference"`

	dir   *results.Dir
	claim checkers.Claim
}

func newOriginalRun(dir *results.Dir, shrunk *campaign.Saved) *originalRun {
	return &originalRun{Path: dir.Path(), Difference: shrunk.Difference, dir: dir, claim: shrunk.Claim}
}

// print prints the violation of the run, and the command that repeats it.
func (o *originalRun) print(w io.Writer) error {
	run, err := results.Load(o.Path)
	if err != nil {
		return err
	}

	d := results.Describe(run, o.claim)
	text := textfmt.Wrap(lineWidth(w), "", "", o.Difference+" This is the original run:")
	text += textfmt.Wrap(lineWidth(w), "  ", "  ", d.Sentence)
	for _, step := range layout.Numbered(d.Steps) {
		text += textfmt.Wrap(lineWidth(w), "  ", "     ", step)
	}

	repeat := campaign.RepeatCommand(&experiment.Spec{World: run.Test.World}, o.dir)
	return errors.Join(show(w, text), answer(w, "", hint{"Original run", textfmt.Command(repeat)}))
}
