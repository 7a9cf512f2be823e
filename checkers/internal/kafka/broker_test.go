package kafka

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// A small correct broker with transactions, and clients that use it as Jepsen's do. It shares no
// code with the checker or the importer: its product is the text of a history.

const brokerKeys = 3

// entry is one offset of a log: a record, or the marker that ends a transaction.
type entry struct {
	value  int
	marker bool
	of     *call
}

// polled is a record as a client saw it.
type polled struct{ offset, value int }

type mop struct {
	send               bool
	key, value, offset int
	seen               [brokerKeys][]polled
}

// call is one operation of a client.
type call struct {
	process            int
	f, outcome         string
	mops               []mop
	keys, rebalanced   []int
	seek, final        bool
	committed, aborted bool
	bare               bool // the completion repeats the invocation
	done               int  // micro-operations so far
	begin, end         int  // event numbers
}

type client struct {
	process    int
	keys       []int
	subscribed bool
	rewinds    bool // after an abort it returns to the committed offsets
	position   [brokerKeys]int
	before     [brokerKeys]int // the position when the transaction began
	open       *call
}

type broker struct {
	*rand.Rand
	logs                      [brokerKeys][]entry
	offsets                   [brokerKeys]int // committed by the consumer group
	calls                     []*call
	events, values, processes int
	repeats                   bool // values are not unique
}

// simulate runs some clients. With drain, a new consumer then reads all logs from the beginning.
func simulate(seed uint64, drain, repeats bool) *broker {
	b := &broker{Rand: rand.New(rand.NewPCG(seed, 31)), repeats: repeats}
	clients := make([]*client, 2+b.IntN(3))
	for i := range clients {
		// A client that skips what it polled in an aborted transaction does lose records.
		clients[i] = &client{process: b.newProcess(), rewinds: !drain || b.IntN(2) == 0}
	}
	for range 250 {
		b.step(clients[b.IntN(len(clients))])
	}
	for _, c := range clients {
		for c.open != nil {
			b.step(c)
		}
	}
	if drain {
		b.drain()
	}
	return b
}

func (b *broker) newProcess() int { b.processes++; return b.processes - 1 }

func (b *broker) invoke(c *client, op *call) *call {
	op.process, op.begin, c.open = c.process, b.events, op
	b.events++
	b.calls = append(b.calls, op)
	return op
}

func (b *broker) complete(c *client, outcome string) {
	c.open.outcome, c.open.end, c.open = outcome, b.events, nil
	b.events++
	if outcome == "info" {
		*c = client{process: b.newProcess(), rewinds: c.rewinds}
	}
}

func (b *broker) step(c *client) {
	switch op := c.open; {
	case op == nil:
		b.begin(c)
	case op.done < len(op.mops):
		b.perform(c, &op.mops[op.done])
		op.done++
	case !op.committed && !op.aborted:
		b.decide(c)
	case b.IntN(8) == 0:
		op.bare = b.IntN(2) == 0
		b.complete(c, "info")
	case op.aborted:
		op.bare = b.IntN(4) == 0
		b.complete(c, "fail")
	default:
		b.complete(c, "ok")
	}
}

func (b *broker) begin(c *client) {
	switch n := b.IntN(24); {
	case n == 0:
		b.invoke(c, &call{f: "crash"})
		b.complete(c, "info")
	case n < 4 || c.keys == nil:
		b.steer(c, &call{f: []string{"assign", "assign", "subscribe"}[b.IntN(3)], keys: b.Perm(brokerKeys)[:1+b.IntN(brokerKeys)]})
	default:
		op := b.invoke(c, &call{f: "txn", mops: make([]mop, 1+b.IntN(4))})
		for i := range op.mops {
			if b.values++; b.IntN(2) == 0 {
				op.mops[i] = mop{send: true, key: b.IntN(brokerKeys), value: b.values}
			}
			if b.repeats {
				op.mops[i].value %= 3
			}
		}
		if c.subscribed && b.IntN(3) == 0 { // a rebalance between transactions is not recorded
			c.position = b.offsets
		}
		c.before = c.position
	}
}

func (b *broker) steer(c *client, op *call) {
	op.seek = op.f == "assign" && (op.final || b.IntN(4) == 0)
	b.invoke(c, op)
	if !op.final && b.IntN(10) == 0 {
		b.complete(c, "fail")
		return
	}
	for _, key := range op.keys {
		if op.seek {
			c.position[key] = 0
		} else if c.subscribed || op.f == "subscribe" || !slices.Contains(c.keys, key) {
			c.position[key] = b.offsets[key]
		}
	}
	c.keys, c.subscribed = op.keys, op.f == "subscribe"
	b.complete(c, "ok")
}

func (b *broker) perform(c *client, m *mop) {
	if m.send {
		m.offset = len(b.logs[m.key])
		b.logs[m.key] = append(b.logs[m.key], entry{value: m.value, of: c.open})
		return
	}
	for _, key := range c.keys {
		if c.subscribed && b.IntN(8) == 0 {
			c.position[key], c.open.rebalanced = b.offsets[key], append(c.open.rebalanced, key)
		}
		limit := b.IntN(4)
		if c.open.final {
			limit = 3
		}
		for ; c.position[key] < len(b.logs[key]) && len(m.seen[key]) < limit; c.position[key]++ {
			e := b.logs[key][c.position[key]]
			if !e.of.committed && !e.of.aborted {
				break // the last stable offset
			}
			if e.of.committed && !e.marker {
				m.seen[key] = append(m.seen[key], polled{c.position[key], e.value})
			}
		}
	}
}

// decide commits or aborts a transaction.
func (b *broker) decide(c *client) {
	op := c.open
	op.aborted = b.IntN(6) == 0
	op.committed = !op.aborted
	for _, m := range op.mops {
		if m.send && b.IntN(2) == 0 {
			b.logs[m.key] = append(b.logs[m.key], entry{marker: true, of: op})
		}
	}
	for _, key := range c.keys {
		if op.committed {
			b.offsets[key] = max(b.offsets[key], c.position[key])
		} else if c.rewinds {
			c.position[key] = min(c.before[key], b.offsets[key])
		}
	}
}

func (b *broker) drain() {
	c := &client{process: b.newProcess()}
	b.steer(c, &call{f: "assign", keys: []int{0, 1, 2}, final: true})
	for key := range b.logs {
		for c.position[key] < len(b.logs[key]) {
			op := b.invoke(c, &call{f: "poll", mops: make([]mop, 1), final: true})
			b.perform(c, &op.mops[0])
			b.complete(c, "ok")
		}
	}
}

// edn writes the history. spell writes a value.
func (b *broker) edn(spell func(int) string) string {
	lines := make([]string, b.events)
	for _, op := range b.calls {
		more := ""
		if op.seek {
			more = ", :seek-to-beginning? true"
		}
		const event = "{:index %d, :process %d, :type :%s, :f :%s, :value %s%s}\n"
		lines[op.begin] = fmt.Sprintf(event, op.begin, op.process, "invoke", op.f, op.value(false, spell), more)
		if op.rebalanced != nil {
			more = fmt.Sprintf(", :rebalance-log [{:type :assigned, :keys %v}]", op.rebalanced)
		}
		lines[op.end] = fmt.Sprintf(event, op.end, op.process, op.outcome, op.f, op.value(!op.bare, spell), more)
	}
	return strings.Join(lines, "")
}

func (op *call) value(results bool, spell func(int) string) string {
	if op.mops == nil {
		return fmt.Sprint(op.keys)
	}
	var parts []string
	for _, m := range op.mops {
		switch {
		case m.send && results:
			parts = append(parts, fmt.Sprintf("[:send %d [%d %s]]", m.key, m.offset, spell(m.value)))
		case m.send:
			parts = append(parts, fmt.Sprintf("[:send %d %s]", m.key, spell(m.value)))
		case results:
			var keys []string
			for key, seen := range m.seen {
				var records []string
				for _, r := range seen {
					records = append(records, fmt.Sprintf("[%d %s]", r.offset, spell(r.value)))
				}
				keys = append(keys, fmt.Sprint(key, records))
			}
			parts = append(parts, "[:poll {"+strings.Join(keys, ", ")+"}]")
		default:
			parts = append(parts, "[:poll]")
		}
	}
	return fmt.Sprint(parts)
}
