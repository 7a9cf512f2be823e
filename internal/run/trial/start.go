package trial

import (
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/run/save"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// failedStart is the error of a run whose nodes did not start, or whose clients could not connect.
// It holds all that a run directory needs.
type failedStart struct {
	err    error
	reason string // for the directory
	record results.Test
	files  map[string][]byte // of the subject
	logs   [][]byte          // by node; nil once they are saved
	timed  bool              // the logs have times
	path   string            // of the directory; "" until then
}

func (f *failedStart) Error() string {
	if f.path == "" {
		return f.err.Error()
	}
	return fmt.Sprintf("%v\nThe full logs of all nodes are in the run directory %s", f.err, f.path)
}

func (f *failedStart) Unwrap() error { return f.err }

func (f *failedStart) save(d *results.Dir) error {
	d.UseCopy(&f.record)
	run := results.Run{Path: d.Path(), Test: f.record, Verdicts: &results.Verdicts{Error: f.reason}}
	if err := save.FailedStart(d, &run, f.files, f.logs, f.timed); err != nil {
		return err
	}
	f.logs, f.path = nil, d.Path()
	return nil
}

// notStarted returns the error of a run that recorded nothing, and saves what there is of it.
func (t *trial) notStarted(err error) error {
	var start *harness.StartError
	if !errors.As(err, &start) {
		return errors.Join(err, t.keep(func(d *results.Dir) error {
			return save.Aborted(d, t.why(err))
		}))
	}
	for n, log := range start.Logs {
		start.Logs[n] = t.redactLog(log, start.Timed)
	}
	f := &failedStart{err: err, reason: t.why(err), record: t.record, files: t.opts.Files, logs: start.Logs, timed: start.Timed}
	return errors.Join(f, t.keep(f.save))
}

// UnsavedStart reports whether an error of [Run] is that of a failed start which has no run
// directory yet, because [Options.Dir] was nil.
func UnsavedStart(err error) bool {
	var f *failedStart
	return errors.As(err, &f) && f.path == ""
}

// SaveFailedStart gives a failed start that has no run directory one below root, with the logs of
// all nodes, and returns its path. From then on the text of runErr names the directory, unless
// it was already formatted into another error. The path is "" unless [UnsavedStart] is true.
func SaveFailedStart(runErr error, root string) (path string, err error) {
	var f *failedStart
	if !errors.As(runErr, &f) || f.path != "" {
		return "", nil
	}
	d, err := results.Create(root, "failed-start-"+rundir.FileWord(f.record.Name))
	if err != nil {
		return "", err
	}
	return d.Path(), f.save(d)
}
