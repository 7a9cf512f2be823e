package matrix

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// priceRun measures the latency and availability of one row in one situation.
type priceRun struct {
	situation
	spec experiment.Spec

	done bool // false: not begun, or interrupted
	idle bool // the partition stopped no message, so it measured nothing
	err  error
	// rest and cutOff are the nodes that the fault spares, and the others.
	rest, cutOff results.Side
	// read and write are latencies in nanoseconds, and served is a share.
	read, write, served estimate
	lag                 results.Lag
}

// priceRuns returns the measurements to make for a setting. It omits faults that do not apply.
func (c *Config) priceRuns(r *row) (runs []priceRun) {
	if !c.Prices {
		return nil
	}
	s := c.priceSpec(r)
	for _, x := range situationsOf(&s, r.sizes.N > 0 && !experiment.WorldNamed(s.World).StateMachines) {
		p := priceRun{situation: x, spec: s}
		if fault := x.fault(s.Nodes); fault != nil {
			p.spec.Schedule = []harness.Episode{{For: s.During, Fault: fault}}
		} else if experiment.WorldNamed(s.World).StateMachines {
			p.spec.During *= latencyFactor
		}
		if listed := p.listed(); !listed.Unfit() {
			runs = append(runs, p)
		}
	}

	if lag, ok := c.lagRun(r, &s); ok {
		runs = append(runs, lag)
	}
	return runs
}

// run executes the measurement, and returns what experiment.Execute did.
func (p *priceRun) run(ctx context.Context, dir *results.Dir) (*trial.Outcome, error) {
	out, runErr := experiment.Execute(ctx, p.spec, experiment.Options{Dir: dir, Agreement: p.kind == lagging})
	err := runErr
	if err == nil {
		p.idle = slices.ContainsFunc(out.Run.Account.Planned, func(f harness.PlannedFault) bool { return f.Idle })
		if p.kind == lagging {
			p.measureLag(out)
		} else {
			err = p.measure(out.Run.History)
		}
	}
	p.done = ctx.Err() == nil
	p.err = nil // The run may be a repetition.
	if err != nil {
		p.err = fmt.Errorf("%s: %w", p.name, err)
	}
	return out, runErr
}

// listed returns the spec with its fault in the fault list, on which promises depend.
func (p *priceRun) listed() experiment.Spec {
	s := p.spec
	if len(s.Schedule) > 0 {
		s.Nemesis = s.Schedule[0].Fault.Kind()
	}
	if p.ofClients {
		s.Nemesis += ":clients"
	}
	return s
}

func (p *priceRun) measure(h *history.History) error {
	from, to := int64(p.spec.Before), int64(p.spec.Duration())
	if p.kind != healthy {
		if len(h.Faults) != 1 || !h.Faults[0].Effect.OK {
			return errors.New("the fault was not verified")
		}
		// An operation that starts just before the fault ends may be served afterwards.
		from, to = h.Faults[0].Effect.At, h.Faults[0].Start+int64(p.spec.During-p.spec.OpTimeout)
		from += (to - from) / 10 // no read is stale until its key has been written
	}
	inWindow := func(o *history.Op) bool { return o.Call >= from && o.Call < to }
	var ops []*history.Op
	for i := range h.Ops {
		if inWindow(&h.Ops[i]) {
			ops = append(ops, &h.Ops[i])
		}
	}
	if ops == nil {
		return errors.New("no operation was invoked")
	}
	cutOff := func(o *history.Op) bool { return !p.ofClients && p.isLost(int(o.Node)) }
	p.rest = p.side(h, p.spec.Nodes-len(p.lost), func(o *history.Op) bool {
		return inWindow(o) && !cutOff(o)
	})
	switch p.kind {
	case healthy:
		p.read, p.write = estimateOf(ops, readLatency), estimateOf(ops, writeLatency)
	case split:
		p.cutOff = p.side(h, len(p.lost), func(o *history.Op) bool { return inWindow(o) && cutOff(o) })
		p.served = estimateOf(ops, availability)
	}
	return nil
}

// side measures the selected operations.
func (p *priceRun) side(h *history.History, nodes int, selected func(*history.Op) bool) results.Side {
	s := results.Side{Nodes: nodes}
	s.Reads = checkers.AvailabilityOf(h, func(o *history.Op) bool { return selected(o) && o.F.ReadOnly() })
	s.Writes = checkers.AvailabilityOf(h, func(o *history.Op) bool { return selected(o) && !o.F.ReadOnly() })
	if p.spec.AimsAt(checkers.FreshReads) {
		s.Stale, s.StaleOf = stale(h, selected)
		s.Unacknowledged = unacknowledged(h, selected)
	}
	return s
}

// stale counts the selected reads that break no-stale-read, and all that its checker examined. As in
// the verdict, a compare-and-set that reports a value is a read.
func stale(h *history.History, selected func(*history.Op) bool) (broken, checked int) {
	r := checkers.FreshReadsAmong(checkers.Options{}, selected)(checkers.Input{History: h}, checkers.Budget{})
	if r.Verdict == checkers.Unknown {
		return 0, 0
	}
	return r.Violations, r.Checked
}

// unacknowledged counts the selected reads that returned the value of a write whose outcome is unknown.
func unacknowledged(h *history.History, selected func(*history.Op) bool) (reads int) {
	type version struct {
		key   int32
		value history.Value
	}
	unknown := map[version]bool{}
	for i := range h.Ops {
		switch o := &h.Ops[i]; {
		case o.F == history.Write && o.Outcome == history.Info:
			unknown[version{o.Key, o.Arg}] = true
		case o.F == history.Read && o.Outcome == history.OK && selected(o) && unknown[version{o.Key, o.Out}]:
			reads++
		}
	}
	return reads
}
