package rundir

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
)

// Verdicts and replica states refer to the history. These references are validated once, on loading, so renderers
// can rely on them.

// A generous bound, needed because pictures draw a line for each.
const (
	mostNodes   = 1024
	mostClients = 1 << 20
)

// numbers rejects a test whose numbers cannot be rendered. Running a test has stricter limits.
func (t *Test) numbers() error {
	return rangecheck.First(
		rangecheck.Range[int]{Field: "nodes", Most: mostNodes}.Check(t.Nodes),
		rangecheck.Range[int]{Field: "clients", Most: mostClients}.Check(t.Clients),
	)
}

// fit refuses a run whose files do not belong together.
func (d *Dir) fit(run *Run) error {
	if run.Verdicts != nil {
		if err := run.Verdicts.fit(run.History); err != nil {
			return rangecheck.InFile(filepath.Join(d.path, VerdictsFile), err)
		}
	}
	if run.Replicas != nil {
		if err := run.Replicas.fit(run.History); err != nil {
			return rangecheck.InFile(filepath.Join(d.path, ReplicasFile), err)
		}
	}
	return nil
}

// fit rejects verdicts that refer to operations or keys outside the history, unless the history is truncated.
func (v *Verdicts) fit(h *history.History) error {
	ops, keys, short := 0, 0, true
	if h != nil {
		ops, keys, short = len(h.Ops), len(h.Keys), h.Cut != nil
	}
	beyond := func(op int) bool { return op < 0 || op >= ops }
	for i := range v.Results {
		r := &v.Results[i]
		if r.Key >= -1 && int(r.Key) < keys && !slices.ContainsFunc(r.Ops, beyond) && !slices.ContainsFunc(r.Minimal, beyond) {
			continue
		}
		if !short {
			return fmt.Errorf("the result of %s is about operations or keys that the history does not have", r.Claim)
		}
		r.Key, r.Ops, r.Minimal = -1, nil, nil
	}
	return nil
}

// isOf returns an error if a complete history does not have the hash of. An empty hash matches every history.
func isOf(of string, h *history.History) error {
	if of == "" || h == nil || h.Cut != nil {
		return nil
	}
	if !hasHash(h, of) {
		return errors.New("it belongs to a different history")
	}
	return nil
}

// fit refuses replicas that hold other keys than the history has, or that are of another one.
func (r *Replicas) fit(h *history.History) error {
	if err := isOf(r.Of, h); err != nil {
		return err
	}
	for _, states := range [][][]harness.Replica{r.States, r.ReadBack} {
		if len(states) > mostNodes {
			return fmt.Errorf("it has %d nodes, and the limit is %d", len(states), mostNodes)
		}
		for node, row := range states {
			if row != nil && h != nil && h.Cut == nil && len(row) != len(h.Keys) {
				return fmt.Errorf("node %d has %d keys, but the history has %d", node, len(row), len(h.Keys))
			}
		}
	}
	return nil
}
