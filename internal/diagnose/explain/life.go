package explain

import (
	"context"
	"errors"

	"github.com/assay-chaos/assay/internal/base/redact"
	"github.com/assay-chaos/assay/internal/diagnose/life"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// follow replays a run of programs with a record of its file operations, and adds the life of the bytes if they
// bear on the failure.
func (x *explainer) follow(ctx context.Context) error {
	c := life.Open(x.run, x.broken)
	if c == nil {
		return nil
	}
	// Without damage a ranking is likely, and its variant of the programs serves this replay too.
	out, err := experiment.Execute(ctx, x.spec, experiment.Options{Clients: x.Execution.Clients,
		Building: x.Execution.Building, Files: &c.Log, Counted: !c.HitFiles()})
	if out == nil || ctx.Err() != nil {
		return errors.Join(err, ctx.Err())
	}
	if !x.run.Verdicts.Judged(out.Run.History) || !x.kind.In(out.Results) {
		return ErrChanged
	}
	x.origin, x.verified = out.Run.Start, true
	l := c.Follow(x.origin)
	if l == nil {
		return nil
	}
	clean := redact.New(x.spec.Subject.Secrets).Text
	l.Path = clean(l.Path)
	for i := range l.Steps {
		s := &l.Steps[i]
		s.Path, s.From, s.Detail = clean(s.Path), clean(s.From), clean(s.Detail)
		s.Stack.Redact(clean)
	}
	// After damage, all recovery code would stand out in a ranking.
	x.result.Life, x.ranks = l, l.Faults == nil
	return nil
}
