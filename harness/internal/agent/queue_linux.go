package agent

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/florianl/go-nfqueue/v2"
	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"github.com/google/nftables/xt"
	"github.com/mdlayher/netlink"
	"golang.org/x/sys/unix"
)

// queue has the kernel hold the packets from some senders until it is told what to do with
// them. It keeps one table in a node's network namespace:
//
//	table ip assay {
//	    set bad    { type ipv4_addr; flags timeout }
//	    set passed { type ipv4_addr . ipv4_addr; flags dynamic }
//	    chain passed {
//	        type filter hook prerouting priority -350
//	        (a probe) return
//	        iif lo return
//	        (from netem) return
//	        meta l4proto tcp  ip saddr @bad  queue to TCP bypass
//	        ip saddr @bad  queue to REST bypass
//	        ip saddr NET ip daddr NET  update @passed { ip saddr . ip daddr counter }
//	    }
//	    chain admitted { … priority -349 … @admitted … }
//	    chain replies  { … hook output … (to the clients) (@bad has RepliesAddr) queue to REPLIES bypass }
//	    chain injected { … priority -349 … iif != lo return … @injected … }
//	}
//
// Packets of healthy links never leave the kernel. Links heal without the
// agent: by the timeouts if it stands still, and by the flag bypass once it is gone. The
// table goes with the namespace.
type queue struct {
	owned bool // the table goes with the agent instead, which needs Linux 5.12
	raw   int  // a socket that sends whole IP packets
	rules *nftables.Conn
	bad   *nftables.Set

	passed, admitted, injected *nftables.Set // see kernelCounts
}

// The names of the agent's tables.
const (
	queueTable = "assay"
	zoneTable  = "assay_zones"
)

// The numbers of the agent's queues, which the node is unlikely to use itself.
const (
	// The kernel moves packets in batches of up to 64 KiB. One of TCP is as good as a large
	// segment, and is taken whole, which is much faster. One of datagrams has to be split. So
	// they have separate queues.
	queueTCP = 0xa55a + iota
	queueRest
	queueZoneIn
	queueZoneReplies
	queueReplies // of the node's own packets to the clients
)

const (
	// The kernel drops packets beyond these numbers of held packets and unread bytes, like a router with a
	// full buffer.
	queueLength = 1 << 16
	queueBytes  = 16 << 20
	// queuePriority is after fragments are joined and before connections are tracked.
	queuePriority = -350
)

// open sets the queue up, with no sender diverted to it. Each packet is handed to take,
// which has to accept, drop or replace it sooner or later.
func (q *queue) open(network netip.Prefix, take func(held), fail func(error)) (err error) {
	if q.raw, err = openRawSocket(); err != nil {
		return err
	}
	err = cmp.Or(listen(queueTCP, nfqueue.NfQaCfgFlagGSO, take, fail), listen(queueRest, 0, take, fail),
		listen(queueReplies, nfqueue.NfQaCfgFlagGSO, take, fail))
	if err != nil {
		return fmt.Errorf("open a packet queue: %w (this needs the kernel option NETFILTER_NETLINK_QUEUE)", err)
	}
	if err := q.build(network); err != nil {
		return fmt.Errorf("redirect packets to the queue: "+
			"%w (this needs nftables with dynamic sets, "+
			"and the kernel options NFT_COMPAT and NETFILTER_XT_TARGET_NFQUEUE)", err)
	}
	_, err = q.counts(ClientsAddr(network))
	return err
}

func listen(number uint16, flags uint32, take func(held), fail func(error)) error {
	in, err := nfqueue.Open(&nfqueue.Config{
		NfQueue: number, Flags: flags, MaxQueueLen: queueLength,
		Copymode: nfqueue.NfQnlCopyPacket, MaxPacketLen: math.MaxUint16,
	})
	if err != nil {
		return err
	}
	if err := errors.Join(in.Con.SetReadBuffer(queueBytes), in.SetOption(netlink.NoENOBUFS, true)); err != nil {
		return err
	}
	const goOn = 0
	return in.RegisterWithErrorFunc(context.Background(),
		func(a nfqueue.Attribute) int {
			if a.PacketID != nil && a.Payload != nil {
				take(held{*a.Payload, in, *a.PacketID, number == queueReplies})
			}
			return goOn
		},
		func(err error) int {
			fail(fmt.Errorf("packet queue: %w", err))
			return goOn
		})
}

// loopback is the index of that interface, over which injected packets come.
var loopback = binary.NativeEndian.AppendUint32(nil, 1)

func (q *queue) build(network netip.Prefix) error {
	rules, socket, err := openRules()
	if err != nil {
		return err
	}
	q.rules = rules
	table := &nftables.Table{Family: nftables.TableFamilyIPv4, Name: queueTable}
	if !q.owned {
		rules.AddTable(table)
	} else if err := createOwnedTable(socket, table); err != nil {
		return fmt.Errorf("create a table that ends with the agent (Linux 5.12): %w", err)
	}
	q.bad = &nftables.Set{Table: table, Name: "bad", KeyType: nftables.TypeIPAddr, HasTimeout: true}
	if err := q.rules.AddSet(q.bad, nil); err != nil {
		return err
	}
	copies := slices.Concat(metaIs(expr.MetaKeyIIF, loopback...), skip)
	originals := slices.Concat(compareMeta(expr.MetaKeyIIF, expr.CmpOpNeq, loopback), skip)
	taken := slices.Concat(
		[]rule{copies, skipDelayed},
		onLinks(network, slices.Concat(inSet(q.bad), isTCP, enqueue(queueTCP))),
		[]rule{slices.Concat(loadHeader(sourceAt, 4), inSet(q.bad), enqueue(queueRest))})
	if q.passed, err = count(q.rules, table, network, "passed", queuePriority, taken, nftables.ChainHookPrerouting); err != nil {
		return err
	}
	if q.admitted, err = count(q.rules, table, network, "admitted", queuePriority+1, nil, nftables.ChainHookPrerouting); err != nil {
		return err
	}
	if q.injected, err = count(q.rules, table, network, "injected", queuePriority+1, []rule{originals}, nftables.ChainHookPrerouting); err != nil {
		return err
	}
	sender := rule{&expr.Immediate{Register: 1, Data: RepliesAddr(network).AsSlice()}}
	replies := slices.Concat(endIsClients(network, 1), sender, inSet(q.bad), isTCP, enqueue(queueReplies))
	addChains(q.rules, table, "replies", queuePriority, onLinks(network, replies), nftables.ChainHookOutput)
	return q.rules.Flush()
}

// enqueue leads packets to a queue. It uses iptables' target, since some
// kernels lack the statement that nftables has for it.
func enqueue(number uint16) rule {
	const flagBypass = 1
	var info xt.Unknown // struct xt_NFQ_info_v3: first queue, number of queues, flags, padding
	for _, field := range []uint16{number, 1, flagBypass, 0} {
		info = binary.NativeEndian.AppendUint16(info, field)
	}
	return rule{&expr.Target{Name: "NFQUEUE", Rev: 3, Info: &info}}
}

// divert leads a sender's packets to the queue for a time; 0 ends that.
func (q *queue) divert(from netip.Addr, d time.Duration) error {
	return leaseSender(q.rules, q.bad, from, nil, d)
}

// leaseSender puts a sender into a set for a time, with a value if that is a map; 0 takes it out.
func leaseSender(rules *nftables.Conn, set *nftables.Set, from netip.Addr, value []byte, d time.Duration) error {
	// Deleting a missing element fails, so the same transaction adds it first.
	sender := []nftables.SetElement{{Key: from.AsSlice(), Val: value}}
	err := errors.Join(rules.SetAddElements(set, sender), rules.SetDeleteElements(set, sender))
	if d > 0 {
		// The kernel rounds down to ticks, and treats zero ticks as no timeout.
		const longestTick = 10 * time.Millisecond
		sender[0].Timeout = d + longestTick
		err = errors.Join(err, rules.SetAddElements(set, sender))
	}
	if err := errors.Join(err, rules.Flush()); err != nil {
		return fmt.Errorf("divert the packets from %s: %w", from, err)
	}
	return nil
}

// held is a packet that waits in the kernel.
type held struct {
	packet
	in    *nfqueue.Nfqueue
	id    uint32
	reply bool // the node is sending it to the clients
}

func (h held) accept() error { return h.in.SetVerdict(h.id, nfqueue.NfAccept) }

func (h held) drop() error { return h.in.SetVerdict(h.id, nfqueue.NfDrop) }

// replace substitutes a packet for a held one. It does not use the verdict, because in a user namespace
// the kernel drops packets that a verdict has altered.
func (q *queue) replace(h held, p packet) error { return errors.Join(h.drop(), q.inject(p)) }

// inject sends a packet as it is, to this node or to another.
func (q *queue) inject(p packet) error { return sendRaw(q.raw, p) }

func openRawSocket() (int, error) {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.IPPROTO_RAW)
	if err != nil {
		return 0, fmt.Errorf("open a raw socket: %w (this needs CAP_NET_RAW)", err)
	}
	return socket, nil
}

func sendRaw(socket int, p packet) error {
	if err := unix.Sendto(socket, p, 0, &unix.SockaddrInet4{Addr: p.destination().As4()}); err != nil {
		return fmt.Errorf("send a packet to %s: %w", p.destination(), err)
	}
	return nil
}

// kernelCounts is what the kernel has seen so far.
type kernelCounts struct {
	passed   expr.Counter // packets of one sender that did not go to the queue
	admitted expr.Counter // all of its packets that have got beyond the queue, by whichever way
	injected expr.Counter // those of them that the agent has sent in its name
	rejected uint64       // packets of TCP and UDP with a wrong checksum, from anybody
	resets   uint64       // established connections of this node that were reset, by anybody
}

func (q *queue) counts(from netip.Addr) (kernelCounts, error) {
	passed, errPassed := q.counted(q.passed, from)
	admitted, errAdmitted := q.counted(q.admitted, from)
	injected, errInjected := q.counted(q.injected, from)
	snmp, errSNMP := os.ReadFile("/proc/net/snmp")
	return kernelCounts{
		passed: passed, admitted: admitted, injected: injected,
		rejected: sumOf(string(snmp), "InCsumErrors"), resets: sumOf(string(snmp), "EstabResets"),
	}, cmp.Or(errPassed, errAdmitted, errInjected, errSNMP)
}

// counted adds up what a set has counted of one sender.
func (q *queue) counted(set *nftables.Set, from netip.Addr) (sum expr.Counter, err error) {
	elements, err := q.rules.GetSetElements(set)
	if err != nil {
		return sum, fmt.Errorf("read the packet counters: %w", err)
	}
	for _, e := range elements {
		if e.Counter == nil {
			return sum, errors.New("the kernel returned no packet counters")
		}
		if bytes.HasPrefix(e.Key, from.AsSlice()) {
			sum.Packets += e.Counter.Packets
			sum.Bytes += e.Counter.Bytes
		}
	}
	return sum, nil
}

// sumOf adds up a counter over the protocols of /proc/net/snmp (RFC 4022, RFC 4113). One that
// cannot be read is 0, which proves nothing.
func sumOf(snmp, name string) (sum uint64) {
	column := -1 // a line of names is followed by one of values
	for line := range strings.Lines(snmp) {
		fields := strings.Fields(line)
		if 0 <= column && column < len(fields) {
			n, _ := strconv.ParseUint(fields[column], 10, 64)
			sum += n
		}
		column = slices.Index(fields, name)
	}
	return sum
}
