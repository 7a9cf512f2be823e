package table

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// Needs are the claims that a recommended setting must keep, and the columns in which it must keep them.
type Needs struct {
	Claims []string `json:"claims"`
	Mixes  []string `json:"mixes"`
}

// recommendation compares the setups with the [Needs]. Its lists have the names of rows.
type recommendation struct {
	Needs
	// Best keep the claims, and no other that does is better. Beaten and Unmeasured keep them too.
	Best       []string    `json:"best"`
	Beaten     []string    `json:"beaten,omitempty"`
	Unmeasured []string    `json:"unmeasured,omitempty"`
	Rejected   []rejection `json:"rejected,omitempty"`
	// Closest is set if no setup keeps the claims. These are the best of those that miss them in the fewest mixes.
	Closest []rejection `json:"closest,omitempty"`
	// RunsPerMix is the smallest number of ordinary runs in which one of Best held a needed claim in a needed mix.
	RunsPerMix int `json:"runs_per_mix,omitempty"`
}

// rejection is why a setup does not keep the claims.
type rejection struct {
	Row    string    `json:"row"`
	Reason shortfall `json:"reason"`          // the most serious one
	Under  []string  `json:"under,omitempty"` // mixes
	// Untested are further faults under which no run decided a claim.
	Untested []string `json:"untested,omitempty"`
	// partial means that the setup keeps all claims in some mix, and broke no promise.
	partial bool
}

type shortfall string

const (
	brokePromise  shortfall = "broke a promise"
	brokenClaim   shortfall = "broken"
	notPromised   shortfall = "not promised"
	noEvidence    shortfall = "no evidence"
	servedNothing shortfall = "served nothing during partitions"
	kept          shortfall = ""
)

// shortfalls are ordered from the most serious.
var shortfalls = []shortfall{brokePromise, brokenClaim, notPromised, noEvidence, servedNothing, kept}

func (s shortfall) worse(other shortfall) shortfall {
	return shortfalls[min(slices.Index(shortfalls, s), slices.Index(shortfalls, other))]
}

func (c Cell) shortfall() shortfall {
	switch {
	case c.Broken > 0:
		return brokenClaim
	case c.Tried() && c.Expected != Holds:
		return notPromised
	case c.Observed() != checkers.Held:
		return noEvidence
	}
	return kept
}

// recommend returns nil if the matrix has no needs, or was interrupted before all setups could be compared.
func (m *Matrix) recommend() *recommendation {
	if m.Needs == nil || len(m.Needs.Claims) == 0 || len(m.Needs.Mixes) == 0 || m.Interrupted {
		return nil
	}
	r := &recommendation{Needs: *m.Needs, Best: []string{}}
	var candidates []string
	for _, row := range m.settings() {
		switch x := m.examine(row); {
		case x.Reason != kept:
			r.Rejected = append(r.Rejected, x)
		case m.setup(row).Cost.complete():
			candidates = append(candidates, row)
		default:
			r.Unmeasured = append(r.Unmeasured, row)
		}
	}
	r.Best = append(r.Best, m.unbeaten(candidates)...)
	r.Beaten = xslices.Without(candidates, r.Best...)
	m.each(func(row *Row, mix string, c *Cell) {
		needed := slices.Contains(r.Claims, row.Group) && slices.Contains(r.Mixes, mix)
		if needed && c.Tried() && slices.Contains(r.Best, row.Name) {
			held := c.Runs - c.Aimed - c.Unknown
			r.RunsPerMix = min(cmp.Or(r.RunsPerMix, held), held)
		}
	})
	if candidates == nil && r.Unmeasured == nil {
		r.Closest = m.closest(r.Rejected)
	}
	return r
}

// examine returns the reason kept if each needed claim is promised and held with evidence in each needed mix
// that applies to the row.
func (m *Matrix) examine(row string) rejection {
	x := rejection{Row: row}
	if m.brokePromise(row) {
		x.Reason = brokePromise
		return x
	}
	for _, mix := range m.Needs.Mixes {
		if m.inapplicable(row, mix) {
			continue
		}
		worst := kept
		for _, claim := range m.Needs.Claims {
			worst = worst.worse(m.cellAt(claim, row, mix).shortfall())
		}
		if worst == kept {
			x.partial = true
			continue
		}
		x.Reason = x.Reason.worse(worst)
		x.Under = append(x.Under, mix)
	}
	if served := m.setup(row).Cost.Served; served != nil && *served == 0 {
		x.Reason, x.partial = x.Reason.worse(servedNothing), false
	}
	for _, claim := range m.Needs.Claims {
		x.Untested = xslices.AppendNew(x.Untested, xslices.Without(m.unmet(claim, row), x.Under...)...)
	}
	if x.Untested != nil {
		x.Reason = x.Reason.worse(noEvidence)
	}
	return x
}

// inapplicable reports whether a row promises the needed claims under a mix, but has runs only under other mixes.
// Runs that were due and are missing remain unmet obligations, so the ledger must cover the row.
func (m *Matrix) inapplicable(row, mix string) bool {
	ofRow := func(o ledger.Obligation) bool { return o.Setting == row }
	if m.Ledger == nil || !slices.ContainsFunc(m.Ledger.Evidence.Keys(), ofRow) {
		return false
	}
	for _, claim := range m.Needs.Claims {
		tried := func(mix string) bool { return m.cellAt(claim, row, mix).Tried() }
		promised := m.cellAt(claim, row, mix).Expected == Holds
		if tried(mix) || !promised || !slices.ContainsFunc(m.Needs.Mixes, tried) {
			return false
		}
	}
	return true
}

func (m *Matrix) cellAt(claim, row, mix string) Cell {
	i := slices.IndexFunc(m.Rows, func(r Row) bool { return r.Group == claim && r.Name == row })
	j := slices.Index(m.Columns, mix)
	if i < 0 || j < 0 {
		return Cell{}
	}
	return m.Rows[i].cell(j)
}

// brokePromise covers all claims and all runs of a setup, such as a crash while its costs were measured.
func (m *Matrix) brokePromise(row string) (broke bool) {
	broke = m.setup(row).StaleDespitePromise
	m.each(func(r *Row, _ string, c *Cell) { broke = broke || (r.Name == row && c.State() == Surprise) })
	if broke || m.Ledger == nil {
		return broke
	}
	return slices.ContainsFunc(m.Ledger.Counts.Keys(), func(s ledger.Series) bool {
		return s.Setting == row && m.Ledger.Counts[s].Broken > 0
	})
}

func (m *Matrix) closest(rejected []rejection) (closest []rejection) {
	partial := slices.DeleteFunc(slices.Clone(rejected), func(x rejection) bool { return !x.partial })
	for _, x := range partial {
		if slices.ContainsFunc(partial, func(other rejection) bool { return len(other.Under) < len(x.Under) }) {
			continue
		}
		if slices.Contains(m.unbeaten(x.peers(partial)), x.Row) {
			closest = append(closest, x)
		}
	}
	return closest
}

// peers returns the rows that were rejected for the same reason under the same faults.
func (x rejection) peers(among []rejection) []string {
	return rowsOf(xslices.Filter(among, func(other rejection) bool {
		return other.Reason == x.Reason && slices.Equal(other.Under, x.Under) && slices.Equal(other.Untested, x.Untested)
	}))
}

func rowsOf(all []rejection) []string {
	return xslices.Map(all, func(x rejection) string { return x.Row })
}

// unbeaten returns the Pareto front of some rows. Margins allow a cycle in which each row beats the next,
// and such rows are tied.
func (m *Matrix) unbeaten(rows []string) []string {
	front := slices.DeleteFunc(slices.Clone(rows), func(row string) bool {
		s := m.setup(row)
		return slices.ContainsFunc(rows, func(other string) bool { return m.setup(other).beats(s) })
	})
	if len(front) == 0 {
		return rows
	}
	return front
}

// beats reports whether s is better in read latency, write latency or availability, and worse in none.
// In doubt it reports false, so that noise does not remove a setting from the recommendation.
func (s Setup) beats(other Setup) bool {
	a, b := s.Cost, other.Cost
	sameOperations := (a.Read > 0) == (b.Read > 0) && (a.Write > 0) == (b.Write > 0)
	sameTest := s.Workload == other.Workload && a.ClientsCut == b.ClientsCut
	if !sameTest || !sameOperations || !a.complete() || !b.complete() {
		return false
	}
	return a.partlyBetter(b) && a.noWorse(b)
}

// Imprecise measurements do not show that two costs are equal, so ties are limited.
const (
	widestLatencyTie = 0.15 // relative
	widestServedTie  = 0.05
)

// noWorse reports whether each figure is better than the other's, or within the error of their difference.
func (c Cost) noWorse(other Cost) bool {
	asFast := func(a, b, marginA, marginB time.Duration) bool {
		return float64(a-b) <= min(math.Hypot(float64(marginA), float64(marginB)), widestLatencyTie*float64(b))
	}
	return asFast(c.Read, other.Read, c.ReadMargin, other.ReadMargin) &&
		asFast(c.Write, other.Write, c.WriteMargin, other.WriteMargin) &&
		*other.Served-*c.Served <= min(math.Hypot(c.ServedMargin, other.ServedMargin), widestServedTie)
}

// partlyBetter reports whether some figure is better than the other's by more than both margins.
func (c Cost) partlyBetter(other Cost) bool {
	return other.Read-c.Read > c.ReadMargin+other.ReadMargin ||
		other.Write-c.Write > c.WriteMargin+other.WriteMargin ||
		*c.Served-*other.Served > c.ServedMargin+other.ServedMargin
}

// complete reports whether both latency and availability were measured.
func (c Cost) complete() bool { return c.Served != nil && c.Read+c.Write > 0 }
