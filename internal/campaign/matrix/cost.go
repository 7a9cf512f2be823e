package matrix

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// One run cannot show how much runs differ, so each margin has a lower bound. Those of latencies are relative.
const (
	simulatedLatencyMargin = 0.03
	realLatencyMargin      = 0.2
	servedMargin           = 0.01
)

// enterCosts adds the costs of each row whose measurements are complete, and what the user needs of a row.
// It returns the first error of a requested measurement.
func (c *Config) enterCosts(m *results.Matrix, rows []row, runs [][]priceRun) (failed error) {
	m.Needs = c.needs(rows)
	t := &results.Prices{Columns: slices.Clone(priceColumns)}
	var loads []string
	for i, own := range runs {
		if len(own) == 0 || slices.ContainsFunc(own, func(p priceRun) bool { return !p.done }) {
			continue
		}
		if at := slices.IndexFunc(own, func(p priceRun) bool { return p.err != nil }); at >= 0 {
			if c.OptionalPrices {
				cause, _, _ := strings.Cut(own[at].err.Error(), "\n")
				m.Notes = append(m.Notes, fmt.Sprintf("The cost of %s was not measured: %s", rows[i].label, cause))
			} else {
				failed = cmp.Or(failed, fmt.Errorf("measuring the cost of %s: %w", rows[i].label, own[at].err))
			}
			continue
		}
		if splitsIdle(own) {
			own = slices.DeleteFunc(slices.Clone(own), func(p priceRun) bool { return p.kind == split })
			m.Notes = append(m.Notes, "The availability of "+rows[i].label+" was not measured: "+
				"no partition stopped a message, as when clients contact the replicas themselves.")
		}
		m.Setups[i].Cost = costOf(own)
		t.Rows = append(t.Rows, priceRow(rows[i].label, own))
		s := &own[0].spec
		loads = append(loads, fmt.Sprintf("%g operations per second on %s", s.Rate, textfmt.Plural(s.Keys, "key")))
	}
	if t.Rows != nil {
		slices.Sort(loads)
		load := strings.Join(slices.Compact(loads), ", or ")
		t.Title = "Cost: operations served, and latency p50 and p99 (" + load + ")"
		m.Prices = t
	}
	return failed
}

// splitsIdle reports whether a row has splits, and none of them affected the store.
func splitsIdle(runs []priceRun) (idle bool) {
	for i := range runs {
		if runs[i].kind != split {
			continue
		}
		if !runs[i].idle {
			return false
		}
		idle = true
	}
	return idle
}

// needs returns what a recommended setting must keep, or nil.
func (c *Config) needs(rows []row) *results.Needs {
	if !c.Recommend || len(c.Claims) == 0 {
		return nil
	}
	n := new(results.Needs)
	for _, claim := range c.Claims {
		n.Claims = append(n.Claims, string(claim))
	}
	for _, mix := range c.Mixes {
		if !c.explores(mix, rows...) {
			n.Mixes = append(n.Mixes, mix.Name)
		}
	}
	return n
}

// costOf summarizes the measurements of a row. All splits have the same weight.
func costOf(runs []priceRun) (c results.Cost) {
	var shares []float64
	margin := 0.0
	for i := range runs {
		switch p := &runs[i]; p.kind {
		case healthy:
			c.Read, c.ReadMargin = p.latency(p.read)
			c.Write, c.WriteMargin = p.latency(p.write)
		case split:
			shares = append(shares, p.served.value)
			margin = math.Hypot(margin, p.served.margin)
			c.Stale += p.rest.Stale + p.cutOff.Stale
			c.StaleOf += p.rest.StaleOf + p.cutOff.StaleOf
		}
	}
	if served, ok := mean(shares); ok {
		c.Served = &served
		// Rounding keeps the JSON the same on processors that fuse multiplication and addition.
		c.ServedMargin = max(math.Round(1000*margin/float64(len(shares)))/1000, servedMargin)
	}
	return c
}

func (p *priceRun) latency(e estimate) (value, margin time.Duration) {
	least := realLatencyMargin
	if experiment.Simulated(p.spec.World) {
		least = simulatedLatencyMargin
	}
	return time.Duration(e.value), time.Duration(max(e.margin, least*e.value))
}

func priceRow(name string, runs []priceRun) results.PriceRow {
	var noFault, down, majority, minority results.Price
	r := results.PriceRow{Name: name}
	for i := range runs {
		switch p := &runs[i]; p.kind {
		case healthy:
			noFault = p.rest.Price
		case nodeDown:
			down = p.rest.Price
		case split:
			r.Splits = append(r.Splits,
				results.Split{Name: p.name, Served: p.served.value, Rest: p.rest, CutOff: p.cutOff})
			if len(p.lost) == largestMinority(p.spec.Nodes) {
				majority, minority = p.rest.Price, p.cutOff.Price
			}
		}
	}
	r.Cells = []results.Price{noFault, down, majority, minority}
	if r.Splits == nil {
		r.Cells = r.Cells[:len(runs)]
	}
	return r
}
