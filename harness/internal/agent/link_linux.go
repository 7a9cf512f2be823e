package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"net/netip"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/impair"
)

// links is the agent for the links that lead to one node. It takes their packets from a
// [queue], and does to each what package impair decides, as the simulated worlds do.
// Delays between nodes it leaves to [netem], where the kernel has that.
//
// It sits at the receiver because a packet that is held at the sender still counts against
// its socket: TCP would send next to nothing more until it is released.
type links struct {
	network netip.Prefix

	mu    sync.Mutex
	queue queue
	netem *netem // nil: the kernel lacks something for it
	from  map[netip.Addr]*link
	zones *zoneStage // nil: no link is between zones
	*deliveries
	err error // the first failure to handle a packet, which invalidates all counts
}

// link is one link from one change of its impairment to the next.
type link struct {
	*impair.Link
	before kernelCounts // when it was set
	forged uint64       // resets

	// Under netem: since when, and when the packets came that it holds, in Unix nanoseconds.
	began   int64
	entered map[header][]int64
}

// The names of the mechanisms in a fault's evidence.
const (
	byQueue = "the user-space queue"
	byNetem = "netem"
)

func newLinks(network string) (player, error) {
	prefix, err := parseNetwork(network)
	if err != nil {
		return nil, err
	}
	s := &links{network: prefix, from: map[netip.Addr]*link{}}
	s.queue.owned = os.Getenv(EnvAdopted) != ""
	s.deliveries = newDeliveries(s.locked)
	return s, nil
}

// locked runs background work under the lock. A later request reports its error.
func (s *links) locked(work func() error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err = cmp.Or(s.err, work())
}

func (s *links) hello() (any, error) {
	if !s.queue.owned { // the devices of netem would outlive the agent
		s.startNetem()
	}
	return nil, s.queue.open(s.network,
		func(p held) { s.locked(func() error { return s.take(p) }) },
		s.queueFailed)
}

func (s *links) queueFailed(err error) {
	// When an adopted node exits, the kernel discards the held packets with its interface, and rejects their verdicts.
	if s.queue.owned && errors.Is(err, os.ErrNotExist) {
		return
	}
	s.locked(func() error { return err })
}

// startNetem does nothing if the kernel lacks netem. The queue then delays the packets.
func (s *links) startNetem() {
	n, err := openNetem(s.network)
	if err != nil {
		return
	}
	s.netem = n
	go func() {
		err := n.tap.read(s.timeDelayed)
		s.locked(func() error { return err })
	}()
}

func (s *links) handle(_ context.Context, op string, raw json.RawMessage) (any, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch op {
	case OpImpair:
		a, err := args[ImpairArgs](op, raw)
		if err != nil {
			return nil, err
		}
		return nil, s.set(a)
	case OpCarried:
		from, err := args[netip.Addr](op, raw)
		if err != nil {
			return nil, err
		}
		return s.carried(from)
	case OpDelayRoutes:
		routes, err := args[[]Route](op, raw)
		if err != nil {
			return nil, err
		}
		s.zones, err = openZoneStage(s.network, routes)
		return nil, err
	case OpTransits:
		if s.zones == nil {
			return nil, errors.New("no route is delayed")
		}
		return s.zones.transits()
	}
	return nil, unknownOp(op)
}

func (s *links) set(a ImpairArgs) (err error) {
	if a.Impairment == (harness.Impairment{}) {
		a.Lease = 0
	}
	l := &link{Link: impair.New(a.Now, a.Impairment, *rand.NewPCG(rand.Uint64(), rand.Uint64()))}
	if err := s.divert(a, l); err != nil {
		return err
	}
	s.from[a.From] = l
	if a.Lease > 0 {
		expire := func() error {
			if s.from[a.From] != l {
				return nil // it was set again
			}
			return s.set(ImpairArgs{From: a.From, Now: a.Now + int64(a.Lease)})
		}
		time.AfterFunc(a.Lease, func() { s.locked(expire) })
	}
	l.before, err = s.queue.counts(a.From)
	return err
}

// divert leads a link's packets to the mechanism that suits it, and away from the other.
func (s *links) divert(a ImpairArgs, l *link) (err error) {
	// The clients have many addresses, and netem is found by one.
	ofClients := a.From == ClientsAddr(s.network) || a.From == RepliesAddr(s.network)
	if s.netem != nil && suitsNetem(a.Impairment) && !ofClients {
		err = errors.Join(s.netem.delay(a.From, a.Impairment, a.Lease), s.queue.divert(a.From, 0))
		l.Mechanism, l.began, l.entered = byNetem, time.Now().UnixNano(), map[header][]int64{}
		return err
	}
	if old := s.from[a.From]; old != nil && old.Mechanism == byNetem {
		err = s.netem.divert(a.From, 0)
	}
	if a.Lease > 0 {
		l.Mechanism = byQueue
	}
	return errors.Join(err, s.queue.divert(a.From, a.Lease))
}

// timeDelayed counts a packet as it leaves netem, with the time since it came in.
func (s *links) timeDelayed(seen sighting) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := packet(seen.header[:])
	l := s.from[p.source()]
	if l == nil || l.Mechanism != byNetem || seen.at < l.began {
		return
	}
	switch came := l.entered[seen.header]; {
	case seen.device == s.netem.in.Attrs().Index:
		l.entered[seen.header] = append(came, seen.at)
	case seen.device == s.netem.devices[p.source()].Index && len(came) > 0:
		l.Sent++
		l.Arrive(impair.Message{Sent: came[0], Bytes: p.length()}, seen.at)
		if l.entered[seen.header] = came[1:]; len(came) == 1 {
			delete(l.entered, seen.header)
		}
	}
}

// carried adds the kernel's counts to the agent's. Packets that bypass the queue thus contradict the
// fault, and a loss, copy, reset or flipped bit counts only if the node's kernel confirms it.
func (s *links) carried(from netip.Addr) (harness.Carried, error) {
	l := s.from[from]
	if l == nil || s.err != nil {
		return harness.Carried{}, s.err
	}
	now, err := s.queue.counts(from)
	if err != nil {
		return harness.Carried{}, err
	}
	c := l.Report()
	passed := now.passed.Packets - l.before.passed.Packets
	c.Sent += passed
	c.Arrived += passed
	c.Bytes += now.passed.Bytes - l.before.passed.Bytes
	if c.Mechanism == byQueue {
		c.Bypassed = passed
	}
	if c.Effect == harness.LinkLoss { // too few, if an earlier fault was still holding packets
		c.Lost = min(c.Lost, c.Sent-min(c.Sent, now.admitted.Packets-l.before.admitted.Packets))
	}
	c.Copies = min(c.Copies, now.injected.Packets-l.before.injected.Packets)
	c.Rejected = min(c.Rejected, now.rejected-l.before.rejected)
	c.Resets = min(l.forged, now.resets-l.before.resets)
	return c, nil
}

// take applies the link's impairment to a queued packet.
func (s *links) take(p held) error {
	l, came := s.from[senderOf(s.network, p)], s.now()
	if l == nil {
		return p.accept()
	}
	fate := l.Send(came, len(p.packet))
	arrive := func() error {
		l.Arrive(fate, s.now())
		return p.accept()
	}
	switch {
	case fate.Lost && l.Effect == harness.LinkCorrupt && p.checksummed():
		l.Lose()
		return s.queue.replace(p, p.corrupted())
	case fate.Lost:
		l.Lost++
		return p.drop()
	case fate.Late > 0:
		s.deliverAt(came+fate.Late, arrive)
		return nil
	case p.hasTCPData() && l.Strikes(harness.LinkReset):
		l.forged++
		forth, back := p.resets()
		return errors.Join(s.queue.replace(p, forth), s.queue.inject(back))
	case l.Strikes(harness.LinkDuplicate):
		s.deliverAt(came+l.Lateness(), func() error {
			l.Copies++
			return s.queue.inject(p.sealed())
		})
	}
	return arrive()
}

// senderOf returns the address that stands for the sender of a packet's link.
func senderOf(network netip.Prefix, p held) netip.Addr {
	if p.reply {
		return RepliesAddr(network)
	}
	return endOf(network, p.source())
}

// endOf returns the address that stands for one end of a packet's link.
func endOf(network netip.Prefix, addr netip.Addr) netip.Addr {
	otherContainer := adoptedNodes() != nil && !slices.Contains(adoptedNodes(), addr)
	if network.Contains(addr) && !otherContainer {
		return addr
	}
	return ClientsAddr(network)
}

func (s *links) done() <-chan struct{} { return nil }

// close has nothing to undo: the kernel removes the queue and the redirection to netem when this process
// exits.
func (s *links) close() error { return nil }
