package exchange

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
	"github.com/assay-chaos/assay/internal/domain/formats"
)

// ownLines is the state of the lines of our JSON that are no operations: history, phase,
// fault and end.
type ownLines struct {
	any   bool // a line was read
	ours  bool // there is a history line, as we write it
	ended bool
	end   int64
	cut   string
}

func (b *builder) ownLine(d foreign.Datum) error {
	if b.own.ended {
		return errors.New("an event after the end")
	}
	switch d.Get("type").Text {
	case "history":
		return b.header(d)
	case "phase":
		return b.phase(d)
	case "fault":
		return b.fault(d)
	}
	if d.Get("time").Kind != foreign.KindInt {
		return errors.New("the end event has no time")
	}
	b.own.ended, b.own.end = true, b.time(d, "time")
	return nil
}

// time returns the instant that a line has under a name.
func (b *builder) time(d foreign.Datum, name string) int64 { return d.Get(name).Num + b.how.Shift }

func (b *builder) header(d foreign.Datum) error {
	if b.own.any {
		return errors.New("the history event is not on the first line")
	}
	v := d.Get("version")
	if v.Kind != foreign.KindInt {
		return fmt.Errorf("version %v is not a number; this assay reads %s", v, formats.HistoryLines.Versions())
	}
	if err := formats.HistoryLines.Check("the file", int(v.Num)); err != nil {
		return err
	}
	if d.Get("untimed").Text == "true" {
		b.markUntimed()
	}
	b.h.UnitGuessed = d.Get("unit_guessed").Text == "true"
	b.h.Model = cmp.Or(d.Get("model").Text, b.h.Model)
	b.own.ours, b.own.cut = true, d.Get("cut").Text
	b.expiries.addExported(d.Get("expiring"))
	b.expiries.ofEvery = (&foreign.ExpiryFinder{Fields: b.how.Fields}).InHeader(d)
	for _, k := range d.Get("keys").Items {
		if _, err := b.key(k); err != nil {
			return err
		}
	}
	for _, n := range d.Get("nodes").Items {
		b.node(n)
	}
	for _, a := range d.Get("accounts").Items {
		b.how.Accounts = true
		if _, err := b.account(a); err != nil {
			return err
		}
	}
	return nil
}

func (b *builder) phase(d foreign.Datum) error {
	if d.Get("start").Kind != foreign.KindInt {
		return errors.New("a phase has no start")
	}
	p := history.Phase{Name: d.Get("name").Text, Start: b.time(d, "start"), End: history.Never}
	if n := len(b.h.Phases); n > 0 {
		before := &b.h.Phases[n-1]
		if before.Start > p.Start {
			return fmt.Errorf("phase %q starts before the preceding phase", p.Name)
		}
		before.End = p.Start
	}
	b.h.Phases = append(b.h.Phases, p)
	return nil
}

func links(d foreign.Datum) (all []history.Link) {
	for _, l := range d.Items {
		all = append(all, history.Link{From: int(l.Get("From").Num), To: int(l.Get("To").Num)})
	}
	return all
}

func (b *builder) fault(d foreign.Datum) error {
	if d.Get("start").Kind != foreign.KindInt {
		return errors.New("a fault has no start")
	}
	f := history.Fault{ID: len(b.h.Faults), Kind: d.Get("kind").Text, Detail: d.Get("detail").Text, Nodes: numbers(d.Get("nodes")),
		Impaired: links(d.Get("impaired")), Start: b.time(d, "start"), End: history.Never,
		Effect: b.proof(d.Get("effect")), InForce: b.proof(d.Get("in_force")), Recovery: b.proof(d.Get("recovery"))}
	if cut := d.Get("partition"); !cut.IsNil() {
		f.Partition = &history.Partition{Among: numbers(cut.Get("among")), Links: links(cut.Get("links"))}
	}
	if d.Get("end").Kind == foreign.KindInt {
		f.End = b.time(d, "end")
	}
	b.h.Faults = append(b.h.Faults, f)
	return nil
}

func numbers(list foreign.Datum) (all []int) {
	for _, n := range list.Items {
		all = append(all, int(n.Num))
	}
	return all
}

func (b *builder) proof(d foreign.Datum) history.Proof {
	if d.IsNil() {
		return history.Proof{}
	}
	return history.Proof{OK: d.Get("ok").Text == "true", At: b.time(d, "at"), Evidence: d.Get("evidence").Text}
}

// close ends the last phase, and marks a history that was cut.
func (o *ownLines) close(h *history.History) {
	if n := len(h.Phases); n > 0 {
		last := &h.Phases[n-1]
		end := o.end
		if !o.ended {
			last.End = last.Start
			end = h.End()
		}
		last.End = max(end, last.Start)
	}
	if o.cut != "" {
		h.Cut = errors.New(o.cut)
	}
}
