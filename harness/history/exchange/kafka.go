package exchange

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// The operations of jepsen.tests.kafka, which are also those of Maelstrom's workload kafka:
//
//	[[:send key value] …]  completes as  [[:send key [offset value]] …]
//	[[:poll] …]            completes as  [[:poll {key [[offset value] …] …}] …]
//
// Each becomes a send or a poll for each key. That those of one operation are atomic is lost.

// steering are the operations that only say from where a consumer polls.
var steering = []string{"assign", "subscribe", "crash", "debug-topic-partitions"}

func ofKafka(e *foreign.Event) bool {
	if v := e.Value; v.Kind == foreign.KindList && len(v.Items) > 0 && kafkaFunction(v.Items[0]) != 0 {
		return true
	}
	return slices.Contains(steering, e.F)
}

// kafkaFunction returns what a micro-operation does, 0 if it is neither a send nor a poll.
func kafkaFunction(m foreign.Datum) history.F {
	if m.Kind != foreign.KindList || len(m.Items) == 0 {
		return 0
	}
	switch word, _ := m.Items[0].Word(); {
	case word == "send" && len(m.Items) == 3:
		return history.Send
	case word == "poll" && len(m.Items) <= 2:
		return history.Poll
	}
	return 0
}

// consumer is where the polls of a process go on, by the names of keys, as far as that is
// certain: a poll does not say from which offset it reads.
type consumer struct {
	next       map[string]history.Value
	subscribed bool // then a rebalance may move it at any time
}

func (b *builder) consumer(process int32) *consumer {
	if b.batches.consumers[process] == nil {
		b.batches.consumers[process] = &consumer{next: make(map[string]history.Value)}
	}
	return b.batches.consumers[process]
}

func (c *consumer) steer(e foreign.Event, p pending) {
	clear(c.next)
	c.subscribed = p.f == "subscribe" || c.subscribed && (p.f != "assign" || p.op.Outcome != history.OK)
	if p.op.Outcome == history.OK && e.Whole.Get("seek-to-beginning?").Text == "true" {
		for _, key := range p.asked.Items {
			name, _ := key.Scalar()
			c.next[name] = 0
		}
	}
}

// kafka adds the sends and polls of a batch.
func (b *builder) kafka(e foreign.Event, p pending) error {
	c, done := b.consumer(p.op.Process), e.Value.Items
	if slices.Contains(steering, p.f) {
		c.steer(e, p)
		b.batches.steered = p
		return nil
	}
	if p.op.Outcome != history.OK {
		done = p.asked.Items
		clear(c.next)
	}
	if !slices.EqualFunc(p.asked.Items, done, sameKafka) {
		return fmt.Errorf("%v are not the sends and polls that line %d invoked, like [[:send key value] [:poll]]", list(done...), p.line)
	}
	var ops []history.Op
	for i, m := range done {
		var err error
		if kafkaFunction(m) == history.Send {
			ops, err = b.kafkaSend(ops, p.op, p.asked.Items[i], m.Items[2])
		} else if p.op.Outcome == history.OK && len(m.Items) == 2 { // a bare [:poll] saw nothing
			ops, err = b.kafkaPoll(ops, p.op, c, m.Items[1])
		}
		if err != nil {
			return err
		}
	}
	b.together(ops...)
	return nil
}

func sameKafka(asked, done foreign.Datum) bool {
	f := kafkaFunction(asked)
	return f != 0 && f == kafkaFunction(done) && (f == history.Poll || asked.Items[1].Equal(done.Items[1]))
}

func (b *builder) kafkaSend(ops []history.Op, o history.Op, asked, answer foreign.Datum) (_ []history.Op, err error) {
	o.F = history.Send
	if o.Key, err = b.logKey(asked.Items[1]); err != nil {
		return nil, err
	}
	o.Arg, err = numberOf(o.F, asked.Items[2])
	switch {
	case err != nil || o.Outcome != history.OK:
	case len(answer.Items) == 2 && answer.Items[0].IsNil():
		o.Outcome = history.Info // without acknowledgements a producer hears no offset
	default:
		o.Out, err = offsetOf(answer, o.Arg)
	}
	return append(ops, o), err
}

// kafkaPoll adds a poll for each key of which records were seen: from the consumer's position
// or, where that is not known, from the first of them.
func (b *builder) kafkaPoll(ops []history.Op, o history.Op, c *consumer, seen foreign.Datum) (_ []history.Op, err error) {
	if seen.Kind != foreign.KindMap && !seen.IsNil() {
		return nil, fmt.Errorf("a poll that is ok is [:poll {key [[offset value] …]}], and does not end in %v", seen)
	}
	o.F = history.Poll
	for entry := range slices.Chunk(seen.Items, 2) {
		if o.Out, err = b.records(entry[len(entry)-1]); err != nil {
			return nil, err
		}
		records, _ := b.h.Polled(&o)
		if len(records) == 0 {
			continue
		}
		if o.Key, err = b.logKey(entry[0]); err != nil {
			return nil, err
		}
		name := b.keys.List[o.Key]
		from, known := c.next[name]
		if !known || c.subscribed {
			from = records[0]
		}
		o.Arg, c.next[name] = max(0, from), records[len(records)-2]+1
		ops = append(ops, o)
	}
	return ops, nil
}

// logKey numbers the key of a log by its name alone: in JSON, the number that a send has is a
// text in a poll.
func (b *builder) logKey(d foreign.Datum) (int32, error) {
	if name, ok := d.Scalar(); ok {
		d = text(name)
	}
	return b.key(d)
}
