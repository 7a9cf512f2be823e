package explain

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/domain/stacks"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// witness is what the failing run itself shows about the code that served its counterexample.
type witness struct {
	operations []rundir.Served
	// ran has, by block, whether the block ran during one of the operations. Both are nil without them.
	blocks []instrument.Block
	ran    []bool
	// earlier has the functions that ran during an operation before the last.
	earlier map[string]bool
	// wrote has the line of each function on the stack of an unsynced write.
	wrote map[string]int
}

// strength grades the evidence for a block.
type strength int

const (
	unseen  strength = iota
	serving          // it ran during an operation
	onStack          // it did, and its function made an unsynced write
	atWrite          // it has the call that led to that write
)

// strength returns the evidence for the block with an index.
func (w *witness) strength(i int, b *instrument.Block) strength {
	line, wrote := w.wrote[b.Function]
	switch {
	case wrote && b.Line <= line && line <= b.EndLine:
		return atWrite
	case w.ran == nil || !w.ran[i]:
		return unseen
	case wrote:
		return onStack
	}
	return serving
}

func (s strength) evidence() rundir.Evidence {
	return [...]rundir.Evidence{serving: rundir.RanServing, onStack: rundir.WroteUnsynced, atWrite: rundir.WroteUnsynced}[s]
}

// lostWrite reports whether the witness is of an operation with an unsynced write.
func (w *witness) lostWrite() bool { return len(w.operations) > 0 && w.operations[0].Unsynced }

// maxServed bounds the operations of a witness, each of which costs a replay.
const maxServed = 3

// witness replays the run for the code that served the counterexample. It omits an operation whose
// replay fails, so the result lists exactly the evidence that was used.
func (x *explainer) witness(ctx context.Context, since time.Duration) *witness {
	w := &witness{}
	if x.run.Trace == nil {
		return w
	}
	var ops []int
	for _, s := range results.Steps(x.run, x.broken) {
		ops = append(ops, s.Op)
	}
	operations, wrote := selectServed(x.run.Trace, ops, since)
	for _, op := range operations {
		s, cover := x.spec, &instrument.Cover{Since: op.Since, Until: op.Until + 1}
		s.Cutoff.Load = min(cover.Until, x.end())
		out, _ := experiment.Execute(ctx, s, experiment.Options{Clients: x.Execution.Clients, Cover: cover})
		if out == nil || ctx.Err() != nil || slices.Max(op.Nodes) >= len(cover.Nodes) {
			continue
		}
		w.add(op, cover)
		w.wrote = wrote
	}
	return w
}

// add records the coverage of the next operation.
func (w *witness) add(op rundir.Served, cover *instrument.Cover) {
	if w.ran == nil {
		w.blocks, w.ran, w.earlier = cover.Blocks, make([]bool, len(cover.Blocks)), map[string]bool{}
	}
	for b, ran := range w.ran {
		if ran {
			w.earlier[w.blocks[b].Function] = true
		}
		w.ran[b] = ran || slices.ContainsFunc(op.Nodes, func(node int) bool { return cover.Nodes[node][b] > 0 })
	}
	w.operations = append(w.operations, op)
}

// selectServed chooses the operations whose code is most likely to have caused the violation.
//
// If a node lost power after an operation was answered with an unsynced write on it, the last such
// operation is the only one: later operations merely observe the loss. The functions that made its
// unsynced writes are returned too. Otherwise the last operations that were answered after a time
// are chosen, or the very last one if none was.
func selectServed(t *results.Trace, ops []int, since time.Duration) (chosen []rundir.Served, wrote map[string]int) {
	var all []rundir.Served
	for _, op := range ops {
		if s, ok := served(t, op); ok {
			all = append(all, s)
		}
	}
	slices.SortStableFunc(all, func(a, b rundir.Served) int { return cmp.Compare(a.Until, b.Until) })
	for _, s := range slices.Backward(all) {
		if writes := unsynced(t, s); len(writes) > 0 {
			s.Unsynced = true
			return []rundir.Served{s}, callers(t, writes)
		}
	}
	for len(all) > maxServed || len(all) > 1 && all[0].Until < since {
		all = all[1:]
	}
	return all, nil
}

// served returns when and where an operation was served. It reports false unless the trace has both its
// request and a reply.
func served(t *results.Trace, op int) (s rundir.Served, ok bool) {
	s.Op = op
	for _, e := range t.Events {
		if !slices.Contains(e.Ops, op) || e.Node < 0 {
			continue
		}
		switch at := time.Duration(e.At); e.Kind {
		case sim.EventRequest.String():
			if s.Nodes == nil {
				s.Since = at
			}
			s.Nodes = append(s.Nodes, e.Node)
		case sim.EventDeliver.String():
			if s.Nodes != nil {
				s.Nodes = append(s.Nodes, e.Node)
			}
		case sim.EventReply.String():
			s.Until, ok = at, s.Nodes != nil
		}
	}
	slices.Sort(s.Nodes)
	s.Nodes = slices.Compact(s.Nodes)
	return s, ok
}

// unsynced returns the file writes for an operation that were not synced before its reply, on nodes that
// later lost power.
func unsynced(t *results.Trace, s rundir.Served) (writes []results.TraceEvent) {
	for i, w := range t.Events {
		if w.Kind != sim.EventWrite.String() || !slices.Contains(w.Ops, s.Op) {
			continue
		}
		for _, e := range t.Events[i+1:] {
			if e.Node != w.Node {
				continue
			}
			if e.Kind == sim.EventSynced.String() && e.File == w.File && e.At <= int64(s.Until) {
				break
			}
			if e.Kind == sim.EventPower.String() {
				writes = append(writes, w)
				break
			}
		}
	}
	return writes
}

// callers returns the innermost line of each function on the stacks of some events.
func callers(t *results.Trace, events []results.TraceEvent) map[string]int {
	lines := map[string]int{}
	for _, e := range events {
		if e.Stack < 1 || e.Stack > len(t.Stacks) {
			continue
		}
		for _, f := range t.Stacks[e.Stack-1] {
			if _, known := lines[f.Function]; !known && f.Origin != stacks.Standard {
				lines[f.Function] = f.Line
			}
		}
	}
	return lines
}
