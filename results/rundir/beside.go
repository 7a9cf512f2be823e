package rundir

import (
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/internal/domain/formats"
)

// Damage reports a history that differs from the one that was checked, and unreadable files. A field is nil if its
// file is intact or absent.
type Damage struct{ History, Replicas, Account error }

// LoadHistory reads a run's history, replica states and run manifest, to check it again. Only some claims need the
// last two, so damage to them is not an error. A file from a later version of assay is an error.
func LoadHistory(path string) (*Run, Damage, error) {
	d, err := Open(path)
	if err != nil {
		return nil, Damage{}, err
	}
	run := &Run{Path: path}
	if _, err := d.readJSON(TestFile, formats.Test, new(Test)); errors.Is(err, formats.ErrLater) {
		return nil, Damage{}, err
	}
	if run.History, err = d.readHistory(); err != nil {
		return nil, Damage{}, err
	}
	var lost Damage
	v, unreadable := d.readVerdicts()
	if v != nil && isOf(v.HistoryHash, run.History) != nil {
		lost.History = fmt.Errorf("%s is not the history that was checked", d.HistoryPath())
	}
	run.Account, lost.Account = d.readAccount()
	if run.Replicas, lost.Replicas = d.readReplicas(); lost.Replicas == nil {
		lost.Replicas = d.fit(run)
	}
	for _, err := range []error{unreadable, lost.Account, lost.Replicas} {
		if errors.Is(err, formats.ErrLater) {
			return nil, Damage{}, err
		}
	}
	if lost.Replicas != nil {
		run.Replicas = nil
	}
	return run, lost, nil
}
