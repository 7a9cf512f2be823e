// Package optext describes one operation of a history: [Noun] for the reasons of checkers, [Did] for
// sentences, and [Brief] for pictures.
package optext

import (
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// ByProgramOrder qualifies a violation that timestamps alone do not show. A checker appends it to
// its reason, and a report that replaces the reason repeats it.
const ByProgramOrder = "; operations of one client with equal timestamps are taken in program order"

// forms are the grammatical forms of an operation's description. past applies to successful operations.
type forms struct{ noun, past, infinitive, brief string }

func formsOf(h *history.History, o *history.Op) forms {
	with := func(noun, past, infinitive, brief string, v history.Value) forms {
		return forms{noun + " of " + h.ValueText(v), past + " " + Value(h, v), infinitive + " " + Value(h, v), brief + " " + short(h, v)}
	}
	name := o.F.String()
	switch o.F {
	case history.Read:
		if o.Outcome == history.OK {
			return with("read", "read", "read", "r", o.Out)
		}
		return forms{"read", "", "read", "r"}
	case history.ReadAll:
		if o.Outcome != history.OK || o.Out < 0 || int64(o.Out) >= int64(len(h.Lists)) {
			return forms{"read of all", "read nothing", "read", "r"}
		}
		seen := List(h, h.Lists[o.Out])
		return forms{"read of all: " + h.ListText(h.Lists[o.Out], h.ValueText), "read " + seen, "read", "r " + textfmt.Clip(seen, 12)}
	case history.Add:
		return with("add", "added", "add", "+", o.Arg)
	case history.Remove:
		if o.FoundAbsent() {
			return with("rejected removal", "found nothing when removing", "remove", "−", o.Arg)
		}
		return with("removal", "removed", "remove", "−", o.Arg)
	case history.Enqueue:
		return with(name, "enqueued", name, "enq", o.Arg)
	case history.Dequeue:
		return answered(h, o, "dequeued", "deq")
	case history.Push:
		return with(name, "pushed", name, name, o.Arg)
	case history.Pop:
		return answered(h, o, "popped", name)
	case history.Send:
		return sendForms(h, o)
	case history.Poll:
		return pollForms(h, o)
	case history.Generate:
		return answered(h, o, "generated", "id")
	case history.Raise:
		to := " to " + o.Arg.String()
		return forms{name + to, "raised it" + to, "raise it" + to, "↑ " + short(h, o.Arg)}
	case history.Write:
		return with("write", "wrote", "write", "w", o.Arg)
	case history.Append:
		return with("append", "appended", "append", "a", o.Arg)
	case history.CAS:
		noun := "cas from " + h.ValueText(o.Arg) + " to " + h.ValueText(o.Arg2)
		if v, saw := o.Saw(); saw {
			noun += ", which saw " + h.ValueText(v)
		} else if o.Out == history.Other {
			noun += ", which saw a different value"
		}
		what := " from " + Value(h, o.Arg) + " to " + Value(h, o.Arg2)
		return forms{noun, "changed" + what, "change" + what, "c " + short(h, o.Arg) + "→" + short(h, o.Arg2)}
	case history.Update, history.Query:
		return openForms(h, o)
	case history.Delete:
		if o.FoundAbsent() {
			return forms{name + ", which found nothing", "found nothing to delete", name, "del"}
		}
		return forms{name, "deleted", name, "del"}
	case history.Transact:
		done := o.Arg
		if o.Outcome == history.OK && o.Out != history.Nil {
			done = o.Out
		}
		return forms{"txn " + Txn(h, done), "did " + Txn(h, o.Out), "do " + Txn(h, o.Arg), "txn"}
	case history.Transfer:
		from, to := o.Accounts()
		what := fmt.Sprintf("%d from account %s to account %s", o.Arg2, h.AccountName(from), h.AccountName(to))
		brief := fmt.Sprintf("t %s→%s %d", h.AccountName(from), h.AccountName(to), o.Arg2)
		return forms{"transfer of " + what, "transferred " + what, "transfer " + what, brief}
	case history.Acquire, history.Release:
		return forms{name, name + "d", name, name}
	}
	return forms{name, "did " + name, "do " + name, name}
}

// Noun names an operation: "write of 9", "read of 7".
func Noun(h *history.History, o *history.Op) string { return formsOf(h, o).noun }

// Did describes an operation in the past tense: "read 7", "tried to write 9, outcome unknown".
func Did(h *history.History, o *history.Op) string { return DidAt(h, o, "") }

// DidAt is like [Did], and inserts a place such as " through node 1".
func DidAt(h *history.History, o *history.Op, place string) string {
	f := formsOf(h, o)
	if v, saw := o.Saw(); saw && o.F == history.CAS {
		return "tried to " + f.infinitive + place + " and saw " + Value(h, v)
	}
	if how := ending(o); how != "" {
		return f.past + place + how
	}
	switch o.Outcome {
	case history.OK:
		return f.past + place
	case history.Fail:
		return "failed to " + f.infinitive + place
	}
	return "tried to " + f.infinitive + place + ", outcome unknown"
}

// Brief returns a short label for an operation's bar: "r 7", "w 9", "c 1→2". It marks a failure with × and an unknown
// outcome with ?.
func Brief(h *history.History, o *history.Op) string {
	s := formsOf(h, o).brief
	switch o.Outcome {
	case history.Fail:
		return "× " + s
	case history.Info:
		return s + " ?"
	}
	return s
}

// Value writes a value for a sentence: a number, the beginning of a text between quotes, or
// "nothing".
func Value(h *history.History, v history.Value) string {
	if v == history.Nil {
		return "nothing"
	}
	if v >= 0 && int64(v) < int64(len(h.Texts)) && h.Model == "" {
		return history.QuoteText(textfmt.Clip(h.Texts[v], 40))
	}
	return h.ValueText(v)
}

func short(h *history.History, v history.Value) string {
	if v == history.Nil {
		return "∅"
	}
	return textfmt.Clip(Value(h, v), 12)
}

// List writes values that were seen together: [1 2 3].
func List(h *history.History, l history.List) string {
	return h.ListText(l, func(v history.Value) string { return Value(h, v) })
}

// Txn writes a transaction: [r x 1, w y 2, append z 4, r z [3 4]].
func Txn(h *history.History, v history.Value) string {
	if v < 0 || int64(v) >= int64(len(h.Txns)) {
		return "a transaction"
	}
	const most = 6
	var mops []string
	for i, m := range h.Txns[v] {
		if i == most {
			mops = append(mops, "…")
			break
		}
		mops = append(mops, Mop(h, m))
	}
	return "[" + strings.Join(mops, ", ") + "]"
}

// Mop formats a micro-operation. For a long list it shows the end, which identifies the version.
func Mop(h *history.History, m history.Mop) string {
	const most = 6
	verb, what := "w", Value(h, m.Value)
	switch m.F {
	case history.Read:
		verb = "r"
	case history.ReadAll:
		if verb, what = "r", List(h, m.List); len(m.List) > most {
			what = "[… " + List(h, m.List[len(m.List)-most:])[1:]
		}
	case history.Append:
		verb = "append"
	}
	return verb + " " + textfmt.Printable(textfmt.Clip(h.KeyName(m.Key), 20)) + " " + what
}

// Text returns the text that a value stands for, "" if it has none.
func Text(h *history.History, v history.Value) string {
	if v < 0 || int64(v) >= int64(len(h.Texts)) {
		return ""
	}
	return h.Texts[v]
}

// Writes returns the value that an operation leaves in a register, if it takes effect.
func Writes(o *history.Op) (history.Value, bool) {
	switch o.F {
	case history.Write:
		return o.Arg, true
	case history.CAS:
		return o.Arg2, true
	case history.Delete:
		return history.Nil, true
	}
	return history.Nil, false
}

// Tally counts operations by outcome.
type Tally struct{ OK, Fail, Info int }

// Count adds an operation.
func (t *Tally) Count(o *history.Op) {
	switch o.Outcome {
	case history.OK:
		t.OK++
	case history.Fail:
		t.Fail++
	default:
		t.Info++
	}
}

func (t *Tally) Total() int { return t.OK + t.Fail + t.Info }

func (t *Tally) String() string {
	return textfmt.Count(t.OK) + " ok, " + textfmt.Count(t.Fail) + " fail, " + textfmt.Count(t.Info) + " info"
}
