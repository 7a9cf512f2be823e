package trial

import (
	"fmt"
	"os"

	"github.com/assay-chaos/assay/internal/run/save"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// saveDisagreement adds the place of the history to the error of checkers that disagree. A run without a
// directory gets a temporary one, because the history is the only evidence of the bug.
func (t *trial) saveDisagreement(out *Outcome, disagreement error) error {
	if t.opts.Dir == nil {
		if err := t.saveTemporarily(out); err != nil {
			return fmt.Errorf("%w, which could not be saved: %w", disagreement, err)
		}
	}
	return fmt.Errorf("%w, which is in %s", disagreement, out.report.Path)
}

func (t *trial) saveTemporarily(out *Outcome) error {
	root, err := os.MkdirTemp("", "assay-disagreement-")
	if err != nil {
		return err
	}
	if t.opts.Dir, err = results.Create(root, rundir.FileWord(t.record.Name)); err != nil {
		return err
	}
	out.report.Path = t.opts.Dir.Path()
	t.opts.Dir.UseCopy(&t.record)
	return save.Recorded(t.opts.Dir, t.record, t.opts.Files, out.Run.History)
}
