package conformance

import (
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/suites/conformance/witness"
	"github.com/assay-chaos/assay/nemesis"
)

// beyondLimit makes a request that needs more than a limit allows, and gives feel what comes of it.
// The other nodes must manage it meanwhile, and the same node afterwards. Proofs come last, since
// an idle witness does not reach the limit.
func (s *scene) beyondLimit(f *nemesis.Shortage, q witness.Request, feel func(witness.Reply, error)) {
	require.NoError(s, s.apply(f, forever))
	s.tell(f.Targets[0], look)
	feel(s.try(s.patience, f.Targets[0], q))
	s.tell(without(s.members, f.Targets)[0], q)
	s.prove(f.ProveApplied)
	s.prove(f.ProveInForce)
	s.heal(f)
	s.prove(f.ProveHealed)
	s.await(f.Targets[0])
	s.tell(f.Targets[0], q)
}

// cpu: a computation takes as long as its share demands, less the scheduler's periods at either end.
func cpu(s *scene, f *nemesis.Shortage) {
	const work, period = 200 * time.Millisecond, 100 * time.Millisecond
	f.Limit.Share = 0.2
	s.beyondLimit(f, witness.Request{Op: witness.Spin, N: int(work)}, func(r witness.Reply, err error) {
		require.NoError(s, err)
		require.GreaterOrEqual(s, r.Took, time.Duration(float64(work)/f.Limit.Share)-3*period)
	})
}

// memory: a process that takes too much is killed, which is told as that. A real machine must have no swap.
func memory(s *scene, f *nemesis.Shortage) {
	const limit = 32 << 20
	f.Limit = harness.Limit{Of: harness.Memory, Bytes: limit}
	before := s.lookAtAll()
	s.beyondLimit(f, witness.Request{Op: witness.Allocate, N: 2 * limit}, func(witness.Reply, error) { s.requireSilent(f.Targets) })
	s.requireRestarted(f.Targets, before)
	crashes, err := s.world.Crashes(s.ctx)
	require.NoError(s, err)
	require.Len(s, crashes, 1)
	require.Contains(s, crashes[0].How, harness.OOMKilled)
}

// descriptors: a process can open half of Spare more files, and gets EMFILE for twice as many.
func descriptors(s *scene, f *nemesis.Shortage) {
	f.Limit.Spare = 32
	s.beyondLimit(f, witness.Request{Op: witness.Open, N: 2 * f.Limit.Spare}, func(r witness.Reply, err error) {
		require.NoError(s, err)
		require.Equal(s, "EMFILE", r.Err)
		s.tell(f.Targets[0], witness.Request{Op: witness.Open, N: f.Limit.Spare / 2})
	})
}
