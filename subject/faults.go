package subject

import (
	"cmp"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/domain/zonelist"
	"github.com/assay-chaos/assay/nemesis"
)

// Cluster returns what a fault list can refer to in the setting at a size. Zero means the default size.
func (set *Setting) Cluster(nodes int) nemesis.Cluster {
	system, nodes := set.System, cmp.Or(nodes, set.Nodes, 3)
	if set.Deploy != nil {
		system = set.Deploy(Deployment{Nodes: nodes, OpTimeout: time.Second}).System
	} else if system == nil && set.Quorums != "" {
		system = set.withDefaultQuorums(nodes)
	}
	c := nemesis.ClusterOf(system, nodes)
	list, _ := zonelist.Parse(set.Zones) // Validate reports the error
	zones, err := list.Place(nodes, c.Roles)
	if err != nil { // the names are valid at every size
		zones = list.Unplaced()
	}
	c.Zones = zones
	return c
}

// vocabularySizes is the largest cluster in which the name of a role is looked up.
const vocabularySizes = 16

// inSomeCluster calls use with the setting's cluster of a size and, until it succeeds, with those of
// other sizes, because a role may exist only in some. The error is that of the first cluster that
// has roles.
func (set *Setting) inSomeCluster(nodes int, use func(nemesis.Cluster) error) error {
	c := set.Cluster(nodes)
	first, hasRoles := use(c), c.Roles != nil
	for size := 1; first != nil && size <= vocabularySizes; size++ {
		if c = set.Cluster(size); c.Roles == nil {
			continue
		}
		if err := use(c); err == nil || !hasRoles {
			first, hasRoles = err, true
		}
	}
	return first
}

// Canonical resolves the bare names of the setting's roles and states in a fault list; see
// [nemesis.Cluster.Canonical].
func (set *Setting) Canonical(list string, nodes int) (canonical string, err error) {
	if list == "" {
		return "", nil
	}
	err = set.inSomeCluster(nodes, func(c nemesis.Cluster) (err error) {
		canonical, err = c.Canonical(list)
		return err
	})
	return canonical, err
}

// Canonical is [Setting.Canonical] for one of the subject's settings. It also resolves a name that
// only other settings have, so that a campaign can omit the fault where it does not apply.
func (s *Subject) Canonical(set *Setting, list string, nodes int) (string, error) {
	canonical, err := set.Canonical(list, nodes)
	for i := 0; err != nil && i < len(s.Settings); i++ {
		if other, otherErr := s.Settings[i].Canonical(list, nodes); otherErr == nil {
			return other, nil
		}
	}
	return canonical, err
}

// parseFaults parses a fault list that may have the bare names of roles and states.
func (set *Setting) parseFaults(list string) ([]nemesis.Spec, error) {
	canonical, err := set.Canonical(list, 0)
	if err != nil {
		return nil, err
	}
	return nemesis.Parse(canonical)
}

// checkFaults returns an error if one of the setting's own lists is invalid, or names something that
// the system lacks.
func (set *Setting) checkFaults(list string) error {
	faults, err := set.parseFaults(list)
	for i := 0; err == nil && i < len(faults); i++ {
		err = set.inSomeCluster(0, func(c nemesis.Cluster) error { return c.CheckNames(faults[i]) })
	}
	return err
}

// inOtherRoles returns f restricted to each of the setting's roles, if f has no target of its own
// and what excludes it is specific to roles.
func (set *Setting) inOtherRoles(f nemesis.Spec, never []nemesis.Spec) (all []nemesis.Spec) {
	if !slices.ContainsFunc(never, func(n nemesis.Spec) bool { return n.Role() != "" && f.Overlaps(n) }) {
		return nil
	}
	for _, role := range set.Cluster(0).RoleNames() {
		if narrow, ok := f.With("role=" + role); ok && !overlapsAny(never)(narrow) {
			all = append(all, narrow)
		}
	}
	return all
}
