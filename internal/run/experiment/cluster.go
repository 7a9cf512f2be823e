package experiment

import (
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/internal/domain/zonelist"
	"github.com/assay-chaos/assay/nemesis"
)

// FaultList parses the spec's fault list, which may have the bare names of the subject's roles and
// states.
func (s *Spec) FaultList() ([]nemesis.Spec, error) {
	plan := s.Plan
	var err error
	if plan.Nemesis, err = s.canonical(s.Nemesis); err != nil {
		return nil, err
	}
	return plan.FaultList()
}

// canonical returns a fault list in the form that parses without the subject.
func (s *Spec) canonical(list string) (string, error) {
	set, err := s.setting()
	if err != nil {
		return list, nil // Validate reports that
	}
	if s.Zones != "" {
		if _, err := zonelist.Parse(s.Zones); err != nil {
			return "", fmt.Errorf("--zones: %w", err)
		}
		zoned := *set
		zoned.Zones = s.Zones
		set = &zoned
	}
	return s.Subject.Canonical(set, list, s.Nodes)
}

// clusterFor describes a system as far as the given faults need it.
func (w *World) clusterFor(system harness.System, s *Spec, faults ...nemesis.Spec) nemesis.Cluster {
	c := nemesis.ClusterOf(system, s.Nodes)
	c.Zones, _ = s.placeZones(system) // Validate reports the error
	for _, f := range faults {
		if f.Traits().Any(harness.Upgrades) {
			c.Upgradable = w.upgradable(system, s.Nodes)
		}
	}
	return c
}

// upgradableContainers returns the nodes whose Container has the variant [harness.Upgraded].
func upgradableContainers(system harness.System, nodes int) (upgradable []int) {
	for n, c := range linked.Containers(system, nodes) {
		if _, ok := c.Variants[harness.Upgraded]; ok {
			upgradable = append(upgradable, n)
		}
	}
	return upgradable
}

// upgradableMachines returns no nodes: state machines have no variants.
func upgradableMachines(harness.System, int) []int { return nil }
