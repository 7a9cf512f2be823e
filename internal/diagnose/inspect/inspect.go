// Package inspect replays a stored run of programs, and reports the state of its nodes at one instant.
// It implements the command inspect and the flag -assay.inspect.
package inspect

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/redact"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/diagnose/timeline"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// Request says what to inspect.
type Request struct {
	// At is a time on the history's clock. If it is nil, it is the moment of the most serious violation,
	// or the end of a run that has none.
	At *time.Duration
	// Nodes selects nodes by number or role, as for the logs; nil selects all.
	Nodes []string
	// Goroutines requests the stacks instead of the files.
	Goroutines bool
	// Disk, if not empty, is the directory that receives the nodes' files.
	Disk string
}

// SetAt parses the value of a flag for At.
func (r *Request) SetAt(text string) error {
	at, err := timeline.ParseTime(text)
	r.At = new(time.Duration(at))
	return err
}

// Inspection is the state of some nodes at one instant of a replay.
type Inspection struct {
	Request
	nodes   []int // ascending
	at      int64
	why     string // the reason for that instant; "" if the user chose it
	stored  *results.Run
	replay  *history.History
	states  []instrument.NodeState
	secrets redact.Secrets

	// differs is the time from which the replay's history is not the stored one, or history.Never.
	differs int64
	// rebuilt reports that the nodes' programs are not those of the stored run.
	rebuilt bool
}

// Check returns an error if a stored run cannot be inspected.
func Check(run *results.Run) error {
	switch {
	case run.Test.World != experiment.Program:
		return fmt.Errorf("%s ran in the %s world, and only runs with --world %s can be inspected",
			run.Path, textfmt.Printable(run.Test.World), experiment.Program)
	case run.History == nil || run.Verdicts == nil || run.Verdicts.HistoryHash == "":
		return fmt.Errorf("%s was not finished, so a replay cannot be compared with it", run.Path)
	case !run.Verdicts.Judged(run.History):
		return fmt.Errorf("%s: the stored history is truncated, or is not the one that was checked", run.Path)
	}
	return nil
}

// Run replays a stored run that has passed [Check], and exports the files if r asks for that. The replay
// goes on to the end of the run, so that its whole history can be compared.
func Run(ctx context.Context, run *results.Run, spec experiment.Spec, o experiment.Options, r Request) (*Inspection, error) {
	in := &Inspection{Request: r, stored: run, secrets: redact.New(spec.Subject.Secrets)}
	in.at, in.why = instant(run, r.At)
	if err := in.validate(); err != nil {
		return nil, err
	}
	snapshot, start, err := in.takeSnapshot(ctx, spec, o)
	switch {
	case err != nil:
		return nil, err
	case in.at < -start:
		return nil, beforeBoot(in.at, start)
	case snapshot.Nodes == nil:
		return nil, fmt.Errorf("%s s is after the end of the replay, at %s s",
			timeline.Seconds(in.at), timeline.Seconds(int64(snapshot.Ended)-start))
	}
	if in.states = snapshot.Nodes; in.nodes == nil {
		for node, n := range in.states {
			if node < run.Test.Nodes || n.Starts > 0 {
				in.nodes = append(in.nodes, node)
			}
		}
	}
	if last := in.nodes[len(in.nodes)-1]; last >= len(in.states) {
		return nil, fmt.Errorf("the replay has no node %d", last)
	}
	if in.Disk != "" {
		return in, in.export()
	}
	return in, nil
}

func instant(run *results.Run, chosen *time.Duration) (at int64, why string) {
	broken := results.Broken(run)
	switch {
	case chosen != nil:
		return int64(*chosen), ""
	case broken == nil:
		return results.Moment(run, nil), "the end of the run"
	}
	return results.Moment(run, broken[0]), "the violation of " + textfmt.Printable(string(broken[0].Claim))
}

// validate finds the errors that need no replay.
func (in *Inspection) validate() error {
	logs, err := timeline.Open(in.stored)
	if err != nil {
		return err
	}
	defer logs.Close()
	if in.nodes, err = logs.ParseNodes(in.Nodes); err != nil {
		return err
	}
	if start, known := storedStart(in.stored); known && in.at < -start {
		return beforeBoot(in.at, start)
	}
	if in.Disk != "" {
		return checkEmpty(in.Disk)
	}
	return nil
}

func beforeBoot(at, start int64) error {
	return fmt.Errorf("%s s is before the nodes booted, at %s s", timeline.Seconds(at), timeline.Seconds(-start))
}

// storedStart returns the world's time at the history's time 0, which older versions did not store.
func storedStart(run *results.Run) (start int64, known bool) {
	if run.LogInfo == nil || run.LogInfo.Start == nil {
		return 0, false
	}
	return *run.LogInfo.Start, true
}

// takeSnapshot replays the run, and returns the snapshot and the world's time at the history's time 0.
// That time is needed in advance, so a wrong guess costs a second replay.
func (in *Inspection) takeSnapshot(ctx context.Context, spec experiment.Spec, o experiment.Options) (*instrument.Snapshot, int64, error) {
	start, _ := storedStart(in.stored)
	for range 2 {
		snapshot := &instrument.Snapshot{At: time.Duration(start + min(in.at, history.Never-start)),
			WithFiles: in.Disk != "" || !in.Goroutines}
		o.Snapshots = []*instrument.Snapshot{snapshot}
		out, err := experiment.Execute(ctx, spec, o)
		// A run that failed is worth inspecting, if it fails again.
		if err != nil && (out == nil || ctx.Err() != nil || in.stored.Verdicts.Error == "") {
			return nil, 0, err
		}
		if out.Run.Start != start {
			start = out.Run.Start
			continue
		}
		in.replay, in.differs = out.Run.History, history.Never
		if !in.stored.Verdicts.Judged(in.replay) {
			in.differs = firstDifference(in.stored.History, in.replay)
		}
		in.rebuilt = out.Record().Programs.Nodes != in.stored.Test.Programs.Nodes
		return snapshot, start, nil
	}
	return nil, 0, errors.New("two replays started their clients at different times: " +
		"the simulation is not deterministic, please report this")
}

// Matches reports whether the replay's history is the stored one up to the inspected instant.
func (in *Inspection) Matches() bool {
	return in.differs == history.Never || 0 <= in.at && in.at < in.differs
}

// Err returns an error if stacks were requested and those of some node cannot be read.
func (in *Inspection) Err() error {
	for _, node := range in.nodes {
		if err := in.states[node].Err; err != nil && in.Goroutines {
			return fmt.Errorf("reading the goroutines of node %d: %w", node, err)
		}
	}
	return nil
}
