package remote

import (
	"context"
	"encoding/json"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/internal/keepalive"
	"github.com/assay-chaos/assay/harness/internal/redirect"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// Line is the transport to the client program, and the clock that both ends share.
type Line interface {
	// Call sends a request and returns its answer, both without their number. It returns
	// ctx's error if ctx is done first; an answer that comes later is dropped.
	Call(ctx context.Context, request []byte) (answer []byte, err error)
	// Timeout is that of [harness.Executor].
	Timeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc)
	// Now is on the clock of the deadlines of contexts.
	Now() time.Time
}

// grace is how much longer the host waits than the client program. A client that times out can then still classify the
// outcome, for example as never sent.
const grace = 100 * time.Millisecond

// System forwards calls to the system in the client program. Methods that the remote system lacks return
// [errors.ErrUnsupported].
type System struct {
	line     Line
	name     string
	sessions atomic.Int64 // the latest session number
}

var _ harness.Reconfigurable = (*System)(nil)

// Connect greets the clients' program and tells it where the nodes are.
func Connect(ctx context.Context, line Line, c Cluster) (*System, error) {
	s := &System{line: line}
	a, err := s.call(ctx, &request{Do: greet, Cluster: &c})
	if err != nil {
		return nil, fmt.Errorf("the client program is not serving: %w", err)
	}
	s.name = a.Text
	return s, nil
}

// call sends a request and waits for the answer. An error comes from the line if the answer is nil, and otherwise from
// the user's code. If ctx has a deadline, the client program enforces it, and cancelling ctx earlier does not end the
// wait.
func (s *System) call(ctx context.Context, m *request) (*answer, error) {
	if err := ctx.Err(); err != nil {
		return nil, harness.Definite(err) // nothing was sent
	}
	entry := replylog.From(ctx)
	if at, ok := ctx.Deadline(); ok {
		m.Timeout = max(at.Sub(s.line.Now()), 1)
		var cancel context.CancelFunc
		ctx, cancel = s.line.Timeout(context.WithoutCancel(ctx), m.Timeout+grace)
		defer cancel()
	}
	m.Raw = entry != nil
	m.NoKeepAlive = keepalive.Disabled(ctx)
	m.Redirect = redirect.From(ctx)
	text, err := json.Marshal(m)
	if err != nil {
		return nil, harness.Definite(fmt.Errorf("ask the clients' program to %s: %w", m.Do, err))
	}
	if len(text) > MaxRequest-NumberSize {
		return nil, harness.Definite(fmt.Errorf("ask the clients' program to %s: the request has %d bytes, "+
			"and %d is the most", m.Do, len(text), MaxRequest-NumberSize))
	}
	if text, err = s.line.Call(ctx, text); err != nil {
		return nil, fmt.Errorf("the clients' program does not answer: %w", err)
	}
	var a answer
	if err := json.Unmarshal(text, &a); err != nil {
		return nil, fmt.Errorf("the clients' program answered %q: %w", text, err)
	}
	if entry != nil && a.Raw != nil {
		*entry = *a.Raw
	}
	if a.Panic != "" {
		panic(a.Panic) // re-raised, so that the runner attributes it to the user's code
	}
	return &a, a.Err.error()
}

// Name implements [harness.System].
func (s *System) Name() string { return s.name }

// Open implements [harness.System]. The client has the remote client's abilities.
func (s *System) Open(ctx context.Context, _ harness.World, node int) (harness.Client, error) {
	c := &client{s, int(s.sessions.Add(1))}
	a, err := s.call(ctx, &request{Do: open, Session: c.session, Node: node})
	switch {
	case err != nil && a == nil:
		_ = c.Close() // it may have been opened
		return nil, err
	case err != nil || a.Client == nil:
		return nil, err
	}
	return c.with(*a.Client), nil
}

// Inspect implements [harness.System].
func (s *System) Inspect(ctx context.Context, _ harness.World, node int, keys []string) ([]harness.Replica, error) {
	a, err := s.call(ctx, &request{Do: inspect, Node: node, Keys: keys, Type: typeOf(ctx)})
	if err != nil {
		return nil, err
	}
	return a.Replicas, nil
}

// Ready asks the system whether the node at addr serves.
func (s *System) Ready(ctx context.Context, addr string) error {
	_, err := s.call(ctx, &request{Do: ready, Addr: addr})
	return err
}

// Leader implements [harness.Led].
func (s *System) Leader(ctx context.Context, _ harness.World, node int) (int, error) {
	a, err := s.call(ctx, &request{Do: leader, Node: node})
	if err != nil {
		return 0, err
	}
	if a.IDs != nil {
		return -1, *a.IDs
	}
	return a.Leader, nil
}

// Members implements [harness.Reconfigurable].
func (s *System) Members(ctx context.Context, _ harness.World, node int) (harness.Membership, error) {
	a, err := s.call(ctx, &request{Do: members, Node: node})
	if err != nil {
		return harness.Membership{}, err
	}
	return *a.Members, nil
}

// NodeReady implements [harness.NodeReadier].
func (s *System) NodeReady(ctx context.Context, _ harness.World, node int) error {
	_, err := s.call(ctx, &request{Do: nodeReady, Node: node})
	return err
}

// InState is the method of [harness.StateSystem].
func (s *System) InState(ctx context.Context, _ harness.World, node int, state string) (bool, error) {
	a, err := s.call(ctx, &request{Do: inState, Node: node, Key: state})
	return err == nil && a.Done, err
}

// Version implements [harness.Versioned].
func (s *System) Version(ctx context.Context, _ harness.World, node int) (string, error) {
	a, err := s.call(ctx, &request{Do: version, Node: node})
	if err != nil {
		return "", err
	}
	return a.Text, nil
}

// Reconfigure implements [harness.Reconfigurable]. The system controls the nodes through w.
func (s *System) Reconfigure(ctx context.Context, w harness.World, via int, c harness.Change) error {
	_, err := s.procedure(ctx, w, &request{Do: reconfigure, Node: via, Change: &c})
	return err
}

// Setup implements [harness.Preparer]. The system controls the nodes through w.
func (s *System) Setup(ctx context.Context, w harness.World) error {
	_, err := s.procedure(ctx, w, &request{Do: setup})
	return err
}

// Act is the method of [harness.Operable]. The system controls the nodes through w.
func (s *System) Act(ctx context.Context, w harness.World, name string, node int) (evidence string, err error) {
	return s.procedure(ctx, w, &request{Do: act, Node: node, Key: name})
}

// client is a proxy for a client in the client program.
type client struct {
	system  *System
	session int
}

func (c *client) call(ctx context.Context, m *request) (*answer, error) {
	m.Session, m.Options = c.session, harness.OpOptionsOf(ctx)
	m.Type = typeOf(ctx)

	session := harness.SessionOf(ctx)
	m.Token = session.Token()
	a, err := c.system.call(ctx, m)
	if a != nil && a.Token != nil {
		session.SetToken(*a.Token)
	}
	return a, err
}

// typeOf returns request.Type.
func typeOf(ctx context.Context) harness.DataType {
	if t := harness.DataTypeOf(ctx); t != harness.TypeRegister {
		return t
	}
	return ""
}

// Invoke implements [harness.Client].
func (c *client) Invoke(ctx context.Context, key string, op *history.Op) error {
	_, err := c.perform(ctx, invoke, key, op)
	return err
}

func (c *client) perform(ctx context.Context, how verb, key string, op *history.Op) (*answer, error) {
	a, err := c.call(ctx, &request{Do: how, Key: key, Op: op})
	if a == nil {
		return nil, err
	}
	if a.Op != nil {
		*op = *a.Op
	}
	op.Out = a.Out
	if a.Server != nil {
		op.ServedBy(*a.Server)
	}
	return a, err
}

// Close implements [harness.Client]. It cancels an operation in flight, whose result is discarded.
func (c *client) Close() error {
	ctx, cancel := c.system.line.Timeout(context.Background(), grace)
	defer cancel()
	_, err := c.call(ctx, &request{Do: closing})
	return err
}

// with returns c with the optional interfaces in can. Clock requires KV.
func (c *client) with(can abilities) harness.Client {
	l, k, t := lister{c}, kv{c}, clock{c}
	switch can {
	case abilities{Lister: true}:
		return struct {
			*client
			lister
		}{c, l}
	case abilities{KV: true}:
		return struct {
			*client
			kv
		}{c, k}
	case abilities{KV: true, Clock: true}:
		return struct {
			*client
			kv
			clock
		}{c, k, t}
	case abilities{Lister: true, KV: true}:
		return struct {
			*client
			lister
			kv
		}{c, l, k}
	case abilities{Lister: true, KV: true, Clock: true}:
		return struct {
			*client
			lister
			kv
			clock
		}{c, l, k, t}
	}
	return c
}

// lister makes a client a harness.Lister.
type lister struct{ of *client }

func (l lister) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	a, err := l.of.perform(ctx, invokeAll, key, op)
	if err != nil {
		return nil, err
	}
	return a.List, nil
}

// kv makes a client a workloads.KV.
type kv struct{ of *client }

func (k kv) Get(ctx context.Context, key string) (string, error) {
	a, err := k.of.call(ctx, &request{Do: get, Key: key})
	if err != nil {
		return "", err
	}
	return a.Text, nil
}

func (k kv) Put(ctx context.Context, key, value string) error {
	_, err := k.of.call(ctx, &request{Do: put, Key: key, Value: value})
	return err
}

func (k kv) CAS(ctx context.Context, key, old, value string) (bool, error) {
	a, err := k.of.call(ctx, &request{Do: cas, Key: key, Old: old, Value: value})
	return err == nil && a.Done, err
}

// clock makes a client a workloads.Clock.
type clock struct{ of *client }

func (t clock) Now(ctx context.Context) (time.Time, error) {
	a, err := t.of.call(ctx, &request{Do: now})
	if err != nil {
		return time.Time{}, err
	}
	return a.Time, nil
}
