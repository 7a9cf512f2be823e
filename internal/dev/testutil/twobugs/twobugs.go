// Package twobugs is a simulated store on one node, whose bugs can be combined. It is for tests of how failures are
// told apart.
package twobugs

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/subject"
)

// Store is correct if it is the zero value. It survives kills, but not power losses.
type Store struct {
	// StaleAfterRestart makes reads return the previous value for a while after a restart.
	StaleAfterRestart bool
	// EmptyWhenIdle makes a read miss its key after a period without requests.
	EmptyWhenIdle bool
	// Panic, if not empty, is the message with which a restarted node panics.
	Panic string
}

// Subject returns the store as a subject with a light load.
func (s Store) Subject() *subject.Subject {
	return &subject.Subject{Name: s.Name(), Settings: []subject.Setting{{
		Name: "only", System: s, Nodes: 1, Nemesis: "kill", Unfelt: "power,clock,disk", Rate: 300, Duration: 2 * time.Second,
		Promises: []subject.Promise{{Claim: "linearizable"}},
	}}}
}

// Name implements harness.System.
func (Store) Name() string { return "twobugs" }

// Boot implements sim.System.
func (s Store) Boot(h sim.Host) (sim.Node, error) {
	n := &node{bugs: s, host: h, current: map[string]string{}, previous: map[string]string{}}
	for line := range strings.Lines(string(h.Disk().Read(logFile))) {
		key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		n.apply(key, value)
		n.restarted = true
	}
	return n, nil
}

// Open implements harness.System.
func (Store) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return kv.New(client{w.(*sim.World), node}), nil
}

// Inspect implements harness.System.
func (Store) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

const logFile = "log"

type request struct {
	key, value string
	write      bool
}

type node struct {
	bugs              Store
	host              sim.Host
	current, previous map[string]string
	restarted         bool
	served            int
	lastRequest       time.Duration
}

func (n *node) apply(key, value string) {
	n.previous[key] = n.current[key]
	n.current[key] = value
}

func (n *node) Request(id uint64, message any) {
	if n.restarted && n.bugs.Panic != "" {
		panic(n.bugs.Panic)
	}

	const earlyRequests, idlePeriod = 5, 100 * time.Millisecond
	early := n.restarted && n.served < earlyRequests
	idle := n.served > 0 && n.host.Now()-n.lastRequest > idlePeriod
	n.served++
	n.lastRequest = n.host.Now()

	switch q := message.(request); {
	case q.write:
		n.host.Disk().Append(logFile, []byte(q.key+" "+q.value+"\n"))
		n.apply(q.key, q.value)
		n.host.Reply(id, "")
	case early && n.bugs.StaleAfterRestart:
		n.host.Reply(id, n.previous[q.key])
	case idle && n.bugs.EmptyWhenIdle:
		n.host.Reply(id, "")
	default:
		n.host.Reply(id, n.current[q.key])
	}
}

func (*node) Receive(int, any) {}
func (*node) Wake()            {}
func (*node) Synced(uint64)    {}

type client struct {
	world *sim.World
	node  int
}

func (c client) Get(ctx context.Context, key string) (string, error) {
	reply, err := c.world.Call(ctx, c.node, request{key: key})
	value, _ := reply.(string)
	return value, err
}

func (c client) Put(ctx context.Context, key, value string) error {
	_, err := c.world.Call(ctx, c.node, request{key: key, value: value, write: true})
	return err
}

func (c client) Delete(ctx context.Context, key string) error { return c.Put(ctx, key, "") }

func (client) Swap(context.Context, string, string, string) (bool, string, error) {
	return false, "", harness.Definite(errors.ErrUnsupported)
}

func (client) Close() error { return nil }
