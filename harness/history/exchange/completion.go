package exchange

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

func (b *builder) complete(e *foreign.Event, outcome history.Outcome, at int64) error {
	if len(b.open) == 0 {
		if err := b.uninvoked(e, at); err != nil {
			return err
		}
	}
	p, ok := b.open[e.Process]
	if !ok {
		return b.unpaired(e, fmt.Errorf("process %d completes %s without an invocation", e.Process, foreign.Short(e.F)))
	}
	if e.F = cmp.Or(e.F, p.f); e.F != p.f {
		return fmt.Errorf("process %d completes %s, but line %d invoked %s", e.Process, foreign.Short(e.F), p.line, p.f)
	}
	if outcome == history.OK || !isReason(e.Value, &p) {
		if err := b.split(e, outcome == history.OK); err != nil {
			return err
		}
	}
	if !e.Key.IsNil() && !repeatsKey(&e.Key, &p.key) {
		if key, err := b.key(e.Key); err != nil {
			return err
		} else if key != p.op.Key {
			return fmt.Errorf("process %d completes %s of key %v, but line %d invoked it on a different key", e.Process, p.f, e.Key, p.line)
		}
	}
	p.op.Outcome, p.op.Return = outcome, at
	if err := b.clock.Agrees(e, placeOf(p.op.F, p.op.Key, p.apart), false, binds(&p.op)); err != nil {
		return err
	}
	b.noteExpiry(e, &p)
	if p.op.F == 0 {
		return b.completeBatch(*e, p)
	}
	if err := markFinal(&p.op, e); err != nil {
		return err
	}
	b.reason(e, &p, outcome)
	var err error
	if p.op.Out, err = b.output(e, &p, outcome); err != nil {
		return err
	}
	if err := readMarks(&p.op, e, p.foundAbsent); err != nil {
		return err
	}
	if at < p.op.Call {
		return fmt.Errorf("called at %d ns, but returned earlier, at %d ns", p.op.Call, at)
	}
	if n := b.node(e.Node); n >= 0 {
		p.op.Node = n
	}
	if n := b.node(e.Server); n >= 0 {
		p.op.ServedBy(int(n))
	}
	p.op.Err, _ = b.h.AddError(b.errors, e.Err)
	delete(b.open, e.Process)
	if p.op.F == history.Transact && outcome == history.OK && p.op.Out != p.op.Arg {
		p.txn = b.txns.last
	}
	return b.emit(&p, true)
}

// reason interprets the value of an unsuccessful completion, which may be empty, repeat the arguments, or describe the
// error. It then clears the value: interning an error text would turn all the history's numbers into texts.
func (b *builder) reason(e *foreign.Event, p *pending, outcome history.Outcome) {
	if outcome == history.OK {
		return
	}
	switch said := e.Value; {
	case e.Err != "" || said.IsNil() || p.op.F == history.Transact:
	case p.op.F.ReadOnly() && p.op.F != history.Poll || said.Kind == foreign.KindKeyword || !said.Equal(p.asked):
		if e.Err = said.Text; e.Err == "" || said.Collection() {
			e.Err = said.String()
		}
	}
	e.Value = foreign.Datum{}
}

// output returns what a completion adds to its invocation, and refuses one
// that contradicts it.
func (b *builder) output(e *foreign.Event, p *pending, outcome history.Outcome) (history.Value, error) {
	if !e.Seen.IsNil() || !e.Refused.IsNil() {
		if p.op.F != history.CAS || outcome != history.Fail {
			return history.Nil, errors.New("only a failed cas can report the value that it observed")
		}
		return b.saw(e)
	}
	if outcome != history.OK {
		return history.Nil, nil
	}
	if (p.op.F.ReadOnly() || p.op.F.Removes()) && e.Value.Kind == foreign.KindAbsent {
		return history.Nil, fmt.Errorf("an ok %s has no value, so its result is unknown: record it as \"value\", "+
			"with null or nil if it found nothing", p.f)
	}
	b.ignored.note(e, p)
	if p.op.F == history.Read || p.op.F == history.ReadAll {
		b.reads.noteCollection(p.op.Key, e.Value)
	}
	switch p.op.F {
	case history.Delete:
		if functions[p.f] == history.Write && !e.Value.IsNil() && !acknowledges(e.Value, p.asked) {
			return history.Nil, fmt.Errorf("process %d completes %s of %v, but line %d invoked it with nil, "+
				"which deletes the key: record the value in the invocation too", e.Process, p.f, e.Value, p.line)
		}
	case history.Read:
		return b.read(e.Value, p)
	case history.Update, history.Query:
		return b.openOutput(*e)
	case history.ReadAll:
		return b.list(e.Value)
	case history.Transact:
		return b.answer(*e, *p)
	case history.Dequeue, history.Pop:
		return b.removed(e.Value)
	case history.Acquire, history.Release:
		if isFalse(e.Value) {
			return history.Nil, fmt.Errorf("%s is ok, but its value is false: record a rejected operation as fail", p.f)
		}
	case history.Generate:
		return b.identifier(e.Value)
	case history.Send:
		return acknowledgedAt(e.Value, p.asked)
	case history.Poll:
		return b.records(e.Value)
	case history.Write, history.CAS, history.Append, history.Add, history.Remove, history.Transfer,
		history.Enqueue, history.Push, history.Raise:
		return history.Nil, b.echo(e, p)
	}
	return history.Nil, nil
}

// saw returns the value that a failed compare-and-set observed.
func (b *builder) saw(e *foreign.Event) (history.Value, error) {
	if e.Refused.IsNil() {
		v, err := b.value(e.Seen)
		if b.numbers && (v == history.Absent || v == history.Other) { // a number that means something else here
			b.how.Texts = true
			return v, foreign.Again{How: b.how}
		}
		return v, err
	}
	word, _ := e.Refused.Word()
	for _, v := range []history.Value{history.Absent, history.Other} {
		if word == v.String() {
			return v, nil
		}
	}
	return history.Nil, fmt.Errorf("the reason for a refused cas must be absent or other, not %v", e.Refused)
}

// echo checks that a completion that repeats the arguments repeats the right
// ones.
func (b *builder) echo(e *foreign.Event, p *pending) error {
	if e.Value.IsNil() || e.Value.Equal(p.asked) || acknowledges(e.Value, p.asked) {
		return nil
	}
	arg, arg2, err := b.repeated(e.Value, p)
	if err == nil && (arg != p.op.Arg || arg2 != p.op.Arg2) {
		err = fmt.Errorf("process %d completes %s of %v, but line %d invoked it with a different value", e.Process, p.f, e.Value, p.line)
	}
	return err
}

// acknowledges reports whether a value is what a system answers to a write, such as OK, true,
// an empty text or a map, and not what was written.
func acknowledges(said, asked foreign.Datum) bool {
	switch said.Kind {
	case foreign.KindMap:
		return asked.Kind != foreign.KindMap
	case foreign.KindBool:
		return said.Text == "true" && asked.Kind != foreign.KindBool
	}
	word, ok := said.Word()
	return ok && (word == "" || strings.EqualFold(word, "ok"))
}

// repeated reads the arguments of an operation from its completion.
func (b *builder) repeated(d foreign.Datum, p *pending) (arg, arg2 history.Value, err error) {
	switch p.op.F {
	case history.CAS:
		return b.pair(d)
	case history.Transfer:
		return b.transfer(d)
	}
	arg, err = b.value(d)
	return arg, 0, err
}
