package agent

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"

	"github.com/florianl/go-nfqueue/v2"
	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/distance"
)

// zoneStage delays the packets that reach a node from other zones, and its replies to distant clients. It has
// its own table and queues ahead of those of [queue], so link faults add to its delay and cannot remove it:
//
//	table ip assay_zones {
//	    set distant { type ipv4_addr . ipv4_addr }
//	    chain in      { hook prerouting priority -360; ip saddr . ip daddr @distant  queue to IN bypass }
//	    chain replies { hook output priority -360; (resent) return; … @distant  queue to REPLIES bypass }
//	    chain passed  { both hooks, priority -359; update @passed { ip saddr . ip daddr counter } }
//	}
//
// If the kernel has passed more packets than the stage has released, some were not delayed.
type zoneStage struct {
	network netip.Prefix
	routes  []Route
	links   map[routeKey]*distance.Link
	rules   *nftables.Conn
	passed  *nftables.Set
	raw     int // the socket that resends replies

	mu   sync.Mutex
	held *deliveries
	err  error // the first failure to handle a packet
}

// routeKey is a source address followed by a destination, as in the table's sets.
type routeKey [8]byte

func routeKeyOf(from, to netip.Addr) routeKey {
	return routeKey(append(from.AsSlice(), to.AsSlice()...))
}

const (
	zonePriority = queuePriority - 10
	resentMark   = 0x255a0000
)

// openZoneStage delays the routes until the process exits.
func openZoneStage(network netip.Prefix, routes []Route) (z *zoneStage, err error) {
	z = &zoneStage{network: network, routes: routes, links: map[routeKey]*distance.Link{}}
	z.held = newDeliveries(z.locked)
	for _, r := range routes {
		z.links[routeKeyOf(r.From, r.To)] = distance.NewLink(r.Delay)
	}
	if z.raw, err = openRawSocket(); err != nil {
		return nil, err
	}
	if err := unix.SetsockoptInt(z.raw, unix.SOL_SOCKET, unix.SO_MARK, resentMark); err != nil {
		return nil, fmt.Errorf("mark a raw socket: %w", err)
	}
	fail := func(err error) { z.locked(func() error { return err }) }
	err = cmp.Or(
		listen(queueZoneIn, nfqueue.NfQaCfgFlagGSO, z.takeIncoming, fail),
		listen(queueZoneReplies, 0, z.takeReply, fail))
	if err != nil {
		return nil, fmt.Errorf("open a packet queue: %w", err)
	}
	if err := z.build(); err != nil {
		return nil, fmt.Errorf("redirect packets to the queue: %w", err)
	}
	return z, nil
}

func (z *zoneStage) build() (err error) {
	if z.rules, err = nftables.New(nftables.AsLasting()); err != nil {
		return err
	}
	table := z.rules.AddTable(&nftables.Table{Family: nftables.TableFamilyIPv4, Name: zoneTable})
	distant := &nftables.Set{
		Table: table, Name: "distant", KeyType: nftables.MustConcatSetType(nftables.TypeIPAddr, nftables.TypeIPAddr),
	}
	var elements []nftables.SetElement
	for key := range z.links {
		elements = append(elements, nftables.SetElement{Key: key[:]})
	}
	if err := z.rules.AddSet(distant, elements); err != nil {
		return err
	}
	divert := func(name string, hook *nftables.ChainHook, queue uint16, except ...rule) {
		diverted := onLinks(z.network, slices.Concat(inSet(distant), enqueue(queue)))
		addChains(z.rules, table, name, zonePriority, slices.Concat(except, diverted), hook)
	}
	// Link faults inject their packets over the loopback interface. The originals were delayed already.
	skipInjected := slices.Concat(metaIs(expr.MetaKeyIIF, loopback...), skip)
	skipInjecting := slices.Concat(metaIs(expr.MetaKeyOIF, loopback...), skip)
	skipResent := slices.Concat(metaIs(expr.MetaKeyMARK, binary.NativeEndian.AppendUint32(nil, resentMark)...), skip)
	divert("in", nftables.ChainHookPrerouting, queueZoneIn, skipProbes, skipInjected)
	divert("replies", nftables.ChainHookOutput, queueZoneReplies, skipInjecting, skipResent)
	// Counting begins in a later transaction, so that it includes no packet from before the delay.
	if err := z.rules.Flush(); err != nil {
		return err
	}
	z.passed, err = count(z.rules, table, z.network, "passed", zonePriority+1, []rule{skipInjected, skipInjecting},
		nftables.ChainHookPrerouting, nftables.ChainHookOutput)
	if err != nil {
		return err
	}
	return z.rules.Flush()
}

// locked runs background work under the lock. [zoneStage.transits] reports its error.
func (z *zoneStage) locked(work func() error) {
	z.mu.Lock()
	defer z.mu.Unlock()
	z.err = cmp.Or(z.err, work())
}

func (z *zoneStage) takeIncoming(p held) { z.delay(p.packet, p.accept) }

// takeReply drops a packet and sends a copy later. A packet that is held at its sender counts against its
// socket, so TCP would delay the next ones further.
func (z *zoneStage) takeReply(p held) {
	z.locked(p.drop)
	z.delay(p.packet, func() error {
		err := sendRaw(z.raw, p.packet)
		if errors.Is(err, unix.EPERM) { // a partition has dropped it
			return nil
		}
		return err
	})
}

// delay calls release when a packet is due.
func (z *zoneStage) delay(p packet, release func() error) {
	z.mu.Lock()
	defer z.mu.Unlock()
	l := z.links[routeKeyOf(endOf(z.network, p.source()), endOf(z.network, p.destination()))]
	came := z.held.now()
	z.held.deliverAt(came+l.Delay(), func() error {
		l.Record(came, z.held.now())
		return release()
	})
}

// transits returns the measurements of the routes, in their order.
func (z *zoneStage) transits() ([]harness.Transit, error) {
	z.mu.Lock()
	defer z.mu.Unlock()
	elements, err := z.rules.GetSetElements(z.passed)
	if err != nil {
		return nil, fmt.Errorf("read the packet counters: %w", err)
	}
	passed := map[routeKey]uint64{}
	for _, e := range elements {
		if len(e.Key) != len(routeKey{}) || e.Counter == nil {
			return nil, errors.New("the kernel returned no packet counters")
		}
		passed[routeKey(e.Key)] = e.Counter.Packets
	}
	var all []harness.Transit
	for _, r := range z.routes {
		key := routeKeyOf(r.From, r.To)
		t := z.links[key].Transit()
		t.Bypassed = passed[key] - min(passed[key], t.Messages)
		all = append(all, t)
	}
	return all, z.err
}
