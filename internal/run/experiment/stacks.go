package experiment

import (
	"time"

	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/domain/stacks"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results/rundir"
)

// stallsOf returns the stalls of an outcome for which the world can supply stacks.
func (r *Run) stallsOf(out *trial.Outcome) []rundir.Stall {
	if out == nil || !r.world.Compiled {
		return nil
	}
	return out.Stalls()
}

// planStacks adds a snapshot for each stall of o.Known. It returns a function that gives their stacks
// after the run, or nil if there is no stall.
func (r *Run) planStacks(o *Options) func() *rundir.Stacks {
	stalls := r.stallsOf(o.Known)
	if stalls == nil {
		return nil
	}
	var snapshots []*instrument.Snapshot
	for _, s := range stalls {
		snapshots = append(snapshots, &instrument.Snapshot{At: time.Duration(o.Known.Run.Start + s.At)})
	}
	o.Snapshots = append(snapshots[:len(snapshots):len(snapshots)], o.Snapshots...)
	return func() *rundir.Stacks {
		for i, s := range snapshots {
			for node, n := range s.Nodes {
				if n.Starts == 0 { // an unused spare
					continue
				}
				out := rundir.NodeStacks{Node: node, State: n.State(), Groups: stacks.Grouped(n.Goroutines)}
				if n.Err != nil {
					out.Error = n.Err.Error()
				}
				stalls[i].Nodes = append(stalls[i].Nodes, out)
			}
		}
		return &rundir.Stacks{Stalls: stalls}
	}
}
