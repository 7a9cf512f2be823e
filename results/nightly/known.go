package nightly

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/internal/util/rangecheck"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/results/subject"
)

// knownFile has what broke in earlier nights. It is meant to be kept between
// nights, and may be committed.
const knownFile = "failing.json"

// Known is a run that broke a promise once. It is run again every night, also
// after it was mended.
type Known struct {
	Test    results.Test     `json:"test"`
	Claims  []checkers.Claim `json:"claims"` // that were broken
	First   string           `json:"first"`  // the night in which it was found
	Last    string           `json:"last"`   // the last one in which it was broken
	Command string           `json:"command"`
}

type knownJSON struct {
	Schema int      `json:"schema"`
	Runs   []*Known `json:"runs"`
}

func readKnown(dir string) ([]*Known, error) {
	path := filepath.Join(dir, knownFile)
	text, err := results.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("nightly: what broke in earlier nights cannot be read: %w", err)
	}
	var in knownJSON
	switch err := formats.KnownFailures.DecodeJSON(path, text, &in); {
	case errors.Is(err, formats.ErrLater):
		return nil, fmt.Errorf("nightly: %w", err)
	case err != nil:
		return nil, fmt.Errorf("nightly: the known failures cannot be read: %w (repair the file, or move it away to start again)", err)
	case slices.Contains(in.Runs, nil):
		return nil, fmt.Errorf("nightly: %s is damaged: one of its runs is null (repair the file, or move it away to start again)", path)
	}
	return in.Runs, nil
}

func writeKnown(dir string, known []*Known) error {
	if len(known) == 0 {
		return nil
	}
	return results.WriteJSON(filepath.Join(dir, knownFile), knownJSON{Schema: formats.KnownFailures.Current, Runs: known})
}

// replay runs again what broke earlier, until the time is over.
func (n *night) replay(ctx context.Context, known []*Known, until time.Time) {
	began := n.cfg.now()
	stage := n.summary.stage("known")
	for i, k := range known {
		if ctx.Err() != nil {
			return
		}
		if n.cfg.now().After(until) {
			n.summary.note("%d of %d runs that broke in earlier nights were not run again: there was no time", len(known)-i, len(known))
			break
		}
		if k.Test.Subject != n.cfg.Subject.Name && slices.ContainsFunc(n.cfg.Others, func(s *subject.Subject) bool { return s.Name == k.Test.Subject }) {
			continue
		}
		n.tell("earlier failures: %d of %d", i+1, len(known))
		s, err := experiment.FromFailure(k.Test, n.cfg.Subject)
		if err != nil {
			n.summary.note("a run that broke on %s cannot be run again: %v", k.First, rangecheck.InFile(knownFile, err))
			continue
		}
		if !n.has(s.World) {
			n.summary.note("a run that broke on %s was not run again: it needs the world %s", k.First, s.World)
			continue
		}
		if !experiment.Simulated(s.World) {
			n.containOne(ctx, stage, &s)
			continue
		}
		s.Budget = checkers.Budget{Time: -1, Memory: 4 << 30}
		out, err := experiment.Execute(ctx, s, experiment.Options{})
		if out != nil && ctx.Err() == nil {
			if change := formats.HistoryChange(k.Test.HistoryHash, out.Hash); change != "" {
				n.summary.Notes = append(n.summary.Notes, fmt.Sprintf("known failure %s of %s: %s", s.Name(), k.First, change))
			}
		}
		worse, e := stage.add(&s, out, err)
		if e == nil && worse {
			e = n.keep(ctx, stage, &s)
		}
		if e != nil {
			n.summary.note("%v", e)
		}
	}
	stage.Took += n.cfg.now().Sub(began)
}

// mostAlike is how many runs are kept of one flaw: every night begins with them, and a flaw
// that is not mended would otherwise fill it.
const mostAlike = 3

// learn adds the night's failures to what is known.
func (n *night) learn(known []*Known) []*Known {
	for _, f := range n.summary.Failures {
		if len(f.Claims) == 0 {
			continue // it failed by itself, which is no promise of the store's
		}
		at := slices.IndexFunc(known, func(k *Known) bool { return k.Command == f.Command })
		if at < 0 {
			alike := 0
			for _, k := range known {
				if k.Test.Setting == f.Test.Setting && k.Test.Plan.Nemesis == f.Test.Plan.Nemesis && slices.Equal(k.Claims, f.Claims) {
					alike++
				}
			}
			if alike >= mostAlike {
				continue
			}
			at = len(known)
			known = append(known, &Known{Test: f.Test, First: n.cfg.Date, Command: f.Command})
		}
		known[at].Last, known[at].Claims, known[at].Test.HistoryHash = n.cfg.Date, f.Claims, f.Test.HistoryHash
	}
	return known
}
