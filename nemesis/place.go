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
)

// The targets that name a place in the cluster. Every kind that has the option [Target] or
// [OneTarget] accepts them.
var (
	nodeTarget  = NewAmount("nI", parseNode)
	roleTarget  = NewAmount(rolePrefix+"ROLE", nameOf("a role"))
	stateTarget = NewAmount(statePrefix+"STATE", nameOf("a state"))
	places      = []Option{nodeTarget.Option, roleTarget.Option, stateTarget.Option}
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

// placed reports whether the entry names a node, a role or a state.
func (d Draw) placed() bool { return slices.ContainsFunc(d.options, isPlace) }

// placeConflicts rejects targets that do not go together. Only a role can have a size or a state.
func placeConflicts(d Draw) error {
	_, node := nodeTarget.In(d)
	_, role := roleTarget.In(d)
	_, state := stateTarget.In(d)
	switch several := slices.ContainsFunc(sizes[1:], d.Has); {
	case (node || role || state) && (d.Has(leader) || d.Has(same)), node && (role || state):
		return errors.New("it has two targets: use two entries")
	case (node || state) && several:
		return errors.New("a node or a state selects one node, and cannot have a size")
	}
	return nil
}

// elsewhere reports whether two entries name different nodes or different roles.
func (s Spec) elsewhere(other Spec) bool {
	return s.Options != "" && other.Options != "" && (differ(nodeTarget, s, other) || differ(roleTarget, s, other))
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
	if node, ok := nodeTarget.In(d); ok {
		return common([]int{node}, d.Members)
	}
	if role, ok := roleTarget.In(d); ok {
		return common(l.cluster.role(role), d.Members)
	}
	state, _ := stateTarget.In(d)
	losesData := builtin(p.kind.Name) == powerKind.Name && slices.Contains(losses, d.Variant) &&
		!d.Has("all") && !d.Has("majority")
	if l.cluster.Roles != nil &&
		(state == harness.Follower || d.Has(ofClients) || builtin(p.kind.Name) == diskKind || losesData) {
		return common(harness.Serving(l.cluster.Roles, d.Members), d.Members)
	}
	return nil
}

// common returns the nodes that are in both lists. It is never nil.
func common(a, b []int) []int {
	return slices.DeleteFunc(append([]int{}, a...), func(n int) bool { return !slices.Contains(b, n) })
}
