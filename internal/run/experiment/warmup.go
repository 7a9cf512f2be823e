package experiment

import (
	"context"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// warmUp delays a script until some node has acknowledged a write. Nodes that are ready may still be electing a
// leader, and a script expects its first operation to succeed.
type warmUp struct {
	run      *Run
	script   harness.Script
	attempts int
	begun    bool
}

const warmUpInterval = 50 * time.Millisecond

// Next implements [harness.Script].
func (w *warmUp) Next(ctx context.Context, previous harness.StepResult) (harness.Step, error) {
	served := w.attempts > 0 && previous.OpErr == nil
	switch limit := w.run.spec.RecoverWithin; {
	case w.begun:
		return w.script.Next(ctx, previous)
	case previous.Err != nil:
		return harness.Step{}, previous.Err
	case served || !hasRegisters(&w.run.workload) || w.run.lacksClients():
		w.begun = true
		return harness.Step{Kind: harness.StepBegin}, nil
	case previous.At > limit:
		return harness.Step{}, fmt.Errorf("before the script, no node acknowledged a write within %s "+
			"(--recover-within): %w", textfmt.Span(limit), previous.OpErr)
	}
	nodes := w.servingNodes()
	node := nodes[w.attempts%len(nodes)]
	w.attempts++
	return harness.Step{
		Kind: harness.StepOperation, At: previous.At + warmUpInterval,
		Node: node, Key: harness.ProbeKey, F: history.Write, Arg: history.Value(w.attempts),
	}, nil
}

func (w *warmUp) servingNodes() []int {
	nodes := make([]int, w.run.spec.Nodes)
	for n := range nodes {
		nodes[n] = n
	}
	roles, _ := harness.RolesOf(w.run.deployed.System, len(nodes)) // the run was validated
	return harness.Serving(roles, nodes)
}
