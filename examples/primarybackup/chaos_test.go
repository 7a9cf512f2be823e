package main

import (
	"testing"

	"github.com/assay-chaos/assay"
)

// The store promises too much: this test is there to show that it is found.
func TestFailoverIsNotLinearizable(t *testing.T) {
	if testing.Short() {
		t.Skip("the store is built for the simulator, which takes a minute at first")
	}
	assay.Test(t, subject, "register", assay.Nemesis("partition,kill"), assay.Breaks("linearizable"), assay.Worlds("program", "docker"))
}
