package exchange

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// With a custom model, an event's f is the kind of operation. Its value is the input, or the output in an ok
// completion. Both are opaque.

// ednModel is the field by which events name their model in EDN, which has no first line for it.
const ednModel = "assay/model"

// openInput sets what an open operation is asked to do.
func (b *builder) openInput(p *pending, e foreign.Event) (err error) {
	if b.to != nil {
		return foreign.Again{How: b.how}
	}
	p.op.Arg2, p.f = b.openText(cmp.Or(e.Kind, p.op.F.String())), cmp.Or(p.f, p.op.F.String())
	p.op.Arg, err = b.openValue(e.Value)
	return err
}

// openOutput returns the output of an open operation that is ok.
func (b *builder) openOutput(e foreign.Event) (history.Value, error) {
	if e.Value.Kind == foreign.KindAbsent {
		return history.Nil, errors.New(`an ok operation has no output: record it as "value", with null if there is none`)
	}
	return b.openValue(e.Value)
}

func (b *builder) openValue(d foreign.Datum) (history.Value, error) {
	text, err := d.JSON()
	return b.openText(text), err
}

// openText returns the value that stands for a text.
func (b *builder) openText(s string) history.Value {
	v, known := b.texts[s]
	if !known {
		v = history.Value(len(b.h.Texts))
		b.texts[s], b.h.Texts = v, append(b.h.Texts, s)
	}
	return v
}

// function returns what an event does.
func (b *builder) function(e *foreign.Event) (history.F, error) {
	switch {
	case b.how.DeletesElements && functions[e.F] == history.Delete:
		return history.Remove, nil
	case b.h.Model == "":
		return function(e)
	case e.Query:
		return history.Query, nil
	}
	return history.Update, nil
}

// exportableOpen returns an error if an operation of a user's model is not of JSON.
func exportableOpen(h *history.History) error {
	for i := range h.Ops {
		o := &h.Ops[i]
		if !o.F.Open() {
			return fmt.Errorf("operation %d is a %v among operations of the model %s; "+
				"only assay's own format can hold both", i, o.F, h.Model)
		}
		for _, v := range []history.Value{o.Arg, o.Out} {
			if v != history.Nil && foreign.FromJSON(h.Texts[v]).Kind == foreign.KindAbsent {
				return fmt.Errorf("operation %d: %q is not valid JSON", i, foreign.Short(h.Texts[v]))
			}
		}
	}
	return nil
}

// openValue returns the input of an open operation, or of one that has returned its output.
func (x *exporter) openValue(o *history.Op, returned bool) foreign.Datum {
	switch {
	case !returned:
		return foreign.FromJSON(x.h.Texts[o.Arg])
	case o.Outcome == history.OK:
		return foreign.FromJSON(x.h.Texts[o.Out])
	}
	return foreign.Datum{Kind: foreign.KindNil}
}

// function adds what an event does, which is f unless the operation is open.
func (x *exporter) function(o *history.Op, f history.F) {
	if !o.F.Open() {
		x.field("f", keyword(f.String()))
		return
	}
	x.field("f", text(x.h.KindName(o)))
	if o.F == history.Query {
		x.field("query", foreign.Datum{Kind: foreign.KindBool, Text: "true"})
	}
}
