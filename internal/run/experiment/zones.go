package experiment

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/zonelist"
)

// ZonesUsage describes the flag --zones.
const ZonesUsage = "`list` of zones and round-trip times, such as east,west,rtt=40ms; see help worlds"

// Lower bounds of the defaults, in round trips between the most distant zones.
const (
	// An operation takes several round trips, and more under contention. The reference store resends a request
	// after a twentieth of the timeout, which should exceed a round trip.
	timeoutRoundTrips = 25
	// Every phase then has many operations of each client, and is at least as long as the timeout.
	runRoundTrips = 8 * timeoutRoundTrips
)

// longestRoundTrip returns 0 if the spec has no valid zones.
func (s *Spec) longestRoundTrip() time.Duration {
	list, _ := zonelist.Parse(s.Zones) // Validate reports the error
	return list.LongestRoundTrip()
}

// LeastDuration returns the shortest default length of a run with the spec's zones, or 0 without zones.
func (s *Spec) LeastDuration() time.Duration { return runRoundTrips * s.longestRoundTrip() }

// FitZones raises the timeout, the duration and the time to converge as far as the spec's zones need, unless
// their flags are pinned. A run in sim that becomes longer gets a lower rate, so that it costs the same.
func (s *Spec) FitZones(pinned ...string) {
	roundTrip := s.longestRoundTrip()
	if roundTrip == 0 {
		return
	}
	free := func(flag string) bool { return !slices.Contains(pinned, flag) }
	if free("op-timeout") {
		s.OpTimeout = max(s.OpTimeout, timeoutRoundTrips*roundTrip)
	}
	if free("settle") {
		s.Settle = AutoSettle
	}
	if least := s.LeastDuration(); free("duration") && s.Duration() < least {
		if free("rate") && WorldNamed(s.World).StateMachines {
			s.Rate = math.Ceil(s.Rate * s.Duration().Seconds() / least.Seconds())
		}
		s.SetDuration(least)
	}
}

// placeZones returns the zones of the initial nodes, or nil.
func (s *Spec) placeZones(system harness.System) (harness.Zones, error) {
	if s.Zones == "" {
		return nil, nil
	}
	list, err := zonelist.Parse(s.Zones)
	if err != nil {
		return nil, fmt.Errorf("--zones: %w", err)
	}
	roles, err := harness.RolesOf(system, s.Nodes)
	if err != nil {
		return nil, fmt.Errorf("--nodes: %w", err)
	}
	zones, err := list.Place(s.Nodes, roles)
	if err != nil {
		return nil, fmt.Errorf("--zones: %w", err)
	}
	return zones, nil
}

// leastTimeoutRoundTrips allows for a connection, a request and two rounds among the replicas. With a shorter
// timeout, a healthy store would appear not to recover.
const leastTimeoutRoundTrips = 5

func (s *Spec) checkZones(system harness.System) error {
	if s.OpTimeout < leastTimeoutRoundTrips*s.longestRoundTrip() {
		return fmt.Errorf("--op-timeout %v is too short for these zones: use about %v",
			s.OpTimeout, timeoutRoundTrips*s.longestRoundTrip())
	}
	_, err := s.placeZones(system)
	return err
}

// Zones returns the zones of the run, with the nodes that join later. It returns nil if there are none.
func (r *Run) Zones() harness.Zones {
	zones, _ := r.spec.placeZones(r.deployed.System) // the run is valid
	for _, e := range r.schedule {
		if f, ok := e.Fault.(harness.Reconfiguration); ok {
			zones = zones.After(f.Change())
		}
	}
	for spare := range r.spares() { // a shrunk schedule may leave some unused
		zones = zones.After(harness.Change{Add: []int{r.spec.Nodes + spare}})
	}
	return zones
}
