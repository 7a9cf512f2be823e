package matrix

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results"
)

// costOf summarizes the price runs of a row.
func costOf(runs []priceRun) (c results.Cost) {
	for _, p := range runs {
		switch {
		case !p.done || p.err != nil:
		case p.situation.fault == nil:
			c.Read, c.Write = p.near.Reads.P50, p.near.Writes.P50
		case p.situation.far != "":
			c.Served = p.served()
			c.Stale, c.StaleOf = p.near.Stale+p.far.Stale, p.near.StaleOf+p.far.StaleOf
		}
	}
	return c
}

// served returns the availability of both sides of a partition, or nil if a side was not measured.
// It weights a side by its nodes. Counting operations would hide an outage, because clients that wait
// for timeouts send few of them.
func (p *priceRun) served() *float64 {
	parts := []checkers.Availability{p.near.Reads, p.near.Writes, p.far.Reads, p.far.Writes}
	if slices.ContainsFunc(parts, func(a checkers.Availability) bool { return a.Total() == 0 }) {
		return nil
	}
	side := func(c results.Price, nodes int) float64 {
		return float64(nodes) * (c.Reads.Ratio() + c.Writes.Ratio()) / 2
	}
	far := p.situation.lost(p.spec.Nodes)
	share := (side(p.near, p.spec.Nodes-far) + side(p.far, far)) / float64(p.spec.Nodes)
	return &share
}
