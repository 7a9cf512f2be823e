package rundir

import (
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/internal/domain/formats"
)

// Damage says why a run's history is not the one that was judged, and what beside it cannot be
// read; nil for what can, or is not there.
type Damage struct{ History, Replicas, Account error }

// LoadHistory reads a run's history, its replicas and its account, for judging it
// anew. The latter two matter to some claims only, so that they are damaged is no error
// here. A file that a later version of assay wrote is an error.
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
