package runner

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
)

// wedged is a store whose node 0 is never ready after a restart, and whose node 1 may refuse to restart.
type wedged struct {
	gossip
	crashes bool
	boots   [3]int
}

func (s *wedged) Boot(h sim.Host) (sim.Node, error) {
	if s.boots[h.ID()]++; s.crashes && h.ID() == 1 && s.boots[1] > 1 {
		return nil, errors.New("corrupt log")
	}
	h.Logf("FATAL: start %d cannot join", s.boots[h.ID()])
	return s.gossip.Boot(h)
}

func (s *wedged) Serves(_ context.Context, _ *sim.World, node int) error {
	if node == 0 && s.boots[0] > 1 {
		return errors.New("no quorum")
	}
	return nil
}

func TestOnlyAFailedRunStopsWaitingForANode(t *testing.T) {
	for want, c := range map[string]struct{ crashes, violated bool }{
		"(--start-timeout)":           {},
		"node 1 has crashed for good": {crashes: true},
		"a claim was already broken":  {violated: true},
	} {
		system, test := &wedged{crashes: c.crashes}, simTest(1)
		test.System, test.Workload.Generator = system, gen.Rate(10, mix())
		test.StartTimeout, test.RecoverWithin = time.Minute, time.Second
		test.Faults = []harness.Episode{{For: time.Second, Fault: kill(0)}, {For: time.Second, Fault: kill(1)}}
		w, err := sim.New(sim.Config{System: system, Nodes: 3})
		require.NoError(t, err)
		out, err := harness.Run(t.Context(), test, w,
			harness.Options{Violated: func(*history.History) bool { return c.violated }})
		require.NoError(t, errors.Join(err, w.Close(t.Context())))
		require.Contains(t, strings.Join(out.Account.Warnings, "\n"), want)
		if !c.violated {
			require.Contains(t, out.Account.Rejoins[len(out.Account.Rejoins)-1].Error, "; it logged: FATAL: start 2 cannot join")
		}
		require.Equal(t, c.crashes || c.violated, time.Duration(out.History.End()) < test.StartTimeout, want)
	}
}
