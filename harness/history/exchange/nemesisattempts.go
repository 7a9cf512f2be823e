package exchange

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// nemesisEvent is one line of a nemesis.
type nemesisEvent struct {
	at    int64
	typ   string
	words []string // of its function
	value foreign.Datum
	erred bool // it has an error or an exception
}

func newNemesisEvent(e *foreign.Event, at int64) nemesisEvent {
	n := nemesisEvent{at: at, typ: e.Type, words: wordsOf(e.Fault), value: e.Value}

	// A text log does not quote a string, so all but its first word stand in the column of the error.
	if unquoted := e.Value.Kind == foreign.KindSymbol || e.Value.Kind == foreign.KindOther; unquoted && e.Err != "" {
		n.value = text(e.Value.Text + " " + e.Err)
		return n
	}
	n.erred = (e.Err != "" && e.Err != "false") || !isZero(e.Whole.Get("exception"))
	return n
}

// wordsOf returns the parts of a function or a report, such as :start-partition or [:partition :start].
func wordsOf(d foreign.Datum) []string {
	if d.Kind == foreign.KindList {
		var all []string
		for _, item := range d.Items {
			all = append(all, wordsOf(item)...)
		}
		return all
	}
	word, _ := d.Word()
	return strings.FieldsFunc(strings.ToLower(word), func(r rune) bool { return strings.ContainsRune("-_/:! ", r) })
}

// beginsWith reports whether the words of a report begin with one of the phrases.
func beginsWith(report foreign.Datum, phrases ...string) bool {
	said := strings.Join(wordsOf(report), " ") + " "
	return slices.ContainsFunc(phrases, func(phrase string) bool { return strings.HasPrefix(said, phrase+" ") })
}

// isFailure reports whether a value says that an action threw an exception or timed out.
func isFailure(report foreign.Datum) bool {
	if report.Kind == foreign.KindMap {
		return !isZero(report.Get("error")) || !isZero(report.Get("exception"))
	}
	return beginsWith(report, "timeout", "timed out", "indeterminate", "error", "exception", "fail", "failed")
}

func (e *nemesisEvent) indeterminate() bool {
	// Early releases of Jepsen put an exception into the value, after this prefix.
	threw := e.value.Kind == foreign.KindText && strings.HasPrefix(e.value.Text, "crashed: ")
	return e.erred || threw || isFailure(e.value)
}

func (e *nemesisEvent) cutNetwork() bool { return beginsWith(e.value, "isolated", "cut off") }

func (e *nemesisEvent) healedNetwork() bool {
	return beginsWith(e.value, "network healed", "fully connected")
}

// isResult reports whether an event cannot be an invocation.
func (e *nemesisEvent) isResult() bool {
	return e.typ == "ok" || e.typ == "fail" || e.indeterminate() || e.healedNetwork()
}

func (e *nemesisEvent) evidence() string {
	if e.value.IsNil() {
		return ""
	}
	return e.value.String()
}

// An attempt is one action of a nemesis. Jepsen records a line before it and one after it, both as :info.
// Other tools record a single line, which is then both first and last.
type attempt struct {
	first, last   *nemesisEvent
	indeterminate bool // it threw an exception, timed out or never returned
}

func (a *attempt) paired() bool { return a.first != a.last }

// attemptsOf pairs the events of a nemesis, and omits the attempts that certainly had no effect.
func attemptsOf(events []nemesisEvent) []attempt {
	var all []attempt
	invoked := make(map[string]int) // by function: the attempt that may still get its second line
	for i := range events {
		e := &events[i]
		name := strings.Join(e.words, "-")
		at, waiting := invoked[name]
		delete(invoked, name)

		if waiting && e.typ != "invoke" && (at == len(all)-1 || all[at].first.typ == "invoke") {
			all[at].last = e
			continue
		}
		if !e.isResult() {
			invoked[name] = len(all)
		}
		all = append(all, attempt{first: e, last: e})
	}

	for i := range all {
		all[i].indeterminate = all[i].last.indeterminate() || all[i].last.typ == "invoke"
	}
	if endsInAttempt(all) {
		all[len(all)-1].indeterminate = true
	}
	return slices.DeleteFunc(all, func(a attempt) bool { return a.last.typ == "fail" || beginsWith(a.last.value, "no target") })
}

// endsInAttempt reports whether the last line is an invocation: it reports no result, and every earlier attempt has
// two lines.
func endsInAttempt(all []attempt) bool {
	single := slices.IndexFunc(all, func(a attempt) bool { return !a.paired() })
	if single < 1 || single != len(all)-1 {
		return false
	}
	e := all[single].last
	return e.typ == "info" && (e.value.IsNil() || beginsWith(e.value, "all"))
}

// targets returns the nodes that an attempt names. Both lines count, because they may be two actions of a nemesis
// that records only one line for each.
func (a *attempt) targets(known []string) []string {
	return slices.Concat(nodesIn(a.first.value, known), nodesIn(a.last.value, known))
}

// nodesIn returns the nodes that a value names: a map by node, a list, or a single node. A keyword or a single
// string may be any report, so it counts only if it is a known node.
func nodesIn(value foreign.Datum, known []string) []string {
	if name, ok := value.Word(); ok && slices.Contains(known, name) {
		return []string{name}
	}

	step := 1
	if value.Kind == foreign.KindMap {
		step = 2
	}
	var nodes []string
	for i := 0; i < len(value.Items); i += step {
		item := value.Items[i]
		if item.Kind != foreign.KindText && !slices.Contains(known, item.Text) {
			return nil
		}
		nodes = append(nodes, item.Text)
	}
	return nodes
}

// failedNodes returns the nodes for which a map by node reports a failure.
func failedNodes(value foreign.Datum) (nodes []string) {
	if value.Kind != foreign.KindMap {
		return nil
	}
	for entry := range slices.Chunk(value.Items, 2) {
		if len(entry) == 2 && isFailure(entry[1]) {
			nodes = append(nodes, entry[0].Text)
		}
	}
	return nodes
}
