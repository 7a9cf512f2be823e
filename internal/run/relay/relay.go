// Package relay gives one of a test's own clients a stable address, and links of its own.
//
// The kernel sees all clients on the host as one endpoint. A [Relay] forwards one client's TCP connections to a node,
// and is a [harness.World] in which the links of [harness.Clients] are those of that client alone. The ordinary
// partition and link faults therefore act on it, and verify themselves by its traffic.
package relay

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// A Relay is safe for concurrent use. Its faults have no leases, because they end with this process.
type Relay struct {
	harness.World
	options Options
	target  func() string // the node's current host:port
	addr    *net.TCPAddr
	ctx     context.Context // done when the relay stops
	cancel  context.CancelFunc
	tasks   sync.WaitGroup

	following sync.Mutex // keeps an earlier status of the node from replacing a later one
	down      atomic.Bool

	admittedDials atomic.Bool

	mu                sync.Mutex
	listener          *net.TCPListener // nil while connections are refused
	dropped           uint32           // the dials of this listener that countDials has counted
	restored          *sync.Cond
	cuts              map[string][]harness.Link
	requests, replies direction
	open              map[net.Conn]func() // the function that resets each connection of the client
}

// direction is one of the relay's two links. A message is a new connection, or the result of one read.
type direction struct {
	link    harness.Link
	traffic harness.Traffic
	carried *harness.Carried
	// resetDelay is how long a connection's messages are discarded before it is reset.
	resetDelay time.Duration
}

// replyResetDelay lets a node finish a request whose reply is to be lost. Its first message need not be the reply:
// a gRPC server sends a ping when a request arrives, and cancels the request if the connection breaks.
const replyResetDelay = 500 * time.Millisecond

// Start listens on the loopback interface, and forwards connections to a node until [Relay.Stop].
func Start(w harness.World, node int, target func() string) (*Relay, error) {
	return StartWith(w, node, target, Options{})
}

// Options configure [StartWith].
type Options struct {
	// Port is the port to listen on, or 0 for any.
	Port int
	// Observe, if not nil, receives the data that the client sends. It must not change or keep the data.
	Observe func(data []byte)
}

// StartWith is [Start] with options.
func StartWith(w harness.World, node int, target func() string, o Options) (*Relay, error) {
	r := &Relay{World: w, options: o, target: target, cuts: map[string][]harness.Link{}}
	r.requests = direction{link: harness.Link{From: harness.Clients, To: node}, carried: new(harness.Carried)}
	r.replies = direction{link: harness.Link{From: node, To: harness.Clients}, carried: new(harness.Carried)}
	r.replies.resetDelay = replyResetDelay
	r.open = map[net.Conn]func(){}
	r.restored = sync.NewCond(&r.mu)
	r.ctx, r.cancel = context.WithCancel(context.Background())
	if err := r.listen(); err != nil {
		r.Stop()
		return nil, err
	}
	r.tasks.Go(r.pollWhileDown)
	return r, nil
}

// Address returns the host:port to which the client connects.
func (r *Relay) Address() string { return r.addr.String() }

// Requests returns how many messages the client has sent.
func (r *Relay) Requests() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.countDials()
	return r.requests.traffic.Sent
}

// Stop closes all connections, and leaves the world running.
func (r *Relay) Stop() {
	r.mu.Lock()
	r.cancel()
	r.restored.Broadcast()
	_ = r.updateListener() // Closing cannot fail.
	r.mu.Unlock()
	r.tasks.Wait()
}

// directionOf returns nil for a link that the client does not use.
func (r *Relay) directionOf(l harness.Link) *direction {
	switch l {
	case r.requests.link:
		return &r.requests
	case r.replies.link:
		return &r.replies
	}
	return nil
}

func (r *Relay) isCut(d *direction) bool {
	return slices.Contains(slices.Concat(slices.Collect(maps.Values(r.cuts))...), d.link)
}

// Cut implements [harness.World]. Messages wait until the link is restored, as TCP's retransmissions would.
func (r *Relay) Cut(_ context.Context, id string, links []harness.Link, _ time.Duration) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cuts[id] = links
	return r.updateListener()
}

// Restore implements [harness.World].
func (r *Relay) Restore(_ context.Context, id string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.cuts, id)
	r.restored.Broadcast()
	return r.updateListener()
}

// Traffic implements [harness.World].
func (r *Relay) Traffic(_ context.Context, links []harness.Link) ([]harness.Traffic, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.countDials()
	counts := make([]harness.Traffic, len(links))
	for i, l := range links {
		if d := r.directionOf(l); d != nil {
			counts[i] = d.traffic
		}
	}
	return counts, nil
}

// SetLink implements [harness.World]. A reset of all requests also resets the open connections, which may be idle.
func (r *Relay) SetLink(_ context.Context, l harness.Link, i harness.Impairment, _ time.Duration) error {
	d := r.directionOf(l)
	if d == nil || !slices.Contains([]harness.LinkEffect{"", harness.LinkDelay, harness.LinkReset}, i.Effect) {
		return fmt.Errorf("one client cannot have %s on %s: use partition, link:delay or link:reset", i.Effect, l)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	d.carried = &harness.Carried{Impairment: i, Since: r.Now()}
	if d == &r.requests && i.Effect == harness.LinkReset && i.Share == 1 {
		for _, reset := range r.open {
			reset()
			d.carried.Sent++
			d.carried.Resets++
		}
	}
	return nil
}

// Carried implements [harness.World].
func (r *Relay) Carried(_ context.Context, l harness.Link) (harness.Carried, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if d := r.directionOf(l); d != nil {
		return *d.carried, nil
	}
	return harness.Carried{}, nil
}
