package hunt

import (
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
)

// A shape restricts a scenario to subjects of some size. The zero value allows all.
type shape string

const (
	singleNode shape = "single-node"
	multiNode  shape = "cluster"
)

func (s shape) validate() error {
	if s != "" && s != singleNode && s != multiNode {
		return fmt.Errorf("shape is %q: use %s or %s", s, singleNode, multiNode)
	}
	return nil
}

// check returns an error if a subject with so many nodes has another shape.
func (s shape) check(nodes int) error {
	switch {
	case s == singleNode && nodes > 1:
		return errors.New("it is for a single node")
	case s == multiNode && nodes == 1:
		return errors.New("it needs several nodes")
	}
	return nil
}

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
	untouched := 0
	for _, use := range disks {
		if len(use.Outside) > 0 {
			return fmt.Sprintf("node %d wrote %q outside its data directories: add that directory to the key data, "+
				"or to not-data if its loss would not matter", use.Node, use.Outside[0])
		}
		if use.Untouched {
			untouched++
		}
	}
	if untouched == 0 || untouched < len(disks) {
		return ""
	}
	return fmt.Sprintf("no node wrote to %s: set the key data to the directory that holds the data", disks[0].Dir)
}
