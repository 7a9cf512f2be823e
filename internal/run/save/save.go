// Package save writes run directories: those of executed runs, of failed starts and of checked history
// files. It decides which files a run has, and in which order they appear. Package rundir has their formats.
package save

import (
	"errors"
	"io"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// Begin saves the test and the subject's files, and opens the history. The caller closes it.
func Begin(d *rundir.Dir, test rundir.Test, files map[string][]byte) (io.WriteCloser, error) {
	if err := d.WriteTest(test); err != nil {
		return nil, err
	}
	if err := d.WriteSubject(files); err != nil {
		return nil, err
	}
	return d.CreateHistory()
}

// Recorded is [Begin] for a history that is already complete.
func Recorded(d *rundir.Dir, test rundir.Test, files map[string][]byte, h *history.History) error {
	w, err := Begin(d, test, files)
	if err != nil {
		return err
	}
	return errors.Join(history.Encode(w, h), w.Close())
}

// Finish saves a checked run, whose history and logs are in the directory already. The options are those
// of its linearizability check.
func Finish(d *rundir.Dir, run *rundir.Run, opts checkers.Options) error {
	if broken := results.Broken(run); broken != nil {
		run.Verdicts.Descriptions = map[checkers.Claim]rundir.Description{}
		for _, r := range broken {
			run.Verdicts.Descriptions[r.Claim] = results.Describe(run, r.Claim)
		}
	}
	return inOrder(
		part(d.WriteTest, &run.Test),
		part(d.WriteVerdicts, run.Verdicts),
		part(d.WriteReplicas, run.Replicas),
		func() error { return account(d, run) },
		part(d.WriteStatements, run.Statements),
		func() error { return keyPage(d, run, opts) },
		func() error { return Page(d, run) },
	)
}

// Page saves what a replay can add to a finished run, and renders its page and its report.
func Page(d *rundir.Dir, run *rundir.Run) error {
	return inOrder(part(d.WriteTrace, run.Trace), func() error { return results.WritePage(d, run) })
}

// FailedStart saves a run that has no history, with the logs of its nodes. They have timestamps if timed is set.
func FailedStart(d *rundir.Dir, run *rundir.Run, files map[string][]byte, logs [][]byte, timed bool) error {
	for node, log := range logs {
		if err := d.WriteLog(node, log); err != nil {
			return err
		}
	}
	return errors.Join(
		d.WriteSubject(files), d.WriteLogInfo(rundir.LogInfo{Timed: timed}), Finish(d, run, checkers.Options{}))
}

// Aborted records why a run that has begun has neither operations nor logs.
func Aborted(d *rundir.Dir, reason string) error {
	return d.WriteVerdicts(rundir.Verdicts{Error: reason})
}

func account(d *rundir.Dir, run *rundir.Run) error {
	if run.Account == nil {
		return nil
	}
	return d.WriteAccount(run.Account)
}

// keyPage saves Porcupine's picture of the key at which linearizability broke, if there is one.
func keyPage(d *rundir.Dir, run *rundir.Run, opts checkers.Options) error {
	r := checkers.ResultOf(run.Verdicts.Results, checkers.Linearizable)
	if r.Verdict != checkers.Broken || r.Key < 0 || checkers.SeveralValues(run.History) {
		return nil
	}
	_, err := d.WriteKeyPage(r.Key, func(w io.Writer) error {
		return checkers.Visualize(w, run.History, r.Key, r.Ops, checkers.VisualizeOptions{Options: opts})
	})
	return err
}

// part returns a step that writes v unless it is nil.
func part[T any](write func(T) error, v *T) func() error {
	return func() error {
		if v == nil {
			return nil
		}
		return write(*v)
	}
}

// inOrder runs steps until one fails.
func inOrder(steps ...func() error) error {
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}
