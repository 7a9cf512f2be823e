package agent

import (
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"
)

// fabric cuts links between nodes, in the engine's own network namespace. It
// holds one nftables table of family bridge:
//
//	table bridge NAME { flags owner
//	    set cut { type ipv4_addr . ipv4_addr; flags timeout }
//	    chain cut {
//	        type filter hook forward priority -200
//	        ether type ip  ip saddr . ip daddr @cut  counter drop
//	    }
//	}
//
// The bridge's forward hook sees every packet between two containers of one
// network, before connection tracking could let an established flow pass. The
// rule is keyed by address, so it holds across restarts, and drops one
// direction at a time. Each element has a timeout: the kernel heals the link,
// whatever becomes of the agent. With flag owner (Linux 5.12 and later) the
// kernel removes the table with the agent's socket. The same chain at the hooks
// input and output cuts the links of the clients.
//
// In a node's namespace the table has family ip instead: see [atNode].
type fabric struct {
	name, network string
	atNode        bool

	mu     sync.Mutex
	conn   *nftables.Conn
	tbl    *nftables.Table
	set    *nftables.Set
	silent *nftables.Set
	meter  meter
}

// A stage is a place in a packet's path.
type stage struct {
	priority nftables.ChainPriority
	hooks    []*nftables.ChainHook
}

// A layout places the chains of a fabric. A packet passes the stages in the order of the fields.
type layout struct {
	family                       nftables.TableFamily
	option                       string // of the kernel
	silent, sent, cut, delivered stage
}

func at(priority nftables.ChainPriority, hooks ...*nftables.ChainHook) stage {
	return stage{priority, hooks}
}

var onBridge = layout{
	family: nftables.TableFamilyBridge, option: "NF_TABLES_BRIDGE",
	silent:    at(-400, nftables.ChainHookPrerouting),
	sent:      at(-300, nftables.ChainHookPrerouting, nftables.ChainHookOutput),
	cut:       at(-200, nftables.ChainHookForward, nftables.ChainHookInput, nftables.ChainHookOutput),
	delivered: at(300, nftables.ChainHookPostrouting, nftables.ChainHookInput),
}

// atNode filters packets as they enter or leave a node, before the queue of [RoleLink].
var atNode = layout{
	family: nftables.TableFamilyIPv4, option: "NF_TABLES_IPV4",
	silent:    at(queuePriority-4, nftables.ChainHookPostrouting),
	sent:      at(queuePriority-3, nftables.ChainHookPrerouting, nftables.ChainHookPostrouting),
	cut:       at(queuePriority-2, nftables.ChainHookPrerouting, nftables.ChainHookPostrouting),
	delivered: at(queuePriority-1, nftables.ChainHookPrerouting, nftables.ChainHookPostrouting),
}

func (f *fabric) layout() layout {
	if f.atNode {
		return atNode
	}
	return onBridge
}

// start creates the table, without cuts. If owner is true, the kernel removes it when this process exits.
func (f *fabric) start() (owner bool, err error) {
	if f.name == "" {
		return false, fmt.Errorf("no table name in %s", EnvTable)
	}
	owner, err = f.open()
	if err != nil {
		return false, err
	}
	if err := f.build(); err != nil {
		return false, errors.Join(fmt.Errorf("set up table %s: %w (this needs Linux 4.18 with the option %s)",
			f.name, err, f.layout().option), f.close())
	}
	return owner, nil
}

// open makes the table, owned by our socket if the kernel knows how.
func (f *fabric) open() (owner bool, err error) {
	conn, socket, err := openRules()
	if err != nil {
		return false, fmt.Errorf("open nftables: %w", err)
	}
	f.conn = conn
	f.tbl = &nftables.Table{Family: f.layout().family, Name: f.name}
	err = createOwnedTable(socket, f.tbl)
	switch {
	case err == nil:
		return true, nil
	case errors.Is(err, unix.EOPNOTSUPP), errors.Is(err, unix.EINVAL):
		f.conn.AddTable(f.tbl) // an older kernel
		return false, nil
	}
	return false, errors.Join(fmt.Errorf("create table %s: %w", f.name, err), f.conn.CloseLasting())
}

func (f *fabric) build() error {
	pair, err := nftables.ConcatSetType(nftables.TypeIPAddr, nftables.TypeIPAddr)
	if err != nil {
		return err
	}
	f.set = &nftables.Set{Table: f.tbl, Name: "cut", KeyType: pair, Concatenation: true, HasTimeout: true}
	if err := f.conn.AddSet(f.set, nil); err != nil {
		return err
	}
	network, err := parseNetwork(f.network)
	if err != nil {
		return err
	}
	drop := append(inSet(f.set), &expr.Counter{}, &expr.Verdict{Kind: expr.VerdictDrop})
	addChains(f.conn, f.tbl, "cut", f.layout().cut.priority, onLinks(network, drop), f.layout().cut.hooks...)
	return errors.Join(f.buildSilence(), f.conn.Flush())
}

// count begins to count packets, in the same table.
func (f *fabric) count() error { return f.meter.start(f.conn, f.tbl, f.network, f.layout()) }

// traffic returns what was counted on links.
func (f *fabric) traffic(links []TrafficLink) ([]Traffic, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.meter.read(f.conn, links)
}

// cut replaces the whole set in one transaction. Deleting single elements
// would fail when the kernel has just timed one of them out.
func (f *fabric) cut(links []CutLink) error {
	elements := make([]nftables.SetElement, 0, len(links))
	for _, l := range links {
		key, err := linkKey(l)
		if err != nil {
			return err
		}
		elements = append(elements, nftables.SetElement{Key: key, Timeout: time.Duration(l.MS) * time.Millisecond})
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.conn.FlushSet(f.set)
	if len(elements) > 0 {
		if err := f.conn.SetAddElements(f.set, elements); err != nil {
			return fmt.Errorf("cut %d links: %w", len(links), err)
		}
	}
	if err := f.conn.Flush(); err != nil {
		return fmt.Errorf("cut %d links: %w", len(links), err)
	}
	return nil
}

func linkKey(l CutLink) ([]byte, error) {
	if l.MS <= 0 {
		return nil, fmt.Errorf("cut %s to %s: the lease is %d ms: use a positive duration", l.From, l.To, l.MS)
	}
	key, err := addressPair(l.From, l.To)
	if err != nil {
		return nil, fmt.Errorf("cut: %w", err)
	}
	return key, nil
}

// addressPair is a link as a key of the kernel's sets: source, then destination.
func addressPair(from, to string) ([]byte, error) {
	var key []byte
	for _, text := range []string{from, to} {
		addr, err := netip.ParseAddr(text)
		if err != nil {
			return nil, fmt.Errorf("address %q of a link: %w", text, err)
		}
		if !addr.Is4() {
			return nil, fmt.Errorf("link %s to %s: only IPv4 is supported", from, to)
		}
		key = append(key, addr.AsSlice()...)
	}
	return key, nil
}

// close removes the table, and with it every cut.
func (f *fabric) close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.conn == nil {
		return nil
	}
	f.conn.DelTable(f.tbl)
	err := f.conn.Flush()
	if errors.Is(err, unix.ENOENT) {
		err = nil // never made
	}
	err = errors.Join(err, f.conn.CloseLasting())
	f.conn = nil
	return err
}
