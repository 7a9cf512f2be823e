package remote

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/workloads"
)

// pipe is a Line over one end of a net.Pipe.
type pipe struct {
	net.Conn
	mu   sync.Mutex
	last uint64
	open map[uint64]chan []byte
}

func (p *pipe) Now() time.Time { return time.Now() }

func (p *pipe) Timeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, d)
}

func (p *pipe) Call(ctx context.Context, request []byte) ([]byte, error) {
	got := make(chan []byte, 1)
	p.mu.Lock()
	p.last++
	number := p.last
	p.open[number] = got
	p.mu.Unlock()
	if _, err := p.Write(append(binary.LittleEndian.AppendUint64(nil, number), request...)); err != nil {
		return nil, err
	}
	select {
	case answer := <-got:
		return answer, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (p *pipe) receive() {
	for {
		buf := make([]byte, 1<<16)
		n, err := p.Read(buf)
		if err != nil {
			return
		}
		p.mu.Lock()
		p.open[binary.LittleEndian.Uint64(buf)] <- buf[NumberSize:n]
		p.mu.Unlock()
	}
}

// guestWorld is what the system's methods get over there.
type guestWorld struct {
	harness.World
	cluster Cluster
}

func (guestWorld) Start(ctx context.Context, node int) error { return Controls{}.Start(ctx, node) }

var cluster = Cluster{Nodes: []Node{{Addr: netip.MustParseAddr("10.0.0.1"), Ports: []int{80, 81}}, {Addr: netip.MustParseAddr("10.0.0.2"), Ports: []int{80}}}, Spares: 1}

// connected runs f with the system at one end and s at the other, on the time of synctest.
func connected(t *testing.T, s harness.System, f func(t *testing.T, s *System)) {
	synctest.Test(t, func(t *testing.T) {
		host, guest := net.Pipe()
		line := &pipe{Conn: host, open: map[uint64]chan []byte{}}
		go line.receive()
		served := make(chan error, 1)
		go func() { served <- Serve(guest, s, func(c Cluster) harness.World { return guestWorld{cluster: c} }) }()
		system, err := Connect(t.Context(), line, cluster)
		require.NoError(t, err)
		f(t, system)
		require.NoError(t, host.Close())
		require.NoError(t, <-served)
	})
}

// store is a System whose clients do what a test says.
type store struct {
	open func(node int) (harness.Client, error)
}

func (store) Name() string { return "store" }

func (s store) Open(_ context.Context, _ harness.World, node int) (harness.Client, error) {
	return s.open(node)
}

func (store) Inspect(_ context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	if node == 1 {
		return nil, errors.ErrUnsupported
	}
	return []harness.Replica{{Present: true, Value: 7, Stamp: keys[0]}, {Present: true, Values: history.List{}}, {Elsewhere: true}}, nil
}

func (store) Ready(_ context.Context, addr string) error { return errors.New(addr + " starts") }

// plain is a harness.Client, and nothing else.
type plain struct {
	invoke func(ctx context.Context, op *history.Op) error
	closed chan time.Time
}

func (c *plain) Invoke(ctx context.Context, _ string, op *history.Op) error { return c.invoke(ctx, op) }

func (c *plain) Close() error {
	if c.closed != nil {
		c.closed <- time.Now()
	}
	return nil
}

func with(invoke func(ctx context.Context, op *history.Op) error) store {
	return store{open: func(int) (harness.Client, error) { return &plain{invoke: invoke}, nil }}
}

func timeout(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

// What the runner learns of an operation is what it would learn from the client itself.
func TestOutcomes(t *testing.T) {
	ways := map[string]func(ctx context.Context, op *history.Op) error{
		"ok":         func(_ context.Context, op *history.Op) error { op.Out = op.Arg + 1; return nil },
		"ok, absent": func(_ context.Context, op *history.Op) error { op.Out = history.Nil; return nil },
		"by another": func(_ context.Context, op *history.Op) error { op.ServedBy(0); return nil },
		"definite": func(context.Context, *history.Op) error {
			return fmt.Errorf("n1: %w", harness.Definite(errors.New("refused")))
		},
		"mismatch":       func(context.Context, *history.Op) error { return fmt.Errorf("n1: %w", harness.Mismatch(5)) },
		"mismatch, none": func(context.Context, *history.Op) error { return harness.Mismatch(history.Nil) },
		"indefinite":     func(context.Context, *history.Op) error { return errors.New("reset") },
		"unsupported":    func(context.Context, *history.Op) error { return fmt.Errorf("cas: %w", errors.ErrUnsupported) },
		"out of time":    func(ctx context.Context, _ *history.Op) error { <-ctx.Done(); return ctx.Err() },
		"not connected":  func(ctx context.Context, _ *history.Op) error { <-ctx.Done(); return harness.Definite(ctx.Err()) },
		"changes more":   func(_ context.Context, op *history.Op) error { op.Key++; return nil },
	}
	for name, way := range ways {
		t.Run(name, func(t *testing.T) {
			connected(t, with(way), func(t *testing.T, s *System) {
				perform := func(c harness.Client) (history.Op, time.Duration, error) {
					begin, op := time.Now(), history.Op{F: history.CAS, Arg: 3, Arg2: 4, Out: history.Nil, Process: 9, Key: 1, Return: history.Never}
					err := c.Invoke(timeout(t, time.Second), "k", &op)
					return op, time.Since(begin), err
				}
				want, took, wantErr := perform(&plain{invoke: way})
				c, err := s.Open(t.Context(), nil, 0)
				require.NoError(t, err)
				got, remotely, err := perform(c)
				require.Equal(t, want, got)
				require.Equal(t, took, remotely)
				require.Equal(t, harness.IsDefinite(wantErr), harness.IsDefinite(err))
				if wantErr == nil {
					require.NoError(t, err)
					return
				}
				require.EqualError(t, err, wantErr.Error())
				saw, mismatch := harness.Saw(wantErr)
				sawRemotely, mismatchRemotely := harness.Saw(err)
				require.Equal(t, mismatch, mismatchRemotely)
				require.Equal(t, saw, sawRemotely)
				for _, target := range tested {
					require.Equal(t, errors.Is(wantErr, target), errors.Is(err, target))
				}
			})
		})
	}
}

// texts is a workloads.KV and a workloads.Clock, and lists a harness.Lister too.
type texts struct{ plain }

func (*texts) Get(context.Context, string) (string, error)           { return "1", nil }
func (*texts) Put(_ context.Context, key, value string) error        { return errors.New(key + "=" + value) }
func (*texts) CAS(_ context.Context, _, old, _ string) (bool, error) { return old == "1", nil }
func (*texts) Now(context.Context) (time.Time, error)                { return time.Unix(3, 4), nil }

type lists struct {
	texts
	list history.List
}

func (l *lists) InvokeAll(context.Context, string, *history.Op) (history.List, error) {
	return l.list, nil
}

func TestClientsCanWhatTheirsCan(t *testing.T) {
	theirs := []harness.Client{&plain{}, &texts{}, &lists{}, &lists{list: history.List{}}, &lists{list: history.List{2, 1}}}
	connected(t, store{open: func(node int) (harness.Client, error) { return theirs[node], nil }}, func(t *testing.T, s *System) {
		for node, their := range theirs {
			c, err := s.Open(t.Context(), nil, node)
			require.NoError(t, err)
			kv, ok := c.(workloads.KV)
			_, theirsIs := their.(workloads.KV)
			require.Equal(t, theirsIs, ok)
			clock, ok := c.(workloads.Clock)
			require.Equal(t, theirsIs, ok)
			all, ok := c.(harness.Lister)
			of, theirsIs := their.(*lists)
			require.Equal(t, theirsIs, ok)
			if theirsIs {
				list, err := all.InvokeAll(t.Context(), "k", &history.Op{F: history.ReadAll})
				require.NoError(t, err)
				require.Equal(t, of.list, list)
			}
			if kv == nil {
				continue
			}
			text, err := kv.Get(t.Context(), "k")
			require.NoError(t, err)
			require.Equal(t, "1", text)
			require.EqualError(t, kv.Put(t.Context(), "k", "v"), "k=v")
			done, err := kv.CAS(t.Context(), "k", "1", "2")
			require.NoError(t, err)
			require.True(t, done)
			done, err = kv.CAS(t.Context(), "k", "", "2")
			require.NoError(t, err)
			require.False(t, done)
			now, err := clock.Now(t.Context())
			require.NoError(t, err)
			require.True(t, now.Equal(time.Unix(3, 4)))
		}
	})
}

func TestOperationsOverlap(t *testing.T) {
	slow := with(func(context.Context, *history.Op) error { time.Sleep(time.Second); return nil })
	connected(t, slow, func(t *testing.T, s *System) {
		begin := time.Now()
		var wg sync.WaitGroup
		for node := range 3 {
			c, err := s.Open(t.Context(), nil, node)
			require.NoError(t, err)
			wg.Go(func() { require.NoError(t, c.Invoke(timeout(t, 2*time.Second), "k", &history.Op{})) })
		}
		wg.Wait()
		require.Equal(t, time.Second, time.Since(begin))
	})
}

// A client that does not keep to its context is given up: its operation may have happened,
// and it is closed when it comes back.
func TestLostAnswer(t *testing.T) {
	deaf := &plain{invoke: func(context.Context, *history.Op) error { time.Sleep(time.Minute); return nil }}
	connected(t, store{open: func(int) (harness.Client, error) { return deaf, nil }}, func(t *testing.T, s *System) {
		begin := time.Now()
		deaf.closed = make(chan time.Time, 1)
		c, err := s.Open(t.Context(), nil, 0)
		require.NoError(t, err)
		err = c.Invoke(timeout(t, time.Second), "k", &history.Op{})
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.False(t, harness.IsDefinite(err))
		require.Equal(t, time.Second+grace, time.Since(begin))
		require.Error(t, c.Close())
		require.Equal(t, time.Minute, (<-deaf.closed).Sub(begin))

		require.True(t, harness.IsDefinite(c.Invoke(timeout(t, time.Second), "k", &history.Op{})), "it is no longer there")
	})
}

func crash(context.Context, *history.Op) error { panic("index out of range") }

func TestPanicsArePassedOn(t *testing.T) {
	connected(t, with(crash), func(t *testing.T, s *System) {
		c, err := s.Open(t.Context(), nil, 0)
		require.NoError(t, err)
		defer func() {
			require.Regexp(t, `(?s)^index out of range\n\t.*remote\.crash \(remote_test\.go:\d+\)`, recover())
		}()
		_ = c.Invoke(timeout(t, time.Second), "k", &history.Op{})
	})
}

func TestNodesAreAsked(t *testing.T) {
	none := store{open: func(int) (harness.Client, error) { return nil, nil }}
	connected(t, none, func(t *testing.T, s *System) {
		require.Equal(t, "store", s.Name())
		held, err := s.Inspect(t.Context(), nil, 0, []string{"a", "b", "c"})
		require.NoError(t, err)
		want, _ := none.Inspect(t.Context(), nil, 0, []string{"a", "b", "c"})
		require.Equal(t, want, held)
		_, err = s.Inspect(t.Context(), nil, 1, nil)
		require.ErrorIs(t, err, errors.ErrUnsupported)
		require.EqualError(t, s.Ready(t.Context(), "n1:80"), "n1:80 starts")
		_, err = s.Members(t.Context(), nil, 0)
		require.ErrorIs(t, err, errors.ErrUnsupported)

		c, err := s.Open(t.Context(), nil, 0)
		require.NoError(t, err)
		require.Nil(t, c, "the runner tells what is wrong with that")
	})
}

// elastic is a store whose members can be changed. It has the nodes started itself.
type elastic struct{ store }

func (elastic) Reconfigure(ctx context.Context, w harness.World, _ int, c harness.Change) error {
	for _, node := range c.Add {
		if err := w.Start(ctx, node); err != nil {
			return err
		}
	}
	return nil
}

func (elastic) Members(_ context.Context, w harness.World, _ int) (harness.Membership, error) {
	return harness.Membership{Nodes: make([]int, len(w.(guestWorld).cluster.Nodes))}, nil
}

// hostWorld is the one that has the nodes.
type hostWorld struct {
	harness.World
	started []int
}

func (w *hostWorld) Start(_ context.Context, node int) error {
	if node > 2 {
		return harness.ErrClosed
	}
	w.started = append(w.started, node)
	return nil
}

func TestReconfigureStartsNodes(t *testing.T) {
	connected(t, elastic{}, func(t *testing.T, s *System) {
		var w hostWorld
		require.NoError(t, s.Reconfigure(timeout(t, time.Second), &w, 0, harness.Change{Add: []int{1, 2}}))
		require.Equal(t, []int{1, 2}, w.started)
		require.EqualError(t, s.Reconfigure(timeout(t, time.Second), &w, 0, harness.Change{Add: []int{3}}), harness.ErrClosed.Error())
		m, err := s.Members(t.Context(), &w, 0)
		require.NoError(t, err)
		require.Len(t, m.Nodes, len(cluster.Nodes))
	})
	require.Error(t, guestWorld{}.Start(t.Context(), 1), "nobody has asked for a reconfiguration")
}

func BenchmarkInvoke(b *testing.B) {
	host, guest := net.Pipe()
	line := &pipe{Conn: host, open: map[uint64]chan []byte{}}
	go line.receive()
	s := with(func(context.Context, *history.Op) error { return nil })
	go func() { _ = Serve(guest, s, func(Cluster) harness.World { return nil }) }()
	system, err := Connect(b.Context(), line, Cluster{})
	require.NoError(b, err)
	c, err := system.Open(b.Context(), nil, 0)
	require.NoError(b, err)
	op := history.Op{F: history.Write, Arg: 123456, Arg2: history.Nil, Out: history.Nil, Call: 1e9, Return: history.Never}
	for b.Loop() {
		require.NoError(b, c.Invoke(b.Context(), "k17", &op))
	}
}

func TestDataTypeReachesTheClient(t *testing.T) {
	report := func(ctx context.Context, _ *history.Op) error { return errors.New(string(harness.DataTypeOf(ctx))) }
	connected(t, with(report), func(t *testing.T, s *System) {
		c, err := s.Open(t.Context(), nil, 0)
		require.NoError(t, err)
		defer c.Close()
		for _, want := range []harness.DataType{harness.TypeSet, harness.TypeRegister} {
			require.EqualError(t, c.Invoke(harness.WithDataType(t.Context(), want), "k", &history.Op{}), string(want))
		}
	})
}
