package matrix

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/planner"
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
		if m.Needs != nil {
			m.Setups[i].Unchecked = checkers.ListClaims(c.unchecked(&rows[i]))
			m.Setups[i].StaleDespitePromise = slices.ContainsFunc(own, staleDespitePromise)
		}
		if len(own) == 0 || slices.ContainsFunc(own, func(p priceRun) bool { return !p.done }) {
			continue
		}
		uncut := slices.IndexFunc(own, func(p priceRun) bool { return p.ofClients && p.err != nil })
		if uncut >= 0 || splitsIdle(own) {
			note := "The availability of " + rows[i].label + " was not measured: no partition stopped a message."
			if uncut >= 0 { // not every machine can cut off clients, so the matrix does not fail
				cause, _, _ := strings.Cut(own[uncut].err.Error(), "\n")
				note += " Cutting off the clients failed: " + cause
			}
			m.Notes = append(m.Notes, note)
			own = slices.DeleteFunc(slices.Clone(own), func(p priceRun) bool { return p.kind == split })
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
		if at := slices.IndexFunc(own, func(p priceRun) bool { return p.kind == lagging }); at >= 0 {
			m.Setups[i].Lag = own[at].lag
			own = slices.Delete(slices.Clone(own), at, at+1)
		}
		m.Setups[i].Cost = costOf(own)
		t.Rows = append(t.Rows, priceRow(rows[i].label, own))
		s := &own[0].spec
		loads = append(loads, fmt.Sprintf("%g operations per second on %s", s.Rate, textfmt.Plural(s.Keys, "key")))
	}
	if t.Rows != nil {
		load := strings.Join(xslices.SortedSet(loads), ", or ")
		t.Title = "Cost: operations served, and latency p50 and p99 (" + load + ")"
		m.Prices = t
	}
	return failed
}

// splitsIdle reports whether a row has splits, and none of them affected the store.
func splitsIdle(runs []priceRun) bool {
	splits := xslices.Filter(runs, func(p priceRun) bool { return p.kind == split })
	return splits != nil && !slices.ContainsFunc(splits, func(p priceRun) bool { return !p.idle || p.err != nil })
}

// needs returns what a recommended setting must keep, or nil.
func (c *Config) needs(rows []row) *results.Needs {
	if !c.Recommend || len(c.Claims) == 0 {
		return nil
	}
	n := &results.Needs{Claims: xslices.Strings(c.Claims)}
	for _, mix := range c.Mixes {
		if !c.explores(mix, rows...) {
			n.Mixes = append(n.Mixes, mix.Name)
		}
	}
	return n
}

// unchecked returns the promises of a row that the chosen Claims omit.
func (c *Config) unchecked(r *row) []checkers.Claim {
	s := c.spec(*r, Mix{})
	promised := planner.Promises(&s)
	return slices.DeleteFunc(s.Judged(), func(claim checkers.Claim) bool {
		return !promised(claim) || slices.Contains(s.Claims, claim)
	})
}

// staleDespitePromise does not depend on the chosen Claims, because every cost run counts stale reads.
func staleDespitePromise(p priceRun) bool {
	s := p.listed()
	return p.rest.Stale+p.cutOff.Stale > 0 && planner.Promises(&s)(checkers.FreshReads)
}

// costOf summarizes the measurements of a row. All splits have the same weight, which alternatives share.
func costOf(runs []priceRun) (c results.Cost) {
	var served, margin, weights float64
	for i := range runs {
		switch p := &runs[i]; p.kind {
		case healthy:
			c.Read, c.ReadMargin = p.latency(p.read)
			c.Write, c.WriteMargin = p.latency(p.write)
		case split:
			ways := float64(1 + p.alternatives)
			weights += 1 / ways
			served += p.served.value / ways
			margin = math.Hypot(margin, p.served.margin/ways)
			c.ClientsCut = p.ofClients
			c.Stale += p.rest.Stale + p.cutOff.Stale
			c.StaleOf += p.rest.StaleOf + p.cutOff.StaleOf
		}
	}
	if c.ClientsCut && c.Stale == 0 { // No client wrote on the other side, so 0% would mean nothing.
		c.StaleOf = 0
	}
	if weights > 0 {
		served /= weights
		c.Served = &served
		// Rounding keeps the JSON the same on processors that fuse multiplication and addition.
		c.ServedMargin = max(math.Round(1000*margin/weights)/1000, servedMargin)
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
