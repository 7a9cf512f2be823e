package exec

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
)

// idleFor is how long a pool keeps a process that no client uses.
const idleFor = time.Minute

// pools has a *pool for each way to start a client. It is not part of a Driver, which is a plain value.
var pools sync.Map

// A pool keeps the processes that no client uses. A run reopens a client within the time limit of one
// operation, which can be much shorter than a program needs to start. The start therefore continues in
// the pool, and a later attempt finds it finished.
type pool struct {
	answered sync.Map // the requests to which some process has sent a valid reply
	// silent is the permanent error of a program that never answered hello. It is kept for idleFor,
	// because finding it takes the whole start timeout.
	silent atomic.Pointer[error]

	mu     sync.Mutex
	spares []*spare
}

// A spare is a process that is being prepared for its next client, or is prepared.
type spare struct {
	*process
	*preparation
	addr string // of the node that it is still connecting to, if any
}

type preparation struct {
	done chan struct{} // closed at the end of the preparation
	err  error         // set before done is closed; the process has then been killed
}

func (d Driver) pool() *pool {
	p, _ := pools.LoadOrStore(fmt.Sprintf("%q %q %q %v", d.Command, d.Dir, d.environment(), d.StartTimeout), new(pool))
	return p.(*pool)
}

// prepare runs f in the background. The process is killed if f fails.
func prepare(p *process, addr string, f func() error) *spare {
	s := &spare{p, &preparation{done: make(chan struct{})}, addr}
	go func() {
		if s.err = f(); s.err != nil {
			p.kill()
		}
		close(s.done)
	}()
	return s
}

func (s *spare) prepared() bool {
	select {
	case <-s.done:
		return true
	default:
		return false
	}
}

// put adds a spare, and retires it unless it is taken within idleFor of being prepared.
func (p *pool) put(s *spare) {
	entry := new(*s) // distinct from an earlier stay, whose timer may still run
	p.mu.Lock()
	p.spares = append(p.spares, entry)
	p.mu.Unlock()
	go func() {
		<-entry.done
		time.AfterFunc(idleFor, func() {
			if p.take(func(s *spare) bool { return s == entry }) != nil {
				entry.retire()
			}
		})
	}()
}

// take removes and returns the oldest spare that fits, or nil.
func (p *pool) take(fits func(*spare) bool) *spare {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.spares, fits)
	if i < 0 {
		return nil
	}
	s := p.spares[i]
	p.spares = slices.Delete(p.spares, i, i+1)
	return s
}

// acquire returns a process that has answered hello and has no connection, for a client of addr.
func (d Driver) acquire(ctx context.Context, addr string) (*process, error) {
	pool := d.pool()
	for {
		if err := pool.silent.Load(); err != nil {
			return nil, *err
		}
		s := pool.take((*spare).prepared)
		if s == nil { // a process that hangs at a different node must not delay this client
			s = pool.take(func(s *spare) bool { return s.addr == "" || s.addr == addr })
		}
		if s == nil {
			p, err := d.start()
			if err != nil {
				return nil, pool.permanentIfNew("hello", err)
			}
			s = prepare(p, "", func() error { return d.hello(p) })
		}
		select {
		case <-ctx.Done():
			pool.put(s)
			return nil, fmt.Errorf("the client %s is still starting or connecting: %w", d.name(), ctx.Err())
		case <-s.done:
		}
		if s.err != nil {
			return nil, s.err
		}
		if s.usable() {
			return s.process, nil
		}
		err := s.abort(errors.New("ended while it had no request"))
		if s.lastID == 1 { // a program that always ends after hello must not be started in a loop
			return nil, pool.permanentIfNew("open", err)
		}
	}
}

func (d Driver) hello(p *process) error {
	ctx, cancel := context.WithTimeout(context.Background(), d.startTimeout())
	defer cancel()
	r, err := p.call(ctx, request{Op: "hello", Protocol: protocolVersion})
	if err == nil {
		err = r.err("hello")
	}
	pool := d.pool()
	switch {
	case err == nil:
		pool.answered.Store("hello", true)
		return nil
	case !errors.Is(err, context.DeadlineExceeded):
		return pool.permanentIfNew("hello", err)
	}
	err = pool.permanentIfNew("hello", fmt.Errorf("the driver's start-timeout has expired: %w", err))
	if errors.Is(err, errors.ErrUnsupported) {
		pool.silent.Store(&err)
		time.AfterFunc(idleFor, func() { pool.silent.CompareAndSwap(&err, nil) })
	}
	return err
}

// release closes the connection of a process in the background, and keeps the process. If opening is not
// nil, the process is still connecting.
func (d Driver) release(p *process, opening *spare) {
	addr := ""
	if opening != nil {
		addr = opening.addr
	}
	d.pool().put(prepare(p, addr, func() error {
		if opening != nil {
			if <-opening.done; opening.err != nil {
				return opening.err
			}
		}
		ctx, cancel := context.WithTimeout(context.Background(), d.startTimeout())
		defer cancel()
		r, err := p.call(ctx, request{Op: "close"})
		if err != nil || r.Status != "ok" {
			p.kill() // acquire skips it
		}
		return nil
	}))
}

// permanentIfNew marks the error of a request as permanent if the program has never answered such a
// request. One that has, and fails now, may work again.
func (p *pool) permanentIfNew(op string, err error) error {
	if _, ok := p.answered.Load(op); ok {
		return err
	}
	return kvdriver.Permanent(err)
}
