package exchange

import (
	"maps"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// steering are the operations that only say from where a consumer polls.
var steering = []string{"assign", "subscribe", "crash", "debug-topic-partitions"}

// consumer tracks where the polls of a Kafka client must continue. A position is kept only while
// it is certain. A poll without one is taken to begin at its first record.
type consumer struct {
	positions  map[string]position // by the name of the key
	assigned   []string            // nil if the consumer may receive any key
	subscribed bool                // a rebalance may move it between any two transactions
	seeks      bool                // the operation in flight was invoked with :seek-to-beginning?
	rebalanced map[string]bool     // keys that moved during the transaction at hand
}

// position is the offset after the last record that a consumer received.
type position struct {
	next history.Value
	// mayRewind is set after an abort. Some clients then return to their committed offset and
	// others carry on, but none has a reason to jump ahead.
	mayRewind bool
}

func (b *builder) consumer(process int32) *consumer {
	if b.batches.consumers[process] == nil {
		b.batches.consumers[process] = &consumer{positions: make(map[string]position), rebalanced: make(map[string]bool)}
	}
	return b.batches.consumers[process]
}

func seeksToBeginning(e *foreign.Event) bool { return e.Whole.Get("seek-to-beginning?").Text == "true" }

// steer applies the completion of one of the steering operations.
func (c *consumer) steer(e *foreign.Event, p pending) {
	switch outcome := p.op.Outcome; {
	case p.f == "assign":
		c.assign(p.asked.Items, c.seeks || seeksToBeginning(e), outcome)
	case p.f == "subscribe" && outcome != history.Fail:
		clear(c.positions)
		c.subscribed, c.assigned = true, nil
	case p.f == "crash":
		clear(c.positions)
		c.assigned = nil
	}
}

// assign replaces the consumer's keys. A key that stays keeps its position.
func (c *consumer) assign(keys []foreign.Datum, seek bool, outcome history.Outcome) {
	if seek && outcome != history.OK {
		c.mayRewind()
	}
	if outcome == history.Fail {
		return
	}
	names, stays := make([]string, len(keys)), make(map[string]bool, len(keys))
	for i, key := range keys {
		names[i] = logName(key)
		stays[names[i]] = !c.subscribed
	}
	maps.DeleteFunc(c.positions, func(name string, _ position) bool { return !stays[name] })
	if c.assigned = nil; outcome != history.OK {
		return
	}
	c.assigned, c.subscribed = names, false
	for _, name := range names {
		if seek {
			c.positions[name] = position{}
		}
	}
}

// begin prepares for the polls of a transaction, given its completion.
func (c *consumer) begin(e *foreign.Event) {
	if c.subscribed {
		clear(c.positions)
	}
	clear(c.rebalanced)
	for _, event := range e.Whole.Get("rebalance-log").Items {
		for _, key := range event.Get("keys").Items {
			c.rebalanced[logName(key)] = true
			delete(c.positions, logName(key))
		}
	}
}

func (c *consumer) mayRewind() {
	for name, at := range c.positions {
		c.positions[name] = position{next: at.next, mayRewind: true}
	}
}

// runs divides the records of a poll wherever a rebalance may have moved the consumer.
func (c *consumer) runs(name string, records history.List) (runs []history.List) {
	from := 0
	for i := 2; i < len(records) && c.rebalanced[name]; i += 2 {
		if records[i] != records[i-2]+1 {
			runs, from = append(runs, slices.Clip(records[from:i])), i
		}
	}
	return append(runs, records[from:])
}

// advance moves the consumer past some records, and returns the offset from which it read them.
func (c *consumer) advance(name string, records history.List) history.Value {
	first, last := records[0], records[len(records)-2]
	at, known := c.positions[name]
	if !known || at.mayRewind && first < at.next {
		at.next = first
	}
	if !c.rebalanced[name] {
		c.positions[name] = position{next: last + 1}
	}
	return max(0, at.next)
}
