package nemesis

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

const (
	rolePrefix  = "role="
	statePrefix = "state="
	zonePrefix  = "zone="
)

// The targets that name a place in the cluster. Every kind that has the option [Target] or
// [OneTarget] accepts them.
var (
	nodeTarget  = NewAmount("nI", parseNode)
	roleTarget  = NewAmount(rolePrefix+"ROLE", nameOf("a role"))
	stateTarget = NewAmount(statePrefix+"STATE", nameOf("a state"))
	zoneTarget  = NewAmount(zonePrefix+"ZONE", nameOf("a zone"))
	places      = []Option{nodeTarget.Option, roleTarget.Option, stateTarget.Option, zoneTarget.Option, partTarget.Option}
)

var nodeForm = regexp.MustCompile(`^n(0|[1-9]\d{0,3})$`)

func parseNode(word string) (int, error) {
	if !nodeForm.MatchString(word) {
		return 0, ErrOtherOption
	}
	return strconv.Atoi(word[1:])
}

func nameOf(what string) func(string) (string, error) {
	return func(name string) (string, error) { return name, textfmt.CheckName(what, name) }
}

func isPlace(word string) bool {
	return slices.ContainsFunc(places, func(o Option) bool { return o.matches(word) })
}

// draw returns a Draw from which the entry's options can be read.
func (s Spec) draw() Draw { return Draw{Variant: s.Variant, options: strings.Split(s.Options, ":")} }

// placed reports whether the entry names nodes, a zone, a role or a state.
func (d Draw) placed() bool { return slices.ContainsFunc(d.options, isPlace) }

// placeConflicts rejects targets that do not go together. A zone, a role and a state narrow each other.
func placeConflicts(d Draw) error {
	nodes := d.listedNodes()
	_, role := roleTarget.In(d)
	_, state := stateTarget.In(d)
	_, zone := zoneTarget.In(d)
	_, part := partTarget.In(d)
	switch several := slices.ContainsFunc(sizes[1:], d.Has); {
	case d.placed() && (d.Has(leader) || d.Has(same)), nodes != nil && (role || state || zone),
		part && (nodes != nil || role || state || zone || several):
		return errors.New("it has two targets: use two entries")
	case (len(nodes) == 1 || state) && several:
		return errors.New("a node or a state selects one node, and cannot have a size")
	case len(slices.Compact(nodes)) < len(nodes):
		return errors.New("it lists a node twice")
	}
	return nil
}

// elsewhere reports whether two entries name different nodes, roles or zones.
func (s Spec) elsewhere(other Spec) bool {
	if s.Options == "" || other.Options == "" {
		return false
	}
	a, b := s.draw().listedNodes(), other.draw().listedNodes()
	disjoint := a != nil && b != nil && len(common(a, b)) == 0
	return disjoint || differ(roleTarget, s, other) || differ(zoneTarget, s, other)
}

func differ[T comparable](a Amount[T], s, other Spec) bool {
	x, named := a.In(s.draw())
	y, namedToo := a.In(other.draw())
	return named && namedToo && x != y
}

// Role returns the role that the entry names, or "".
func (s Spec) Role() string {
	role, _ := roleTarget.In(s.draw())
	return role
}

// eligible returns the members among which an episode's nodes are drawn, or nil for all of them. A
// fault that needs clients or writes avoids the nodes that serve no clients, unless it names them.
func (l *plan) eligible(p *planned, d Draw) []int {
	if named := l.cluster.named(d, l.zones()); named != nil {
		return common(named, d.Members)
	}
	state, _ := stateTarget.In(d)
	losesData := builtin(p.kind.Name) == powerKind.Name && slices.Contains(losses, d.Variant) &&
		!d.Has("all") && !d.Has("majority")
	if l.cluster.Roles != nil &&
		(state == harness.Follower || namesClients(d) || builtin(p.kind.Name) == diskKind || losesData) {
		return common(harness.Serving(l.cluster.Roles, d.Members), d.Members)
	}
	return nil
}

// named returns the nodes that an entry lists, or those of its role and zone. It returns nil if the entry has
// no such target.
func (c Cluster) named(d Draw, zones harness.Zones) []int {
	role, hasRole := roleTarget.In(d)
	zone, hasZone := zoneTarget.In(d)
	switch {
	case hasRole && hasZone:
		return common(c.role(role), zoneNodes(zones, zone))
	case hasRole:
		return append([]int{}, c.role(role)...)
	case hasZone:
		return append([]int{}, zoneNodes(zones, zone)...)
	}
	return d.listedNodes()
}

// common returns the nodes that are in both lists. It is never nil.
func common(a, b []int) []int {
	return slices.DeleteFunc(append([]int{}, a...), func(n int) bool { return !slices.Contains(b, n) })
}
