package main

import (
	"testing"

	"github.com/assay-chaos/assay"
)

// While nothing fails there is one primary, and all is well.
func TestHoldsWithoutFaults(t *testing.T) {
	assay.Test(t, subject, "register", assay.Nemesis("none"))
}

// A partition makes two primaries. The test is there to show that it is found.
func TestPartitionMakesTwoPrimaries(t *testing.T) {
	assay.Test(t, subject, "register", assay.Nemesis("partition"), assay.Breaks("linearizable"))
}

// A hunt finds a flaw without being told which fault it takes.
func TestHuntFindsAFlaw(t *testing.T) {
	assay.Hunt(t, subject, "register", assay.Breaks("linearizable"))
}

// A write is acknowledged before the backups have it. A hunt finds what that is good for.
func TestHuntLosesAWrite(t *testing.T) {
	assay.Hunt(t, subject, "register", assay.Nemesis("kill"), assay.Breaks("linearizable"))
}
