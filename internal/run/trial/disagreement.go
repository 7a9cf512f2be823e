package trial

import (
	"errors"
	"fmt"
	"os"

	"github.com/assay-chaos/assay/harness/history"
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
	w, err := t.begin()
	if err != nil {
		return err
	}
	return errors.Join(history.Encode(w, out.Run.History), w.Close())
}
