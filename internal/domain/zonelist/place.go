package zonelist

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Unplaced returns the zones without their nodes.
func (l List) Unplaced() (zones harness.Zones) {
	for _, name := range l.names {
		z := harness.Zone{Name: name, Clients: name == l.clients, RoundTrips: map[string]time.Duration{}}
		for _, other := range l.names {
			if other != name {
				z.RoundTrips[other] = l.between(name, other)
			}
		}
		zones = append(zones, z)
	}
	return zones
}

// Place returns the zones of a cluster, or nil if the list has none.
func (l List) Place(nodes int, roles []harness.Role) (harness.Zones, error) {
	zones := l.Unplaced()
	if zones == nil {
		return nil, nil
	}
	owners, sharing, err := l.owners(zones, roles)
	if err != nil {
		return nil, err
	}
	turn := 0
	for node := range nodes {
		home := owners[fmt.Sprint("n", node)]
		if home == nil {
			home = owners[harness.RoleOf(roles, node).Name]
		}
		if home == nil && sharing == nil {
			return nil, fmt.Errorf("n%d is in no zone: list it, or leave a zone without a list of nodes", node)
		}
		if home == nil {
			home = sharing[turn%len(sharing)]
			turn++
		}
		home.Nodes = append(home.Nodes, node)
	}
	if nodes > 1 && len(zones.Delays()) == 0 {
		return nil, errors.New("all nodes and clients are in one zone, so nothing would be delayed")
	}
	return zones, nil
}

// owners returns the zone of each listed node and role, and the zones that share the remaining nodes.
func (l List) owners(
	zones harness.Zones, roles []harness.Role,
) (owners map[string]*harness.Zone, sharing []*harness.Zone, err error) {
	isRole := func(name string) bool {
		return slices.ContainsFunc(roles, func(r harness.Role) bool { return r.Name == name })
	}
	owners = map[string]*harness.Zone{}
	for i, name := range l.names {
		members := l.members[name]
		if members == nil && isRole(name) {
			members = []string{name}
		}
		if members == nil {
			sharing = append(sharing, &zones[i])
		}
		for _, member := range members {
			switch {
			case member == None:
			case !nodeForm.MatchString(member) && !isRole(member):
				return nil, nil, fmt.Errorf("the zone %s lists %s, which is neither a node nor a role", name, member)
			case owners[member] != nil:
				return nil, nil, fmt.Errorf("%s is placed twice, in %s and in %s", member, owners[member].Name, name)
			default:
				owners[member] = &zones[i]
			}
		}
	}
	return owners, sharing, nil
}
