package matrix

import (
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// These mixes destroy the data of a node that may have the only copy, and so show what W buys.
var (
	replaceMix = MixOf("partition,replace")
	// rollbackMix is for a store with fixed members; see [timedRollback].
	rollbackMix = Mix{"partition+rollback", "disk:rollback:one,partition:same"}
)

// timedRollback returns the faults of rollbackMix for a fault phase. A node is cut off, and before the partition
// heals, its disk reverts to a state from before the partition. The two periods must overlap, or the partition
// would wait for the node's restart.
func timedRollback(phase time.Duration) string {
	step := min(phase/8, time.Second).Truncate(time.Millisecond)
	return fmt.Sprintf("disk:rollback:one:%v@0s-%v,partition:same@%v-%v", 4*step, 2*step, step, 7*step)
}

// addDiskLoss adds the first of those mixes that suits any row.
func (c *Config) addDiskLoss(rows []row) {
	for _, m := range []Mix{replaceMix, rollbackMix} {
		if slices.Contains(c.Mixes, m) {
			return
		}
		if slices.ContainsFunc(rows, func(r row) bool { return c.suitsDiskLoss(r, m) }) {
			c.Mixes, c.diskLoss = append(slices.Clip(c.Mixes), m), &m
			return
		}
	}
}

// suitsDiskLoss reports whether a row has quorums and no faults of its own, and can run under the mix.
func (c *Config) suitsDiskLoss(r row, m Mix) bool {
	if r.sizes.N == 0 || r.spec.Nodes < 2 || r.spec.SettingDefaults().Nemesis != "" {
		return false
	}
	s := c.spec(r, m, 0)
	run, err := s.Resolve()
	if err != nil {
		return false
	}
	unavailable := func(f nemesis.Spec) bool { return experiment.CheckDefault(r.spec, f) != nil }
	destroys := func(f nemesis.Spec) bool { return f.Kind != "partition" }
	return slices.ContainsFunc(run.Faults(), destroys) && !slices.ContainsFunc(run.Faults(), unavailable)
}

// addedDiskLoss reports whether a mix comes from [Config.addDiskLoss].
func (c *Config) addedDiskLoss(m Mix) bool { return c.diskLoss != nil && m == *c.diskLoss }

// explores reports whether a mix was added, and the promises of none of the rows cover it.
func (c *Config) explores(m Mix, rows ...row) bool {
	return c.addedDiskLoss(m) && !slices.ContainsFunc(rows, func(r row) bool {
		deployed, _ := r.spec.Deployed() // the row was validated
		return deployed.CoversDiskLoss
	})
}
