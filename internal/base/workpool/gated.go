package workpool

import (
	"context"
	"sync"
	"time"
)

// A Gate decides how many jobs a pool runs at a time.
type Gate interface {
	// Reset begins a new measurement.
	Reset()
	// Admits reports whether the machine has room for one job more than those that have run since the
	// previous call of either method.
	Admits(running int) bool
}

// gateInterval is the length of a gate's measurements.
const gateInterval = time.Second

// seat is a job of a pool that has a gate.
type seat struct {
	steady   func()
	first    chan struct{} // closed when all earlier jobs were delivered
	done     chan struct{}
	delivery Delivery // valid after done
	ended    bool     // the pool has seen it end
}

type seatKey struct{}

// Steady reports that the job of ctx has finished starting, so that its load can be measured. Until then, a
// pool with a gate starts no other job. In other pools it has no effect.
func Steady(ctx context.Context) {
	if s, ok := ctx.Value(seatKey{}).(*seat); ok {
		s.steady()
	}
}

// Alone waits until a pool with a gate has delivered all earlier jobs, or ctx is done. The caller must not be
// steady yet. If it uses the returned context from then on, no other job starts before it ends.
func Alone(ctx context.Context) context.Context {
	s, ok := ctx.Value(seatKey{}).(*seat)
	if !ok {
		return ctx
	}
	select {
	case <-s.first:
	case <-ctx.Done():
	}
	return context.WithValue(ctx, seatKey{}, nil)
}

// gatedRun is the state of [Pool.Run] with a gate.
type gatedRun struct {
	Pool
	pending       []*seat // undelivered, in the order of their starts
	running       int
	starting      *seat // the job that is not yet steady
	exhausted     bool  // the source has had no job since the latest delivery
	steady, ended chan *seat
	jobs          sync.WaitGroup
}

func (p Pool) runGated(ctx context.Context, next func() Job) {
	g := gatedRun{Pool: p, steady: make(chan *seat), ended: make(chan *seat, p.Workers())}
	ctx, cancel := context.WithCancel(ctx)
	defer g.jobs.Wait() // deferred, because a delivery may end the goroutine
	defer cancel()
	admitted := true
	for g.deliverEnded() {
		if admitted && ctx.Err() == nil {
			g.start(ctx, next())
		}
		if g.running == 0 {
			return
		}
		admitted = g.wait()
	}
	cancel()
	for _, s := range g.pending {
		<-s.done
		if p.Drain && s.delivery != nil {
			s.delivery()
		}
	}
}

func (g *gatedRun) start(ctx context.Context, job Job) {
	if job == nil {
		g.exhausted = true
		return
	}
	s := &seat{first: make(chan struct{}), done: make(chan struct{})}
	s.steady = sync.OnceFunc(func() {
		go func() { // the job must not wait for a delivery
			select {
			case g.steady <- s:
			case <-s.done:
			}
		}()
	})
	if len(g.pending) == 0 {
		close(s.first)
	}
	g.pending = append(g.pending, s)
	g.starting = s
	g.running++
	g.jobs.Go(func() {
		s.delivery = job(context.WithValue(ctx, seatKey{}, s))
		close(s.done)
		g.ended <- s
	})
}

// wait handles one event, and reports whether another job may start.
func (g *gatedRun) wait() (admitted bool) {
	var measured <-chan time.Time
	if g.starting == nil && !g.exhausted && g.running < g.Workers() {
		measured = time.After(gateInterval)
	}
	var s *seat
	select {
	case <-measured:
		return g.Gate.Admits(g.running)
	case s = <-g.steady:
	case s = <-g.ended:
		s.ended = true
		g.running--
	}
	if s == g.starting {
		g.starting = nil
	}
	g.Gate.Reset()
	return g.running == 0
}

// deliverEnded delivers the jobs up to the first that is still running. It returns false if the series is over.
func (g *gatedRun) deliverEnded() (proceed bool) {
	for len(g.pending) > 0 && g.pending[0].ended {
		deliver := g.pending[0].delivery
		g.pending = g.pending[1:]
		g.exhausted = false
		if deliver == nil || !deliver() {
			return false
		}
		if len(g.pending) > 0 {
			close(g.pending[0].first)
		}
	}
	return true
}
