package main

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// sameEntry is Raft's State Machine Safety: no two nodes apply different entries at one index. Each
// fact has a digest of all commands up to its index, so later writes cannot hide a divergence.
var sameEntry = harness.Invariant{Name: "same-entry", Read: facts("/entries", "entry "), Every: time.Second}

// oneLeader is Raft's Election Safety: only one node sends heartbeats or appends commands in a term.
var oneLeader = harness.Invariant{
	Name: "one-leader", Read: facts("/leaders", "the leader of term "), Every: 2 * time.Second,
	Check: func(earlier, later harness.Fact) error {
		if earlier.Value != later.Value || strings.Contains(later.Value, " and ") {
			return errors.New("several nodes acted as the leader of one term")
		}
		return nil
	},
}

// facts returns a function that reads a JSON object from a node, and prefixes its keys.
func facts(path, prefix string) func(context.Context, harness.World, int) (harness.Facts, error) {
	return func(ctx context.Context, w harness.World, node int) (harness.Facts, error) {
		object, err := get[map[string]string](ctx, w, node, path)
		all := make(harness.Facts, len(object))
		for key, value := range object {
			all[prefix+key] = value
		}
		return all, err
	}
}
