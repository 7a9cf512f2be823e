package exchange

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
	"github.com/assay-chaos/assay/internal/domain/formats"
)

// exportable returns an error if JSON and EDN cannot hold the history.
func exportable(h *history.History) error {
	if err := h.Validate(); err != nil {
		return err
	}
	for _, table := range [][]string{h.Keys, h.Texts} {
		for _, s := range table {
			if !utf8.ValidString(s) {
				return fmt.Errorf("%q is not valid UTF-8; only assay's own format can hold it", foreign.Short(s))
			}
		}
	}
	if h.Model != "" {
		return exportableOpen(h)
	}
	// In the other formats, a write of nil would be read back as a delete.
	for i := range h.Ops {
		o := &h.Ops[i]
		if (o.F == history.Write || o.F == history.Add) && o.Arg == history.Nil {
			return errors.New("operation " + strconv.Itoa(i) + " writes nil, which only assay's own format can express; use a delete")
		}
	}
	return nil
}

// exporter converts operations to [foreign.Datum] events.
type exporter struct {
	h        *history.History
	event    []foreign.Datum // names and values of the event at hand
	appended []bool          // by key: a transaction appends to it
}

func (x *exporter) field(name string, value foreign.Datum) {
	x.event = append(x.event, keyword(name), value)
}

func text(s string) foreign.Datum    { return foreign.Datum{Kind: foreign.KindText, Text: s} }
func keyword(s string) foreign.Datum { return foreign.Datum{Kind: foreign.KindKeyword, Text: s} }
func number(n int64) foreign.Datum   { return foreign.Datum{Kind: foreign.KindInt, Num: n} }
func list(items ...foreign.Datum) foreign.Datum {
	return foreign.Datum{Kind: foreign.KindList, Items: items}
}

// named returns names[n], or the number n if it has no name.
func named(names []string, n int) foreign.Datum {
	if n >= 0 && n < len(names) {
		return text(names[n])
	}
	return number(int64(n))
}

func (x *exporter) value(v history.Value) foreign.Datum {
	switch {
	case v == history.Nil:
		return foreign.Datum{Kind: foreign.KindNil}
	case len(x.h.Texts) > 0:
		return text(x.h.Texts[v])
	}
	return number(int64(v))
}

// of returns the value field of an operation's event: its arguments, or its result if it has returned one.
func (x *exporter) of(o *history.Op, returned bool) foreign.Datum {
	switch {
	case o.F.Open():
		return x.openValue(o, returned)
	case (o.F == history.Read || o.F.Removes() || o.F == history.Generate) && returned && o.Outcome == history.OK:
		return x.value(o.Out)
	case o.F == history.ReadAll && returned && o.Out != history.Nil:
		return x.list(x.h.Lists[o.Out])
	case o.F == history.Write || o.F == history.Append || o.F == history.Add || o.F == history.Remove ||
		o.F.Inserts() || o.F == history.Raise:
		return x.value(o.Arg)
	case o.F == history.CAS:
		return list(x.value(o.Arg), x.value(o.Arg2))
	case o.F == history.Send || o.F == history.Poll:
		return x.ofLog(o, returned && o.Outcome == history.OK)
	case o.F == history.Transact && returned && o.Out != history.Nil:
		return x.txn(x.h.Txns[o.Out], true)
	case o.F == history.Transact:
		return x.txn(x.h.Txns[o.Arg], false)
	case o.F == history.Transfer:
		from, to := o.Accounts()
		return list(named(x.h.Accounts, from), named(x.h.Accounts, to), x.value(o.Arg2))
	}
	return foreign.Datum{Kind: foreign.KindNil}
}

// list returns a list of values; balances of accounts that have names are a map.
func (x *exporter) list(l history.List) foreign.Datum {
	all := list()
	if len(x.h.Accounts) > 0 {
		all.Kind = foreign.KindMap
	}
	for i, v := range l {
		if all.Kind == foreign.KindMap {
			all.Items = append(all.Items, text(x.h.AccountName(i)))
		}
		all.Items = append(all.Items, x.value(v))
	}
	return all
}

// seen adds what a failed compare-and-set saw.
func (x *exporter) seen(o *history.Op) {
	switch {
	case o.F != history.CAS || o.Out == history.Nil:
	case o.Out == history.Absent || o.Out == history.Other:
		x.field("refused", keyword(o.Out.String()))
	default:
		x.field("seen", x.value(o.Out))
	}
}

// write writes the event at hand, and begins another.
func (x *exporter) write(b *bufio.Writer, n foreign.Notation) {
	b.Write(n.Append(b.AvailableBuffer(), foreign.Datum{Kind: foreign.KindMap, Items: x.event}))
	x.event = x.event[:0]
}

// writeEDN writes the operations and faults as Jepsen does, as a vector with one map per event. ednOrder orders
// simultaneous events. A ReadAll becomes a :read of a vector, like Jepsen's set reads, or :read-all if that would be
// ambiguous.
func writeEDN(b *bufio.Writer, h *history.History) error {
	order, err := ednOrder(h)
	if err != nil {
		return err
	}
	x := exporter{h: h}
	lists := listed(h)
	expiring := len(h.Expiring) > 0
	b.WriteString("[")
	for i, m := range order {
		if i > 0 {
			b.WriteString("\n ")
		}
		if m.kind >= faultStarts {
			x.ednFault(m)
		} else {
			x.ednOp(m, lists)
		}
		if expiring && m.kind == invokes {
			x.expiring()
			expiring = false
		}
		x.write(b, foreign.EDN)
	}
	b.WriteString("]\n")
	return nil
}

// listed returns the keys whose ReadAll operations can be exported as :read: no operation uses a single value, and at
// least one read returned a list.
func listed(h *history.History) map[int32]bool {
	lists, single := make(map[int32]bool), make(map[int32]bool)
	for i := range h.Ops {
		switch o := &h.Ops[i]; {
		case o.F == history.Read || o.F == history.Write || o.F == history.CAS || o.F == history.Append:
			single[o.Key] = true
		case o.F == history.ReadAll && o.Outcome == history.OK && o.Out != history.Nil:
			lists[o.Key] = true
		}
	}
	for k := range single {
		delete(lists, k)
	}
	return lists
}

func (x *exporter) ednFault(m moment) {
	f := &x.h.Faults[m.index]
	verb, reported := "start-", strings.TrimSpace(f.Detail+" "+f.Effect.Evidence)
	if m.kind == faultEnds {
		verb, reported = "stop-", f.Recovery.Evidence
	}
	x.field("process", keyword("nemesis"))
	x.field("type", keyword("info"))
	x.field("f", keyword(verb+foreign.Keyword(f.Kind)))
	x.field("value", text(reported))
	x.field("time", number(max(0, m.time)))
}

func (x *exporter) ednOp(m moment, lists map[int32]bool) {
	if x.batchEvent(m) {
		return
	}
	o := &x.h.Ops[m.index]
	returned := m.kind == returns
	f := o.F
	if f == history.ReadAll && lists[o.Key] {
		f = history.Read
	}
	x.field("process", number(int64(m.process)))
	x.field("type", keyword(m.typ(o)))
	x.function(o, f)
	x.final(o)
	if o.F.Open() && !returned {
		x.field(ednModel, text(x.h.Model))
	}
	x.field("value", x.of(o, returned))
	if returned {
		x.seen(o)
		x.marks(o)
	}
	if name := x.h.KeyName(o.Key); name != "" {
		x.field("key", text(name))
	}
	if o.Node != -1 {
		x.field("node", named(x.h.Nodes, int(o.Node)))
	}
	if node, known := o.Server(); known && returned {
		x.field("server", named(x.h.Nodes, node))
	}
	if returned && o.Err != 0 {
		x.field("error", text(x.h.Error(o)))
	}
	if !x.h.Untimed {
		x.field("time", number(m.time))
	}
}

// The metadata lines of the JSON-lines format. A file has the header, the phases, the faults, the operations' events in
// time order, and an end line.
type (
	headLine struct {
		Type        string   `json:"type"`
		Version     int      `json:"version"`
		Model       string   `json:"model,omitempty"`
		Keys        []string `json:"keys"`
		Nodes       []string `json:"nodes,omitempty"`
		Accounts    []string `json:"accounts,omitempty"`
		Cut         string   `json:"cut,omitempty"`
		Untimed     bool     `json:"untimed,omitempty"`
		UnitGuessed bool     `json:"unit_guessed,omitempty"`

		Expiring map[string]string `json:"expiring,omitempty"`
	}
	phaseLine struct {
		Type  string `json:"type"`
		Name  string `json:"name"`
		Start int64  `json:"start"`
	}
	faultLine struct {
		Type      string             `json:"type"`
		Kind      string             `json:"kind"`
		Detail    string             `json:"detail"`
		Nodes     []int              `json:"nodes"`
		Partition *history.Partition `json:"partition,omitempty"`
		Impaired  []history.Link     `json:"impaired,omitempty"`
		Start     int64              `json:"start"`
		End       *int64             `json:"end,omitempty"`
		Effect    proof              `json:"effect,omitzero"`
		InForce   proof              `json:"in_force,omitzero"`
		Recovery  proof              `json:"recovery,omitzero"`
	}
	proof struct {
		OK       bool   `json:"ok"`
		At       int64  `json:"at"`
		Evidence string `json:"evidence"`
	}
	endLine struct {
		Type string `json:"type"`
		Time int64  `json:"time"`
	}
)

func writeJSONL(b *bufio.Writer, h *history.History) error {
	order, err := timeline(h)
	if err != nil {
		return err
	}
	lines := json.NewEncoder(b)
	head := headLine{Type: "history", Version: 1, Model: h.Model,
		Keys: append([]string{}, h.Keys...), Nodes: h.Nodes, Accounts: h.Accounts,
		Untimed: h.Untimed, UnitGuessed: h.UnitGuessed, Expiring: h.Expiring}
	if h.UnitGuessed { // A reader of version 1 may ignore this field, and would then check time bounds.
		head.Version = 2
	}
	if len(h.Expiring) > 0 { // An earlier reader would check those keys.
		head.Version = formats.HistoryLines.Current
	}
	if h.Cut != nil {
		head.Cut = h.Cut.Error()
	}
	lines.Encode(head)
	for i := range h.Phases {
		lines.Encode(phaseLine{"phase", h.Phases[i].Name, h.Phases[i].Start})
	}
	for i := range h.Faults {
		f := &h.Faults[i]
		line := faultLine{Type: "fault", Kind: f.Kind, Detail: f.Detail, Nodes: append([]int{}, f.Nodes...),
			Partition: f.Partition, Impaired: f.Impaired,
			Start: f.Start, Effect: proof(f.Effect), InForce: proof(f.InForce), Recovery: proof(f.Recovery)}
		if f.End != history.Never {
			line.End = &f.End
		}
		lines.Encode(line)
	}
	x := exporter{h: h}
	for _, m := range order {
		x.jsonOp(m)
		x.write(b, foreign.JSON)
		b.WriteByte('\n')
	}
	if n := len(h.Phases); n > 0 && h.Phases[n-1].End != history.Never {
		lines.Encode(endLine{"end", h.Phases[n-1].End})
	}
	return nil
}

// jsonOp makes the line of an event. A completion has only what is new in it.
func (x *exporter) jsonOp(m moment) {
	if x.batchEvent(m) {
		return
	}
	o := &x.h.Ops[m.index]
	x.field("type", keyword(m.typ(o)))
	x.field("time", number(m.time))
	x.field("process", number(int64(m.process)))
	x.function(o, o.F)
	x.final(o)
	if m.kind == invokes {
		// Without a key an event has the key "".
		if name := x.h.KeyName(o.Key); name != "" {
			x.field("key", text(name))
		}
		if value := x.of(o, false); !value.IsNil() {
			x.field("value", value)
		}
		if o.Node != -1 {
			x.field("node", named(x.h.Nodes, int(o.Node)))
		}
		return
	}
	if o.Outcome == history.OK && answers(o.F) {
		x.field("value", x.of(o, true))
	}
	x.seen(o)
	x.marks(o)
	if o.Err != 0 {
		x.field("error", text(x.h.Error(o)))
	}
	if node, known := o.Server(); known {
		x.field("server", named(x.h.Nodes, node))
	}
}
