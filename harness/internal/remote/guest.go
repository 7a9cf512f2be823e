package remote

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/internal/keepalive"
	"github.com/assay-chaos/assay/harness/internal/redirect"
	"github.com/assay-chaos/assay/harness/internal/stack"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// Serve executes the host's requests on a system until ops reaches EOF. It calls world once the host has sent the
// nodes' addresses, and passes the result to the system's methods. ops is [Device], or behaves like it.
func Serve(ops io.ReadWriter, system harness.System, world func(Cluster) harness.World, invariants ...harness.Invariant) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	g := &guest{ctx: ctx, ops: ops, system: system, invariants: invariants, sessions: map[int]*session{}}
	buf := make([]byte, MaxRequest)
	for {
		n, err := ops.Read(buf)
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read a request: %w", err)
		}
		var j job
		if n < NumberSize {
			return fmt.Errorf("read a request: it has %d bytes, but its ID alone needs %d", n, NumberSize)
		}
		copy(j.number[:], buf)
		if err := json.Unmarshal(buf[NumberSize:n], &j.request); err != nil {
			return fmt.Errorf("read a request: %w", err)
		}
		if j.Do == greet {
			g.world = world(*j.Cluster)
			g.answer(&j, &answer{Text: system.Name()})
			continue
		}
		g.take(&j)
	}
}

// guest is the end of the line that has the user's System.
type guest struct {
	ctx    context.Context // done when Serve returns
	ops    io.Writer
	system harness.System
	world  harness.World

	invariants []harness.Invariant

	mu       sync.Mutex
	sessions map[int]*session
}

type job struct {
	number [NumberSize]byte
	request
}

// session is a client or a procedure, whose requests run in sequence.
type session struct {
	ctx  context.Context
	end  context.CancelFunc
	jobs chan *job // buffers one job besides the current one
	tx   guestTx
}

// take dispatches a job without waiting for it.
func (g *guest) take(j *job) {
	switch j.Do {
	case inspect, ready, nodeReady, members, leader, inState, version:
		go g.do(g.ctx, j, g.ask)
		return
	case readFacts:
		go g.do(g.ctx, j, g.facts)
		return
	case open, reconfigure, setup, act:
		s := &session{jobs: make(chan *job, 1)}
		s.ctx, s.end = context.WithCancel(g.ctx)
		g.mu.Lock()
		g.sessions[j.Session] = s
		g.mu.Unlock()
		if j.Do == open {
			go g.client(s, j)
		} else {
			go g.procedure(s, j)
		}
		return
	}
	if !g.pass(j) {
		g.answer(j, ended)
	}
}

// ended is the answer to a request that comes too late.
var ended = &answer{Err: failureOf(harness.Definite(errors.New("the clients' program has ended what this belongs to")))}

// pass queues a job for its session. It returns false if the session is gone or its queue is full.
func (g *guest) pass(j *job) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	s := g.sessions[j.Session]
	if s == nil {
		return false
	}
	if j.Do == closing {
		s.end() // also cancels the request in flight
	}
	select {
	case s.jobs <- j:
		return true
	default:
		return false
	}
}

// forget ends a session.
func (g *guest) forget(number int, s *session) {
	s.end()
	g.mu.Lock()
	delete(g.sessions, number)
	g.mu.Unlock()
	select {
	case j := <-s.jobs:
		g.answer(j, ended)
	default:
	}
}

// client opens a client and executes its requests one at a time.
func (g *guest) client(s *session, j *job) {
	defer g.forget(j.Session, s)
	var c harness.Client
	g.do(s.ctx, j, func(ctx context.Context, j *job, a *answer) (err error) {
		if c, err = g.system.Open(ctx, g.world, j.Node); err != nil {
			c = nil
		}
		if c != nil {
			a.Client = abilitiesOf(c)
		}
		return err
	})
	for c != nil {
		select {
		case j := <-s.jobs:
			g.do(s.ctx, j, func(ctx context.Context, j *job, a *answer) error {
				process := new(harness.Session)
				process.SetToken(j.Token)
				err := s.perform(harness.WithSession(ctx, process), c, j, a)
				if token := process.Token(); token != j.Token {
					a.Token = &token
				}
				return err
			})
			if j.Do == closing {
				return
			}
		case <-g.ctx.Done():
			_ = c.Close()
			return
		}
	}
}

// do runs a job and sends its answer, even after a panic.
func (g *guest) do(ctx context.Context, j *job, f func(context.Context, *job, *answer) error) {
	if j.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, j.Timeout)
		defer cancel()
	}
	ctx = harness.WithOpOptions(harness.WithDataType(ctx, j.Type), j.Options)
	ctx = redirect.With(ctx, j.Redirect)
	if j.NoKeepAlive {
		ctx = keepalive.Disable(ctx)
	}

	var a answer
	if j.Raw {
		a.Raw = new(replylog.Entry)
		ctx = replylog.With(ctx, a.Raw)
	}
	a.Err = failureOf(guard(&a, func() error { return f(ctx, j, &a) }))
	g.answer(j, &a)
}

// guard calls f, and records a panic in the answer.
func guard(a *answer, f func() error) error {
	defer func() {
		if r := recover(); r != nil {
			a.Panic = fmt.Sprint(r) + stack.Callers()
		}
	}()
	return f()
}

// answer sends an answer. It ignores write errors, because Serve detects a broken line when it reads.
func (g *guest) answer(j *job, a *answer) {
	text, _ := json.Marshal(a)
	_, _ = g.ops.Write(append(j.number[:], text...))
}

// The client interfaces of package workloads.
type (
	textStore interface {
		Get(ctx context.Context, key string) (string, error)
		Put(ctx context.Context, key, value string) error
		CAS(ctx context.Context, key, old, value string) (done bool, err error)
	}
	clockReader interface {
		Now(ctx context.Context) (time.Time, error)
	}
)

func abilitiesOf(c harness.Client) *abilities {
	var a abilities
	_, a.Lister = c.(harness.Lister)
	_, a.KV = c.(textStore)
	if _, tells := c.(clockReader); a.KV && tells {
		a.Clock = true
	}
	return &a
}

// perform executes a request on a client. The host sends only requests that the client's abilities allow.
func perform(ctx context.Context, c harness.Client, j *job, a *answer) (err error) {
	switch j.Do {
	case invoke, invokeAll:
		sent := *j.Op
		if j.Do == invoke {
			err = c.Invoke(ctx, j.Key, j.Op)
		} else {
			a.List, err = c.(harness.Lister).InvokeAll(ctx, j.Key, j.Op)
		}
		a.result(&sent, j.Op)
	case invokeOpen:
		a.Text, err = harness.InvokeOpen(ctx, c, j.Key, j.Value)
	case get:
		a.Text, err = c.(textStore).Get(ctx, j.Key)
	case put:
		err = c.(textStore).Put(ctx, j.Key, j.Value)
	case cas:
		a.Done, err = c.(textStore).CAS(ctx, j.Key, j.Old, j.Value)
	case now:
		a.Time, err = c.(clockReader).Now(ctx)
	case closing:
		err = c.Close()
	default:
		err = fmt.Errorf("a client cannot %s: %w", j.Do, errors.ErrUnsupported)
	}
	return err
}

// result records the client's changes to an operation in the answer.
func (a *answer) result(sent, op *history.Op) {
	a.Out, sent.Out = op.Out, op.Out
	if node, known := op.Server(); known {
		a.Server = &node
		sent.ServedBy(node)
	}
	if *op != *sent {
		a.Op = op
	}
}

// ask asks the system about a node.
func (g *guest) ask(ctx context.Context, j *job, a *answer) (err error) {
	switch j.Do {
	case inspect:
		a.Replicas, err = g.system.Inspect(ctx, g.world, j.Node, j.Keys)
		return err
	case ready:
		if s, ok := g.system.(interface {
			Ready(ctx context.Context, addr string) error
		}); ok {
			return s.Ready(ctx, j.Addr)
		}
	case leader:
		if s, ok := g.system.(harness.Led); ok {
			node, err := s.Leader(ctx, g.world, j.Node)
			if ids, ok := errors.AsType[harness.LeaderIDs](err); ok {
				a.IDs, err = &ids, nil
			}
			a.Leader = node
			return err
		}
	case nodeReady:
		if s, ok := g.system.(harness.NodeReadier); ok {
			return s.NodeReady(ctx, g.world, j.Node)
		}
	case inState:
		if s, ok := g.system.(harness.StateSystem); ok {
			a.Done, err = s.InState(ctx, g.world, j.Node, j.Key)
			return err
		}
	case version:
		if s, ok := g.system.(harness.Versioned); ok {
			a.Text, err = s.Version(ctx, g.world, j.Node)
			return err
		}
	case members:
		if s, ok := g.system.(harness.Reconfigurable); ok {
			m, err := s.Members(ctx, g.world, j.Node)
			a.Members = &m
			return err
		}
	}
	return g.lacks(j)
}

func (g *guest) lacks(j *job) error {
	return fmt.Errorf("%s (a %T) has no method for %q: %w", g.system.Name(), g.system, j.Do, errors.ErrUnsupported)
}
