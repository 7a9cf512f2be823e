package exchange

import (
	"errors"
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
// Each becomes a batch with a send or a poll for each key. A poll does not say from which offset
// it reads, so consumer.go works that out. Export writes it down: [:poll {key records} offset].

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
	case word == "poll" && (len(m.Items) <= 2 || len(m.Items) == 3 && m.Items[2].Kind == foreign.KindInt):
		return history.Poll
	}
	return 0
}

// withoutOffsets turns the value of a whole operation on logs into that of its invocation: the
// [offset value] of a send becomes the value.
func withoutOffsets(e *foreign.Event) error {
	sent := func(d foreign.Datum) foreign.Datum {
		if isPair(d) && (d.Items[0].IsNil() || offsetIn(d.Items[0]) != history.Garbage) {
			return d.Items[1]
		}
		return d
	}
	switch v := e.Value; {
	case ofKafka(e):
		e.Value.Items = slices.Clone(v.Items)
		for i, m := range v.Items {
			if kafkaFunction(m) == history.Send {
				e.Value.Items[i].Items = []foreign.Datum{m.Items[0], m.Items[1], sent(m.Items[2])}
			}
		}
	case functions[e.F] == history.Send:
		e.Value = sent(v)
	case functions[e.F] == history.Poll && v.Kind == foreign.KindList && (len(v.Items) == 0 || isPair(v.Items[0])):
		return errors.New("the poll has records, but no starting offset: record that offset as the value, " +
			"move the records to a different field, and name that field with --field NAME=output")
	}
	return nil
}

// kafka adds the sends and polls of a batch.
func (b *builder) kafka(e foreign.Event, p pending) error {
	c, asked, done := b.consumer(p.op.Process), p.asked.Items, e.Value.Items
	if slices.Contains(steering, p.f) {
		b.batches.steered = p
		c.steer(&e, p)
		return nil
	}
	if p.op.Outcome != history.OK {
		done = asFarAsDone(asked, done)
	}
	if !slices.EqualFunc(asked, done, sameKafka) {
		return fmt.Errorf("%v are not the sends and polls that line %d invoked, like [[:send key value] [:poll]]", list(done...), p.line)
	}
	c.begin(&e)
	var ops []history.Op
	for i, m := range done {
		var err error
		switch {
		case kafkaFunction(m) == history.Send:
			ops, err = b.kafkaSend(ops, p.op, asked[i], m.Items[2])
		case len(m.Items) > 1 && !m.Items[1].IsNil():
			ops, err = b.kafkaPoll(ops, p.op, c, m)
		case p.op.Outcome != history.OK: // a bare [:poll] that is ok saw nothing
			ops = b.unansweredPoll(ops, p.op, c)
		}
		if err != nil {
			return err
		}
	}
	if p.op.Outcome != history.OK {
		c.mayRewind()
	}
	b.together(ops...)
	return nil
}

// asFarAsDone returns the micro-operations of a transaction that did not succeed: those of its completion as far as it
// has them, and then those that were invoked.
func asFarAsDone(asked, done []foreign.Datum) []foreign.Datum {
	n := 0
	for n < min(len(asked), len(done)) && sameKafka(asked[n], done[n]) {
		n++
	}
	return slices.Concat(done[:n], asked[n:])
}

func sameKafka(asked, done foreign.Datum) bool {
	f := kafkaFunction(asked)
	return f != 0 && f == kafkaFunction(done) && (f == history.Poll || asked.Items[1].Equal(done.Items[1]))
}

func (b *builder) kafkaSend(ops []history.Op, o history.Op, asked, answer foreign.Datum) (_ []history.Op, err error) {
	o.F, o.Key = history.Send, b.logKey(asked.Items[1])
	sent := asked.Items[2]
	if o.Arg, err = b.value(sent); err != nil {
		return nil, err
	}
	if o.Outcome == history.Fail {
		return append(ops, o), nil
	}
	// A producer that waits for no acknowledgement reports no offset, nil or -1.
	if !answer.Equal(sent) {
		offset, err := offsetOf(answer, sent)
		if err != nil && o.Outcome == history.OK {
			return nil, err
		}
		if err == nil && offset != -1 && !answer.Items[0].IsNil() {
			o.Out = offset
		}
	}
	if o.Outcome == history.OK && o.Out == history.Nil {
		o.Outcome, o.Out = history.Info, history.Absent
	}
	return append(ops, o), nil
}

// kafkaPoll adds a poll for each key of which records were seen.
func (b *builder) kafkaPoll(ops []history.Op, o history.Op, c *consumer, m foreign.Datum) (_ []history.Op, err error) {
	seen, stated := m.Items[1], len(m.Items) == 3
	if seen.Kind != foreign.KindMap {
		return nil, fmt.Errorf("a completed poll must be [:poll {key [[offset value] …]}], but this one ends in %v", seen)
	}
	o.F = history.Poll
	for entry := range slices.Chunk(seen.Items, 2) {
		records, err := b.recordsOf(entry[len(entry)-1])
		if err != nil {
			return nil, err
		}
		if len(records) == 0 && !stated {
			continue
		}
		o.Key = b.logKey(entry[0])
		if stated {
			if o.Arg, o.Out = max(0, history.Value(m.Items[2].Num)), history.Nil; len(records) > 0 {
				o.Out = b.keepRecords(records)
			}
			ops = append(ops, o)
			continue
		}
		name := logName(entry[0])
		for _, run := range c.runs(name, records) {
			o.Arg, o.Out = c.advance(name, run), b.keepRecords(run)
			ops = append(ops, o)
		}
	}
	return ops, nil
}

// unansweredPoll accounts for a poll whose result was not recorded. One of unknown outcome may
// have consumed records, so it is added for each assigned key. Where the keys are not known it
// gets the key "", which stands for all.
func (b *builder) unansweredPoll(ops []history.Op, o history.Op, c *consumer) []history.Op {
	clear(c.positions)
	if o.Outcome != history.Info {
		return ops
	}
	o.F = history.Poll
	names := c.assigned
	if names == nil {
		names = []string{""}
	}
	for _, name := range names {
		o.Key = b.keyNamed(foreign.KindText, name)
		ops = append(ops, o)
	}
	return ops
}

// logName returns the name that identifies the key of a log. Its kind does not count: in JSON,
// the number that a send has is a text in a poll.
func logName(d foreign.Datum) string {
	if name, ok := d.Identity(); ok || d.IsNil() {
		return name
	}
	return d.Canonical()
}

func (b *builder) logKey(d foreign.Datum) int32 { return b.keyNamed(foreign.KindText, logName(d)) }

// kafkaValue returns the micro-operations of a batch as they were invoked, or as they completed.
func (x *exporter) kafkaValue(parts []history.Op, returned bool) foreign.Datum {
	all := list()
	for i := range parts {
		o := &parts[i]
		key := text(x.h.KeyName(o.Key))
		m := list(keyword(o.F.String()))
		switch {
		case o.F == history.Send:
			m.Items = append(m.Items, key, x.ofLog(o, returned && o.Out != history.Nil && o.Out != history.Absent))
		case returned || o.Return == history.Never:
			seen := foreign.Datum{Kind: foreign.KindMap, Items: []foreign.Datum{key, x.ofLog(o, true)}}
			m.Items = append(m.Items, seen, number(int64(o.Arg)))
		}
		all.Items = append(all.Items, m)
	}
	return all
}
