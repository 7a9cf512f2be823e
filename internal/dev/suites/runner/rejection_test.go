package runner

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

func TestOnlyLastingRejectionsEndARun(t *testing.T) {
	busy := errors.New("the reply")
	invalid := harness.Definite(replylog.InvalidRequest{Err: busy})
	all := func(*history.Op) bool { return true }
	starting := func(o *history.Op) bool { return o.Call < int64(9900*ms) }
	for name, c := range map[string]struct {
		err                       error
		rejects                   func(*history.Op) bool
		fault, hangs, ends, warns bool
	}{
		"invalid":              {err: invalid, rejects: all, ends: true},
		"invalid with a fault": {err: invalid, rejects: all, fault: true, ends: true},
		"no change":            {err: busy, rejects: func(o *history.Op) bool { return !o.F.ReadOnly() }, ends: true},
		"busy with a fault":    {err: busy, rejects: all, fault: true, warns: true},
		"hang":                 {err: busy, rejects: all, hangs: true},
		"slow start":           {err: busy, rejects: starting},
		"slow start with 400":  {err: invalid, rejects: starting},
		"followers":            {err: invalid, rejects: func(o *history.Op) bool { return o.Node > 0 }},
		"contention":           {err: busy, rejects: func(o *history.Op) bool { return o.Arg%50 > 0 }},
	} {
		synctest.Test(t, func(t *testing.T) {
			test := newTest(&memSystem{invoke: func(ctx context.Context, _ int, _ string, op *history.Op) error {
				if c.hangs {
					<-ctx.Done()
				}
				if c.rejects(op) {
					return c.err
				}
				return nil
			}})
			test.Workload.Generator = gen.Rate(200, mix())
			test.Before, test.During, test.Recovery = 2*time.Second, 8*time.Second, 2*time.Second
			if c.fault {
				test.Faults = []harness.Episode{{For: time.Second, Fault: kill(0)}}
			}
			out, err := harness.Run(t.Context(), test, newMemWorld(t, 3), harness.Options{})
			require.NoError(t, err, name)
			require.Equal(t, c.ends, out.Stopped, name)
			require.Equal(t, c.ends, strings.HasSuffix(out.Account.EndedEarly, ": the reply"), name)
			require.Equal(t, c.warns, strings.Contains(strings.Join(out.Account.Warnings, ""), "without any fault"), name)
		})
	}
}
