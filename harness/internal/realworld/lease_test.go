package realworld

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &member{}
		var killed lease
		var healed atomic.Int32
		set := func(d time.Duration) {
			n.mu.Lock()
			defer n.mu.Unlock()
			killed.set(n, d, func() { healed.Add(1) })
		}
		set(time.Second)
		time.Sleep(999 * time.Millisecond)
		require.EqualValues(t, 0, healed.Load())
		set(time.Second) // renewed
		time.Sleep(999 * time.Millisecond)
		require.EqualValues(t, 0, healed.Load())
		time.Sleep(2 * time.Millisecond)
		require.EqualValues(t, 1, healed.Load())

		set(time.Second)
		n.mu.Lock()
		killed.end()
		n.mu.Unlock()
		time.Sleep(time.Minute)
		require.EqualValues(t, 1, healed.Load(), "a lease that ended heals nothing")
	})
}

// TestLeaseEndsWhileItsHealingWaits lets the deadline pass while the node is
// being changed: the change has the last word. A mutex does not tell synctest
// that it blocks, so this takes real time.
func TestLeaseEndsWhileItsHealingWaits(t *testing.T) {
	n := &member{}
	var killed lease
	healed := make(chan bool, 1)
	n.mu.Lock()
	killed.set(n, time.Millisecond, func() { healed <- true })
	time.Sleep(20 * time.Millisecond)
	killed.end()
	n.mu.Unlock()
	select {
	case <-healed:
		t.Fatal("a lease that ended healed all the same")
	case <-time.After(20 * time.Millisecond):
	}
}
