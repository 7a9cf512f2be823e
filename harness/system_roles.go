package harness

import (
	"context"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// A Role is a group of nodes that do the same job, such as "primary" or "sentinel".
type Role struct {
	// Name is one word. Faults can target it, as in "kill:sentinel".
	Name string `json:"name"`
	// Nodes are the numbers of its nodes, ascending.
	Nodes []int `json:"nodes"`
	// NoClients means that its nodes hold no data and serve no operations. No client is opened for
	// them and they are not inspected, but faults still reach them.
	NoClients bool `json:"no_clients,omitempty"`
}

// A RoleSystem is a [System] whose nodes have different roles.
type RoleSystem interface {
	System
	// Roles assigns each node of a cluster of the given size to exactly one role. It returns an error
	// if the system cannot have that size.
	Roles(nodes int) ([]Role, error)
}

// RolesOf returns the validated roles of a cluster, or nil if the system has none.
func RolesOf(s System, nodes int) ([]Role, error) {
	rs, ok := s.(RoleSystem)
	if !ok {
		return nil, nil
	}
	roles, err := rs.Roles(nodes)
	if err != nil {
		return nil, fmt.Errorf("%s cannot have %s: %w", s.Name(), textfmt.Plural(nodes, "node"), err)
	}
	if len(roles) == 0 {
		return nil, nil
	}
	var assigned []int
	for i, role := range roles {
		if err := textfmt.CheckName("a role of "+s.Name(), role.Name); err != nil {
			return nil, err
		}
		if slices.ContainsFunc(roles[:i], func(r Role) bool { return r.Name == role.Name }) {
			return nil, fmt.Errorf("%s has two roles named %s", s.Name(), role.Name)
		}
		assigned = append(assigned, role.Nodes...)
	}
	slices.Sort(assigned)
	for node := range max(nodes, len(assigned)) {
		if len(assigned) != nodes || assigned[node] != node {
			return nil, fmt.Errorf("the roles of %s have the nodes %v: assign each of the nodes 0 to %d exactly once",
				s.Name(), assigned, nodes-1)
		}
	}
	if !slices.ContainsFunc(roles, func(r Role) bool { return !r.NoClients && len(r.Nodes) > 0 }) {
		return nil, fmt.Errorf("no role of %s serves clients", s.Name())
	}
	return roles, nil
}

// RoleOf returns the role of a node, or the zero Role if it has none. A node that joins a running
// cluster has none, and serves clients.
func RoleOf(roles []Role, node int) Role {
	for _, role := range roles {
		if slices.Contains(role.Nodes, node) {
			return role
		}
	}
	return Role{}
}

// Serving returns those of the nodes that serve clients.
func Serving(roles []Role, nodes []int) []int {
	return slices.DeleteFunc(slices.Clone(nodes), func(n int) bool { return RoleOf(roles, n).NoClients })
}

// A StateSystem is a [System] whose nodes are in states that change during a run and that faults
// can target, as in "pause:donor". A [Led] system has the states leader and follower without it.
type StateSystem interface {
	System
	// States lists the names of the states. Each is one word.
	States() []string
	// InState reports whether a running node is in a state. It must not contact other nodes.
	InState(ctx context.Context, w World, node int, state string) (bool, error)
}

// Follower is the state of every running node of a [Led] system but its leader. A [StateSystem] that
// lists a state of this name defines it itself.
const Follower = "follower"

// StatesOf returns the states that faults can target in a system, apart from the leader of a [Led] one.
func StatesOf(s System) []string {
	states := declaredStates(s)
	if _, led := s.(Led); led && !slices.Contains(states, Follower) {
		return append(slices.Clone(states), Follower)
	}
	return states
}

func declaredStates(s System) []string {
	if states, ok := s.(StateSystem); ok {
		return states.States()
	}
	return nil
}
