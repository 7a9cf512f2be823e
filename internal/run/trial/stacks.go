package trial

import (
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// Stalls returns the instants at which the broken liveness claims show, without their stacks.
func (o *Outcome) Stalls() []rundir.Stall { return results.Stalls(&o.report) }

// redactStacks removes the secrets from the names of functions and files.
func (t *trial) redactStacks(all *rundir.Stacks) *rundir.Stacks {
	for _, stall := range all.Stalls {
		for i := range stall.Nodes {
			n := &stall.Nodes[i]
			n.Error = t.secrets.Text(n.Error)
			for j := range n.Groups {
				n.Groups[j].Redact(t.secrets.Text)
			}
		}
	}
	return all
}
