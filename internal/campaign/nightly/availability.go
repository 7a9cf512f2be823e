package nightly

import (
	"maps"
	"math"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/confidence"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/results"
)

// Availability is a sample with one value per run: the share of the operations in the fault phase
// that the system served. The run is the unit, because one fault fails many operations together.
type Availability struct {
	Runs    int     `json:"runs"`
	Sum     float64 `json:"sum"`
	Squares float64 `json:"sum_of_squares"`
}

// availabilityOf returns the sample of one run. It is empty if the fault phase has no operations.
func availabilityOf(h *history.History) Availability {
	at := slices.IndexFunc(h.Phases, func(p history.Phase) bool { return p.Name == history.PhaseFaults })
	if at < 0 {
		return Availability{}
	}
	var served, all float64
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Call >= h.Phases[at].Start && op.Call < h.Phases[at].End {
			all++
			if op.Served() {
				served++
			}
		}
	}
	if all == 0 {
		return Availability{}
	}
	share := served / all
	return Availability{1, share, share * share}
}

func (a *Availability) add(b Availability) {
	a.Runs, a.Sum, a.Squares = a.Runs+b.Runs, a.Sum+b.Sum, a.Squares+b.Squares
}

func (a Availability) mean() float64 { return a.Sum / float64(a.Runs) }

const (
	// leastShift is the smallest change in availability that is reported.
	leastShift = 0.1
	// priorRuns is the weight of priorDeviation. A cell in a real-time world often has a single run.
	priorRuns = 2
)

// priorDeviation is the standard deviation that is assumed of a cell's runs before any is measured.
// If faults cost even the better side much availability, the result depends on which faults are drawn.
func priorDeviation(a, b Availability) float64 {
	return min(max(1-max(a.mean(), b.mean()), 0.08), 0.25)
}

// spread pools the variance within several samples.
type spread struct {
	squares float64
	degrees int
}

func (s spread) with(samples ...Availability) spread {
	for _, a := range samples {
		s.squares += a.Squares - a.Sum*a.mean()
		s.degrees += a.Runs - 1
	}
	return s
}

func (s spread) variance(prior float64) float64 {
	return (s.squares + priorRuns*prior*prior) / float64(s.degrees+priorRuns)
}

// shift is the availability of some cells in two nightly runs. All fields are sums over the cells, so
// each cell has the same weight on both sides, however often it was run.
type shift struct {
	cells, first, second float64
	variance             float64 // of second - first
}

func (s shift) plus(t shift) shift {
	return shift{s.cells + t.cells, s.first + t.first, s.second + t.second, s.variance + t.variance}
}

// significant reports whether the shift is large, and beyond chance among so many cells. The nominal
// risk is a tenth of the usual one, because availability has a longer tail than the normal distribution.
func (s shift) significant(among int) bool {
	d := math.Abs(s.second - s.first)
	return d >= leastShift*s.cells && d > confidence.Deviations(10*among)*math.Sqrt(s.variance)
}

func (s shift) row(name string, changed bool) results.ComparisonRow {
	cells := []string{name, percent(s.first / s.cells), percent(s.second / s.cells)}
	return results.ComparisonRow{Cells: cells, Changed: changed}
}

func percent(share float64) string { return textfmt.Share(int(math.Round(share*1e6)), 1e6) }

// compareAvailability returns the mean of each world, and the significant changes.
func compareAvailability(pairs []cellPair) results.ComparisonPart {
	part := results.ComparisonPart{Heading: "Availability during faults", Columns: []string{"runs", "first", "second"}}
	byStage := map[string][]cellPair{}
	for _, p := range pairs {
		if p.first.Availability.Runs > 0 && p.second.Availability.Runs > 0 {
			byStage[p.stage] = append(byStage[p.stage], p)
		}
	}
	for _, stage := range slices.Sorted(maps.Keys(byStage)) {
		part.Rows = append(part.Rows, availabilityRows(stage, byStage[stage])...)
	}
	return orElse(part, "not recorded by both")
}

// spreadOfSingles estimates the variance for cells with too few runs to measure their own. It uses
// how much the changes of the cells differ from each other.
func spreadOfSingles(pairs []cellPair) spread {
	var changes Availability
	for _, p := range pairs {
		d := (p.second.Availability.mean() - p.first.Availability.mean()) / math.Sqrt2
		changes.add(Availability{1, d, d * d})
	}
	if changes.Runs < planner.EnoughRuns { // A real change would dominate the estimate.
		return spread{}
	}
	return spread{}.with(changes)
}

// availabilityRows tests each cell. It then tests each setting without a changed cell as a whole,
// which needs fewer runs per cell.
func availabilityRows(stage string, pairs []cellPair) []results.ComparisonRow {
	byFaults := map[string]spread{}
	for _, p := range pairs {
		byFaults[p.Faults] = byFaults[p.Faults].with(p.first.Availability, p.second.Availability)
	}
	var rows []results.ComparisonRow
	unmeasured := spreadOfSingles(pairs)
	var all shift
	clusters, listed := map[string]shift{}, map[string]bool{}
	for _, p := range pairs {
		a, b := p.first.Availability, p.second.Availability
		prior := priorDeviation(a, b)
		// A few runs can agree by chance, so the variance of all cells with these faults is a lower bound.
		variance := max(spread{}.with(a, b).variance(prior), byFaults[p.Faults].variance(prior))
		if byFaults[p.Faults].degrees < planner.EnoughRuns {
			variance = max(variance, unmeasured.variance(prior))
		}
		s := shift{1, a.mean(), b.mean(), variance/float64(a.Runs) + variance/float64(b.Runs)}
		all, clusters[p.cluster()] = all.plus(s), clusters[p.cluster()].plus(s)
		if s.significant(len(pairs)) {
			rows, listed[p.cluster()] = append(rows, s.row(p.name(), true)), true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(clusters)) {
		if s := clusters[name]; !listed[name] && s.significant(len(pairs)) {
			rows = append(rows, s.row(stage+": "+name, true))
		}
	}
	return slices.Insert(rows, 0, all.row(stage+": mean", all.significant(len(pairs))))
}
