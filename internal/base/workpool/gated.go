package workpool

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/internal/base/warm"
)

// seat is a job of a pool that has a gate.
type seat struct {
	steady, alone, overlapped atomic.Bool

	turn     chan struct{} // closed when the job is alone
	giveTurn func()
	delivery Delivery // valid once it has ended
	ended    bool
}

type seatKey struct{}

// Steady reports that the job of ctx has finished starting. A pool with a gate overlaps no jobs until one has done so,
// because the first may build what all of them need, or show that none can start.
func Steady(ctx context.Context) {
	if s, ok := ctx.Value(seatKey{}).(*seat); ok {
		s.steady.Store(true)
	}
}

// Alone waits until the other jobs of a pool with a gate have ended, or ctx is done. Until the caller ends, its pool
// starts no job, and each other pool of the gate runs only one.
func Alone(ctx context.Context) {
	s, ok := ctx.Value(seatKey{}).(*seat)
	if !ok {
		return
	}

	s.alone.Store(true)
	select {
	case <-s.turn:
	case <-ctx.Done():
	}
}

// Overlapped reports whether the job of ctx has shared the machine with another job of a pool with a gate.
func Overlapped(ctx context.Context) bool {
	s, ok := ctx.Value(seatKey{}).(*seat)
	return ok && s.overlapped.Load() && !s.alone.Load()
}

// gatedRun is the state of [Pool.Run] with a gate.
type gatedRun struct {
	Pool
	pending   []*seat // undelivered, in the order of their starts
	warmedUp  bool    // some job has been steady
	exhausted bool    // the source has had no job since the latest delivery
	ended     chan *seat
	jobs      sync.WaitGroup
}

func (p Pool) runGated(ctx context.Context, next func() Job) {
	g := &gatedRun{Pool: p, ended: make(chan *seat, p.Workers())}
	ctx, release := warm.With(ctx)
	ctx, cancel := context.WithCancel(ctx)

	// These are deferred, because a delivery may end the goroutine.
	defer release()
	defer p.Gate.report(g, occupancy{})
	defer g.jobs.Wait()
	defer cancel()

	for g.deliverEnded() {
		if g.admit() && ctx.Err() == nil {
			g.start(ctx, next())
		}
		if len(g.pending) == 0 {
			return
		}

		select {
		case s := <-g.ended:
			s.ended = true
		case <-time.After(gateInterval / 5):
		}
	}

	cancel()
	g.jobs.Wait()
	for _, s := range g.pending {
		if p.Drain && s.delivery != nil {
			s.delivery()
		}
	}
}

// admit reports whether another job may start. It also lets the first job that waits in [Alone] proceed.
func (g *gatedRun) admit() bool {
	o := g.occupancy()
	g.Gate.report(g, o)
	if o.running == 0 {
		return true
	}

	if !g.Gate.drained() {
		for _, s := range g.pending {
			s.overlapped.Store(true)
		}
	} else if o.alone == o.running {
		g.pending[0].giveTurn()
	}
	return g.warmedUp && !g.exhausted && o.running < g.Workers() && g.Gate.admits(g.Workers())
}

func (g *gatedRun) occupancy() (o occupancy) {
	for _, s := range g.pending {
		if s.ended {
			continue
		}

		o.running++
		if s.alone.Load() {
			o.alone++
		}
		if s.steady.Load() {
			g.warmedUp = true
		} else {
			o.starting++
		}
	}
	return o
}

func (g *gatedRun) start(ctx context.Context, job Job) {
	if job == nil {
		g.exhausted = true
		return
	}

	s := &seat{turn: make(chan struct{})}
	s.giveTurn = sync.OnceFunc(func() { close(s.turn) })
	s.overlapped.Store(len(g.pending) > 0)
	g.pending = append(g.pending, s)
	g.jobs.Go(func() {
		s.delivery = job(context.WithValue(ctx, seatKey{}, s))
		g.ended <- s
	})
}

// deliverEnded delivers the jobs that have ended, as far as the order permits. It returns false if the series is over.
func (g *gatedRun) deliverEnded() (proceed bool) {
	for {
		i := slices.IndexFunc(g.pending, func(s *seat) bool { return s.ended })
		if i < 0 || (i > 0 && !g.Unordered) {
			return true
		}

		deliver := g.pending[i].delivery
		g.pending = slices.Delete(g.pending, i, i+1)
		g.exhausted = false
		if deliver == nil || !deliver() {
			return false
		}
	}
}
