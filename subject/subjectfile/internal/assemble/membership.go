package assemble

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/cluster"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
)

// membership translates the key membership.
func (a *assembler) membership(given *format.Membership) (*cluster.Membership, error) {
	changing, err := regexp.Compile(given.Changing)
	if err != nil {
		return nil, fmt.Errorf("membership.changing: %w", err)
	}
	list := &step{Step: given.List, a: a, follows: true}
	if err := list.validate(checking); err != nil {
		return nil, fmt.Errorf("membership.list: %w", err)
	}

	m := &cluster.Membership{List: func(ctx context.Context, t cluster.Target) (harness.Membership, error) {
		out, err := list.once(ctx, t, scopeOf(t))
		return harness.Membership{
			Nodes: list.membersIn(out, t), Changing: given.Changing != "" && changing.MatchString(out),
		}, err
	}}

	// Only these steps may use the aliases.
	first := &a.samples[0]
	defer func(own []string) { first.Aliases = own }(first.Aliases)
	first.Aliases = append(first.Aliases, cluster.MemberAlias)

	var errs [3]error
	m.Join, errs[0] = a.steps(withStart(given.Join), acting)
	m.Leave, errs[1] = a.steps(given.Leave, acting)
	if given.Replace != nil {
		first.Aliases = append(first.Aliases, cluster.LostAlias)
		m.Replace, errs[2] = a.steps(withStart(given.Replace), acting)
	}
	return m, cmp.Or(errs[:]...)
}

// withStart begins with the start of the new node, unless the steps have their own.
func withStart(steps []format.Step) []format.Step {
	if slices.ContainsFunc(steps, func(s format.Step) bool { return s.Start != "" }) {
		return steps
	}
	return append([]format.Step{{Start: normalStart}}, steps...)
}

// membersIn returns the nodes that the output of the step list has.
func (s *step) membersIn(out string, t cluster.Target) (members []int) {
	if s.Expect == "" {
		return t.Nodes.NamedIn(out)
	}

	for node := range t.Nodes {
		if s.checkOutput(out, scopeOf(t.At(node))) == nil {
			members = append(members, node)
		}
	}
	return members
}
