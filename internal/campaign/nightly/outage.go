package nightly

import (
	"math"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// withOutage makes a run's default power faults affect all nodes at once. In a smaller outage, the other replicas
// hide a missing sync.
func (n *night) withOutage(s experiment.Spec) experiment.Spec {
	faults, _ := s.FaultList()
	i := slices.Index(faults, nemesis.Spec{Kind: "power"})
	named := n.cfg.namedFaults(s.World) != "" || s.SettingDefaults().Nemesis != ""
	if i < 0 || named || s.Nodes == 1 {
		return s
	}
	faults = slices.Clone(faults)
	faults[i].Variant = "all"
	outage := s
	outage.Nemesis = nemesis.List(faults)
	if outage.Validate() != nil || !slices.Equal(outage.Judged(), s.Judged()) {
		return s
	}
	return withLeastOverlap(outage)
}

// withLeastOverlap chooses among some seeds by their schedules. A fault during an outage cannot be verified, which
// leaves the run undecided.
func withLeastOverlap(s experiment.Spec) experiment.Spec {
	const candidates, stride = 32, 1000
	best, least := s, time.Duration(math.MaxInt64)
	for range candidates {
		if run, err := s.Resolve(); err == nil {
			if overlap := overlapWithOutages(run.Schedule()); overlap < least {
				best, least = s, overlap
			}
		}
		s.Seed += stride
	}
	return best
}

// overlapWithOutages adds up the time that other faults share with power faults.
func overlapWithOutages(schedule []harness.Episode) (sum time.Duration) {
	for _, outage := range schedule {
		for _, other := range schedule {
			if outage.Traits.Any(harness.LosesUnsynced) && !other.Traits.Any(harness.LosesUnsynced) {
				end := min(outage.At+outage.For, other.At+other.For)
				sum += max(0, end-max(outage.At, other.At))
			}
		}
	}
	return sum
}
