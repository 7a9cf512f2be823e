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
	near, far := p.near, p.far
	if near.Reads.Total()+far.Reads.Total() == 0 { // Every operation of a queue is a write.
		near.Reads, far.Reads = near.Writes, far.Writes
	}
	parts := []checkers.Availability{near.Reads, near.Writes, far.Reads, far.Writes}
	if slices.ContainsFunc(parts, func(a checkers.Availability) bool { return a.Total() == 0 }) {
		return nil
	}
	side := func(c results.Price, nodes int) float64 {
		return float64(nodes) * (c.Reads.Ratio() + c.Writes.Ratio()) / 2
	}
	cutOff := p.situation.lost(p.spec.Nodes)
	share := (side(near, p.spec.Nodes-cutOff) + side(far, cutOff)) / float64(p.spec.Nodes)
	return &share
}
