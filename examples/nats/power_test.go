package main

import (
	"slices"
	"testing"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/harness/program"
)

// simulated is the subject without its containers.
func simulated() *assay.Subject {
	s := *subject
	s.Settings = slices.Clone(s.Settings)
	for i := range s.Settings {
		s.Settings[i].System = struct{ program.System }{s.Settings[i].System.(System)}
	}
	return &s
}

// What a node has acknowledged and not synced is gone with its power.
func TestDefaultSyncLosesWrites(t *testing.T) {
	assay.Test(t, simulated(), "register", assay.In("default"), assay.Nodes(1), assay.Nemesis("power"), assay.Breaks("no-lost-write"))
}

func TestSyncAlwaysLosesNothing(t *testing.T) {
	assay.Test(t, simulated(), "register", assay.In("sync-always"), assay.Nodes(1), assay.Nemesis("power"))
}
