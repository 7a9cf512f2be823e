package matrix

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// This file measures what a setting costs: how long operations take and how many
// are served, with no fault, with a node down, and at either side of a partition.

// A situation is a condition under which latency and availability are measured.
type situation struct {
	// near and far name the columns for the clients of the first nodes and of the last ones, which the fault
	// isolates or stops. An empty name omits the column.
	near, far string
	// lost returns the number of nodes that the fault affects.
	lost func(nodes int) int
	// fault lasts for the whole fault phase; nil: there is none.
	fault func(nodes, lost int) harness.Fault
}

var situations = []situation{
	{near: "no fault", lost: func(int) int { return 0 }},
	{
		near: "one node down", // that node's clients are not measured
		lost: func(int) int { return 1 },
		fault: func(nodes, _ int) harness.Fault {
			return &nemesis.Kill{Targets: []int{nodes - 1}}
		},
	},
	{
		near: "majority side", far: "minority side",
		lost: func(nodes int) int { return max((nodes-1)/2, 1) },
		fault: func(nodes, _ int) harness.Fault {
			order := make([]int, nodes)
			for i := range order {
				order[i] = nodes - 1 - i
			}
			return nemesis.NewPartition("price", "majority", order)
		},
	},
}

// The load is moderate and spread over many keys, so that contention does not distort the measurement.
const (
	priceRate     = 600
	priceKeys     = 50
	priceDuration = 8 * time.Second
)

// priceRun is one measurement of latency and availability, with its result.
type priceRun struct {
	situation *situation
	spec      experiment.Spec

	done      bool // false: not begun, or interrupted
	near, far results.Price
	err       error
}

// priceRuns returns the measurements to make for a setting.
func (c *Config) priceRuns(r *row) []priceRun {
	if !c.Prices {
		return nil
	}
	var runs []priceRun
	for k := range situations {
		s, x := r.spec, &situations[k]
		s.Rate, s.Keys, s.Nemesis = priceRate, priceKeys, ""
		s.SetDuration(priceDuration)
		s.Claims = c.judged(r)[:1] // the cells check the others
		if x.fault != nil {
			if s.Nodes < 2 {
				continue // no node would remain
			}
			s.Schedule = []harness.Episode{{For: s.During, Fault: x.fault(s.Nodes, x.lost(s.Nodes))}}
		}
		runs = append(runs, priceRun{situation: x, spec: s})
	}
	return runs
}

// run executes the measurement, and returns what experiment.Execute did.
func (p *priceRun) run(ctx context.Context) (*trial.Outcome, error) {
	out, runErr := experiment.Execute(ctx, p.spec, experiment.Options{})
	err := runErr
	if err == nil {
		err = p.measure(out)
	}
	p.done = ctx.Err() == nil
	if err != nil {
		p.err = fmt.Errorf("%s: %w", p.situation.near, err)
	}
	return out, runErr
}

// listed returns the spec with its fault in the fault list, on which promises depend.
func (p *priceRun) listed() experiment.Spec {
	s := p.spec
	if len(s.Schedule) > 0 {
		s.Nemesis = s.Schedule[0].Fault.Kind()
	}
	return s
}

func (p *priceRun) measure(out *trial.Outcome) error {
	h := out.Run.History
	from, to := int64(0), h.End()
	if p.situation.fault != nil {
		if len(h.Faults) != 1 || !h.Faults[0].Effect.OK {
			return errors.New("the fault was not verified")
		}
		// An operation that starts just before the fault ends may be served afterwards.
		from, to = h.Faults[0].Effect.At, h.Faults[0].Start+int64(p.spec.During-p.spec.OpTimeout)
	}
	first := p.spec.Nodes - p.situation.lost(p.spec.Nodes) // of the last nodes
	asked := func(o *history.Op, far bool) bool {
		return o.Call >= from && o.Call < to && (int(o.Node) >= first) == far
	}
	of := func(far, reads bool) checkers.Availability {
		return checkers.AvailabilityOf(h, func(o *history.Op) bool { return asked(o, far) && o.F.ReadOnly() == reads })
	}
	price := func(far bool) results.Price {
		c := results.Price{Reads: of(far, true), Writes: of(far, false)}
		if p.spec.CanJudge(checkers.FreshReads) {
			c.Stale, c.StaleOf = stale(h, func(o *history.Op) bool { return asked(o, far) })
		}
		return c
	}
	p.near, p.far = price(false), price(true)
	if p.near.Reads.Total()+p.near.Writes.Total() == 0 {
		return errors.New("no operation was invoked")
	}
	return nil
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

// priceTable combines the measurements of each complete row. It returns nil if no row is complete.
func priceTable(rows []row, runs [][]priceRun) (*results.Prices, error) {
	t := &results.Prices{
		Title: fmt.Sprintf("Cost: operations served, and latency p50 and p99 (%s each, %d operations per second on %d keys)", textfmt.Span(priceDuration), priceRate, priceKeys)}
	for _, s := range situations {
		t.Columns = append(t.Columns, s.near)
		if s.far != "" {
			t.Columns = append(t.Columns, s.far)
		}
	}
	for i := range rows {
		if len(runs[i]) == 0 || slices.ContainsFunc(runs[i], func(p priceRun) bool { return !p.done }) {
			continue
		}
		r := results.PriceRow{Name: rows[i].label}
		for _, p := range runs[i] {
			if p.err != nil {
				return nil, fmt.Errorf("measuring the cost of %s: %w", r.Name, p.err)
			}
			r.Cells = append(r.Cells, p.near)
			if p.situation.far != "" {
				r.Cells = append(r.Cells, p.far)
			}
		}
		t.Rows = append(t.Rows, r)
	}
	if t.Rows == nil {
		return nil, nil
	}
	return t, nil
}
