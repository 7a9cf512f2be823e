package conformance

import (
	"context"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/suites/conformance/witness"
	"github.com/assay-chaos/assay/nemesis"
)

// siteCrash: exactly one of the armed nodes is down, and then has a new process.
func siteCrash(s *scene, f *nemesis.SiteCrash) {
	before := s.lookAtAll()
	var crash harness.Fault
	require.NoError(s, s.within(s.patience, func(ctx context.Context) error {
		crash, _ = f.Await(ctx, s.world, episode, forever)
		return nil
	}))
	require.Len(s, crash.Nodes(), 1)
	s.under(crash, func() { s.requireSilent(crash.Nodes()) })
	s.requireRestarted(crash.Nodes(), before)
}

// failpointDelay: a request that passes the failpoint takes that much longer.
func failpointDelay(s *scene, f *nemesis.Delay) {
	took := func() time.Duration {
		began := s.now()
		s.tell(f.Targets[0], witness.Request{Op: witness.Get})
		return s.now().Sub(began)
	}
	s.under(f, func() { require.GreaterOrEqual(s, took(), f.For) })
	require.Less(s, took(), f.For)
}
