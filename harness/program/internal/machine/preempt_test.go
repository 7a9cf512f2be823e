package machine

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestDelaysAreBoundedInTrueTime(t *testing.T) {
	const lifetime = 10 * time.Second
	for _, clock := range []harness.Clock{{}, {Monotonic: true, Drift: -0.99}} {
		c, _ := newCluster(t, 1, 1)
		m := c.Machine(0)
		m.SetClock(clock)
		p := &process{m: m, c: c, rand: rand.NewChaCha8([32]byte{}), preempter: &preempter{sites: map[uint16]site{}}}
		answer, total := make(memory, 16), time.Duration(0)
		for site := uint64(0); p.now < int64(lifetime); site, p.now = site+1, p.now+int64(time.Millisecond) {
			preempt(p, answer, []uint64{site % 100, atSync, 0, 8})
			if delay := int64(answer.uint64(8)); delay > 0 {
				took := time.Duration(m.clocks.When(p.monotonic()+delay) - p.now)
				require.Less(t, took, maxDelay+time.Microsecond)
				total += took
			}
		}
		require.InEpsilon(t, lifetime/delayShare, total, 0.02)
	}
}
