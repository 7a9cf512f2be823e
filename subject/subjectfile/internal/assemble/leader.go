package assemble

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/cluster"
	"github.com/assay-chaos/assay/internal/domain/leaderrule"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
)

// leader translates the key leader into [cluster.Spec.Leader].
func (a *assembler) leader(l *format.Leader) (func(context.Context, cluster.Target) (int, error), error) {
	switch {
	case l.Query+l.HTTP == "" && l.Run.IsZero():
		return nil, errors.New("leader needs one of query, run and http")
	case l.On == "others":
		return nil, errors.New("leader.on must be a role, or all")
	}
	s := &step{Step: format.Step{Query: l.Query, Run: l.Run, HTTP: l.HTTP, Port: l.Port, On: l.On}, a: a}
	if err := s.validate(checking); err != nil {
		return nil, err
	}
	rule, err := leaderrule.New(leaderrule.Options{Field: l.Field, ID: l.ID, Expect: l.Expect})
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, t cluster.Target) (int, error) {
		in := scopeOf(t)
		asked, err := s.nodes(in)
		if err != nil {
			return -1, err
		}
		if !slices.Contains(asked, t.Node) || l.On == "" && !t.Nodes[t.Node].Serves {
			return -1, errors.New("not asked")
		}
		out, err := s.once(ctx, t, in)
		switch out = strings.TrimSpace(out); {
		case err != nil:
			return -1, err
		case l.Field+l.Expect != "":
			return rule.Read(out, t.Nodes, t.Node)
		case l.Query != "" && out == "":
			return -1, errors.New("the query returned nothing")
		}
		return leaderrule.Claim(out, t.Node)
	}, nil
}
