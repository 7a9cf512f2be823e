package harness

import (
	"fmt"
	"slices"
	"time"
)

// A Zone is a group of nodes that are close to each other, such as a data centre.
type Zone struct {
	// Name is one word. Faults can target it, as in "partition:zone=east".
	Name string `json:"name"`
	// Nodes are the numbers of its nodes, ascending. They include those that join later.
	Nodes []int `json:"nodes"`
	// Clients places all clients in this zone. If no zone has them, clients reach every node without delay.
	Clients bool `json:"clients,omitempty"`
	// RoundTrips is the round-trip time to each other zone, by name. A message to that zone takes half of it,
	// in addition to the world's own latency and to any fault.
	RoundTrips map[string]time.Duration `json:"round_trips_ns"`
}

// Zones are all zones of a cluster.
type Zones []Zone

// Names returns the names of the zones.
func (zones Zones) Names() (names []string) {
	for _, z := range zones {
		names = append(names, z.Name)
	}
	return names
}

// Of returns the zone of a node or of the [Clients], or nil if there is none.
func (zones Zones) Of(end int) *Zone {
	for i, z := range zones {
		if slices.Contains(z.Nodes, end) || (end == Clients && z.Clients) {
			return &zones[i]
		}
	}
	return nil
}

// Delays returns the one-way delay of every link that leads from one zone to another.
func (zones Zones) Delays() map[Link]time.Duration {
	var ends []int
	for _, z := range zones {
		ends = append(ends, z.Nodes...)
		if z.Clients {
			ends = append(ends, Clients)
		}
	}
	delays := map[Link]time.Duration{}
	for _, from := range ends {
		for _, to := range ends {
			if a, b := zones.Of(from), zones.Of(to); a != b {
				delays[Link{From: from, To: to}] = a.RoundTrips[b.Name] / 2
			}
		}
	}
	return delays
}

// clientRoundTrip returns the longest round-trip time from the clients to a zone, or 0.
func (zones Zones) clientRoundTrip() (longest time.Duration) {
	if home := zones.Of(Clients); home != nil {
		for _, roundTrip := range home.RoundTrips {
			longest = max(longest, roundTrip)
		}
	}
	return longest
}

// timeOfPoll returns the time that counts against a deadline for a poll of the replicas. Distant clients read so
// slowly that the replicas may have agreed in time after a poll began.
func (zones Zones) timeOfPoll(began, ended int64) int64 {
	if zones.clientRoundTrip() > 0 {
		return began
	}
	return ended
}

// After returns the zones with the nodes that a change adds. A replacement is in the zone of the node that it
// replaces. Any other node joins the smallest zone that has nodes.
func (zones Zones) After(c Change) Zones {
	zones = slices.Clone(zones)
	for i, node := range c.Add {
		home := zones.smallest()
		if i < len(c.Remove) {
			home = zones.Of(c.Remove[i])
		}
		if home != nil && zones.Of(node) == nil {
			home.Nodes = append(slices.Clone(home.Nodes), node)
			slices.Sort(home.Nodes)
		}
	}
	return zones
}

func (zones Zones) smallest() (smallest *Zone) {
	for i, z := range zones {
		if len(z.Nodes) > 0 && (smallest == nil || len(z.Nodes) < len(smallest.Nodes)) {
			smallest = &zones[i]
		}
	}
	return smallest
}

// validate checks the zones of a world with that many nodes, including spares.
func (zones Zones) validate(nodes int) error {
	var placed []int
	for i, z := range zones {
		placed = append(placed, z.Nodes...)
		for _, other := range zones[:i] {
			switch roundTrip := z.RoundTrips[other.Name]; {
			case z.Name == other.Name:
				return fmt.Errorf("two zones are named %q", z.Name)
			case z.Clients && other.Clients:
				return fmt.Errorf("the zones %q and %q both have the clients", other.Name, z.Name)
			case roundTrip <= 0 || roundTrip != other.RoundTrips[z.Name]:
				return fmt.Errorf("the zones %q and %q need the same positive round-trip time", other.Name, z.Name)
			}
		}
	}
	slices.Sort(placed)
	for node := range nodes {
		if len(placed) != nodes || placed[node] != node {
			return fmt.Errorf("the zones have the nodes %v: place each of the nodes 0 to %d once", placed, nodes-1)
		}
	}
	return nil
}
