package main

import (
	"testing"

	"github.com/assay-chaos/assay"
)

// A single etcd 3.5.4 loses acknowledged writes in a power loss. Version 3.5.5 keeps them, but a torn write can
// prevent it from starting again (https://github.com/etcd-io/etcd/pull/15068).
func TestPowerLoss(t *testing.T) {
	for _, options := range [][]assay.Option{
		{assay.In("v3.5.4"), assay.Nemesis("power"), assay.Breaks("linearizable")},
		{assay.In("v3.5.5"), assay.Nemesis("power:one")}, // this variant excludes the aimed torn writes
		{assay.In("v3.5.5"), assay.Nemesis("power"), assay.Breaks("no-crash")},
	} {
		assay.Test(t, alone, "register", append(options, assay.Nodes(1))...)
	}
}
