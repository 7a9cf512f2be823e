package main

import (
	"testing"

	"github.com/assay-chaos/assay"
)

// What a node has acknowledged and not synced is gone with its power.
func TestDefaultSyncLosesWrites(t *testing.T) {
	assay.Test(t, subject, "register", assay.In("default"), assay.Nodes(1), assay.Nemesis("power"), assay.Breaks("no-lost-write"))
}

func TestSyncAlwaysLosesNothing(t *testing.T) {
	assay.Test(t, subject, "register", assay.In("sync-always"), assay.Nodes(1), assay.Nemesis("power"))
}
