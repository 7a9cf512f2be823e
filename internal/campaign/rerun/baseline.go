package rerun

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// Source says where the baseline comes from.
type Source string

// The sources of a baseline.
const (
	SameSource   Source = "same-source"   // the present source, without the flags' changes
	EarlierBuild Source = "earlier-build" // the stored run's programs, from the cache
	EarlierRerun Source = "earlier-rerun" // only the count in the run directory
)

// planSimulatedBaseline adds a change of the source to the report, and chooses the baseline. out is
// the stored seed with the changes.
//
// The unchanged test is run only if it repeats the stored history. That excludes a build that this
// version of assay cannot run, and a change that the programs' hashes do not show.
func (s *series) planSimulatedBaseline(ctx context.Context, out *trial.Outcome, stored *Count) {
	r, was, is := s.report, s.Stored.Test.Programs, out.Record().Programs
	byFlags := len(r.Changes) > 0
	original, source := s.Original, SameSource
	if is != was {
		original.Programs, original.CachedPrograms, source = was, true, EarlierBuild
		if is.Nodes != was.Nodes {
			r.Changes = append(r.Changes, "the nodes' program")
		}
		if is.Clients != was.Clients {
			r.Changes = append(r.Changes, "the clients' program")
		}
	}
	var err error
	if len(r.Changes) > 0 {
		out, err = experiment.Execute(ctx, original, s.Run)
	}
	switch same := s.sameHistory(out); {
	case same && len(r.Changes) == 0:
	case same:
		unchanged := s.widened(original)
		s.unchanged, r.Unchanged, r.Baseline = &unchanged, stored.clone(), source
	default:
		r.NoBaseline = "this build of the test does not repeat the stored run"
		if source == EarlierBuild && err != nil {
			reason, _, _ := strings.Cut(err.Error(), "\n")
			r.NoBaseline = "the stored run's programs cannot be run: " + reason
		} else if !byFlags || is == was {
			r.Changes = append(r.Changes, "the source of the test")
		}
		s.useStored(stored)
	}
}

// planRealBaseline chooses the baseline in real time, where a change of the system cannot be detected.
func (s *series) planRealBaseline(stored *Count) {
	if r := s.report; len(r.Changes) > 0 {
		s.unchanged, r.Unchanged, r.Baseline = &s.Original, &Count{}, SameSource
		return
	}
	s.report.NoBaseline = fmt.Sprintf("the system of a run %s is not kept", s.world.Where)
	s.useStored(stored)
}

func (s *series) useStored(stored *Count) {
	if stored != nil {
		s.report.Unchanged, s.report.Baseline, s.report.NoBaseline = stored.clone(), EarlierRerun, ""
	}
}

// baselineFile is the content of [rundir.RerunFile].
type baselineFile struct {
	Schema int `json:"schema"`
	// Of is the hash of the history that the counts belong to.
	Of        string     `json:"history_hash"`
	Baselines []baseline `json:"baselines"`
}

type baseline struct {
	failure.Kind
	Count Count `json:"count"`
}

func baselinePath(run *results.Run) string { return filepath.Join(run.Path, rundir.RerunFile) }

// readBaselines returns the baselines that earlier reruns of this run have stored.
func readBaselines(run *results.Run) ([]baseline, error) {
	text, err := results.ReadFile(baselinePath(run))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var file baselineFile
	if err == nil {
		file, err = parseBaselines(baselinePath(run), text)
	}
	if err != nil {
		return nil, fmt.Errorf("%w (remove the file to measure the rate again)", err)
	}
	if file.Of != run.Verdicts.HistoryHash {
		return nil, nil
	}
	return file.Baselines, nil
}

func parseBaselines(path string, text []byte) (file baselineFile, err error) {
	if err := formats.Rerun.DecodeJSON(path, text, &file); err != nil {
		return file, err
	}
	for i := range file.Baselines {
		c := &file.Baselines[i].Count
		if !c.consistent() {
			return file, fmt.Errorf("%s is damaged: its counts do not add up", path)
		}
		c.setRate()
	}
	return file, nil
}

// readBaseline returns the stored baseline of a failure, or nil.
func readBaseline(run *results.Run, kind failure.Kind) (*Count, error) {
	all, err := readBaselines(run)
	if i := slices.IndexFunc(all, func(b baseline) bool { return b.Covers(kind) }); i >= 0 {
		return &all[i].Count, nil
	}
	return nil, err
}

// storeBaseline saves the count without changes, if it improves on the stored one. A run directory
// that cannot be written is no reason to fail.
func (s *series) storeBaseline(stored *Count) {
	r := s.report
	count := r.Unchanged
	if len(r.Changes) == 0 {
		count = &r.Changed
	}
	switch {
	case count == nil || count.Runs == 0 || stored != nil && count.Runs <= stored.Runs:
		return
	case !s.world.Simulated && (stored != nil || count.Recurred == 0): // the system may have been fixed
		return
	}
	all, err := readBaselines(s.Stored)
	if err == nil {
		all = append(slices.DeleteFunc(all, func(b baseline) bool { return b.Covers(s.Failure) }),
			baseline{s.Failure, *count})
		err = results.WriteJSON(baselinePath(s.Stored),
			baselineFile{formats.Rerun.Current, s.Stored.Verdicts.HistoryHash, all})
	}
	if r.BaselineStored = err == nil; err != nil && s.Run.Logf != nil {
		s.Run.Logf("the rate without changes was not stored: %v", err)
	}
}
