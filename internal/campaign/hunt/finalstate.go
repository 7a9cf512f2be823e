package hunt

import (
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
)

// briefSettle bounds the wait for the replicas in a real run whose claims do not depend on it. A store that may lose
// data would otherwise spend most of each run waiting for that data.
const briefSettle = 2 * time.Second

// needsFinalState reports whether a claim may depend on the data that the nodes have at the end of a run.
func needsFinalState(c checkers.Claim) bool {
	d, _ := checkers.Define(c)
	return d.Replicas || (d.Ending && c != checkers.Recovers) || c == checkers.Invariants
}

// misplacedData returns why no power fault can reach the data of a run's nodes, or "" if one may.
func misplacedData(disks []harness.DiskUse) string {
	for _, use := range disks {
		if len(use.Outside) > 0 {
			return fmt.Sprintf("node %d wrote %q outside its data directories: add that directory to the key data, "+
				"or to not-data if its loss would not matter", use.Node, use.Outside[0])
		}
	}

	touched := slices.ContainsFunc(disks, func(use harness.DiskUse) bool { return !use.Untouched })
	if touched || len(disks) == 0 {
		return ""
	}
	return fmt.Sprintf("no node wrote to %s: set the key data to the directory that holds the data", disks[0].Dir)
}
