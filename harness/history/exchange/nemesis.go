package exchange

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// nemesisEvent is what a nemesis reported. Jepsen's nemesis reports twice, before
// and after it does something, both times as :info.
type nemesisEvent struct {
	at    int64
	typ   string
	f     foreign.Datum
	value foreign.Datum
}

// faultVerbs are the words with which nemeses begin and end faults of each kind: those of
// jepsen.nemesis and jepsen.nemesis.combined, and what other tests call the same. An event
// with none of them that starts nothing is left out.
var faultVerbs = []struct {
	kind         string
	begins, ends []string
}{
	{"kill", []string{"kill", "crash"}, []string{"restart", "revive", "recover"}}, // see resolveStartStop
	{"pause", []string{"pause", "suspend", "freeze"}, []string{"resume", "continue", "unpause", "thaw"}},
	{"partition", []string{"partition", "isolate", "split", "disconnect"}, []string{"heal", "reconnect", "rejoin"}},
	{"clock", []string{"bump", "skew"}, []string{"reset"}},
	{"slow", []string{"slow", "flaky"}, []string{"fast"}},
}

// action is what an event of a nemesis means: that a fault of a kind begins or ends.
// The subject is what the fault is on, where the word names it: :kill-pd, :pause-kv.
type action struct {
	verb          string // the word
	kind, subject string
	begins, ends  bool
}

// wordsOf are the parts of a nemesis' function: :start-partition, [:partition :start].
func wordsOf(f foreign.Datum) []string {
	if f.Kind == foreign.KindList {
		var all []string
		for _, item := range f.Items {
			all = append(all, wordsOf(item)...)
		}
		return all
	}
	word, _ := f.Word()
	return strings.FieldsFunc(strings.ToLower(word), func(r rune) bool { return r == '-' || r == '_' || r == '/' })
}

// actionOf reads a nemesis' function by its first word, or by its last.
func actionOf(f foreign.Datum) action {
	all := wordsOf(f)
	n := len(all)
	if n == 0 {
		return action{}
	}
	for _, verb := range []string{"start", "stop"} {
		switch verb {
		case all[0]:
			return startOf(verb, all[1:])
		case all[n-1]:
			return startOf(verb, all[:n-1])
		}
	}
	for _, s := range faultVerbs {
		for _, at := range []int{0, n - 1} {
			begins, ends := slices.Contains(s.begins, all[at]), slices.Contains(s.ends, all[at])
			if !begins && !ends {
				continue
			}
			rest := slices.Delete(slices.Clone(all), at, at+1)
			d := action{verb: all[at], kind: s.kind, begins: begins, ends: ends}
			if d.subject = strings.Join(rest, "-"); d.subject == s.kind {
				d.subject = ""
			}
			return d
		}
	}
	return action{}
}

// startOf reads what starts or stops: a fault of a name, :start-partition, or one
// without.
func startOf(verb string, of []string) action {
	d := action{verb: verb, kind: "nemesis", subject: strings.Join(of, "-"), begins: verb == "start", ends: verb == "stop"}
	if d.subject == "" {
		return d
	}
	d.kind = d.subject
	for _, s := range faultVerbs {
		if d.subject == s.kind || slices.Contains(s.begins, d.subject) {
			d.kind, d.subject = s.kind, ""
		}
	}
	return d
}

// resolveStartStop interprets :start and :stop. If the same nemesis kills, :start restarts the nodes, unless another
// word does. If :stop comes first or occurs with :kill, it is unclear which of the two begins a fault, so both are
// ignored.
func resolveStartStop(actions []action) {
	type uses struct{ killed, restarted, stopped, stoppedFirst, started bool }
	of := make(map[string]*uses)
	for _, d := range actions {
		s := of[d.subject]
		if s == nil {
			s = &uses{}
			of[d.subject] = s
		}
		s.killed = s.killed || d.kind == "kill" && d.begins && d.verb != "start"
		s.restarted = s.restarted || d.kind == "kill" && d.ends && d.verb != "stop"
		s.started = s.started || d.verb == "start" && (d.kind == "nemesis" || d.subject != "")
		if d.verb == "stop" && (d.kind == "nemesis" || d.subject != "") {
			s.stopped, s.stoppedFirst = true, s.stoppedFirst || !s.started
		}
	}
	for i := range actions {
		d := &actions[i]
		s := of[d.subject]
		plain := (d.verb == "start" || d.verb == "stop") && (d.kind == "nemesis" || d.subject != "")
		healed := s.killed && !s.restarted && s.started
		switch {
		case healed && s.stopped && (plain || d.kind == "kill"), plain && s.stoppedFirst && s.started:
			*d = action{}
		case plain && healed:
			d.kind, d.begins, d.ends = "kill", false, true
		}
	}
}

// faultsOf converts nemesis events to faults. Their proofs contain the reports and are not OK, because assay did not
// verify them.
func faultsOf(events []nemesisEvent, firstID int, nodes []string) []history.Fault {
	events = withoutFailed(events)
	actions := make([]action, len(events))
	for i := range events {
		actions[i] = actionOf(events[i].f)
	}
	resolveStartStop(actions)
	var faults []history.Fault
	open := make(map[[2]string]int)
	hit := make(map[int][]string) // by fault: the nodes that are still affected
	done := false
	for i, d := range actions {
		e := &events[i]
		// A repeated report marks the completion of the action.
		done = i > 0 && !done && e.typ != "invoke" && slices.Equal(wordsOf(events[i-1].f), wordsOf(e.f))
		name := [2]string{d.kind, d.subject}
		at, running := open[name]
		switch {
		case d.begins && !running:
			f := history.Fault{ID: firstID + len(faults), Kind: d.kind, Detail: evidence(e.value), Start: e.at, End: history.Never}
			if d.subject != "" && d.subject != d.kind {
				f.Detail = strings.TrimSpace(d.subject + " " + f.Detail)
			}
			open[name] = len(faults)
			faults = append(faults, f)
		case d.begins && done:
			if f := &faults[at]; f.Effect == (history.Proof{}) {
				f.Effect = history.Proof{At: e.at, Evidence: evidence(e.value)}
			}
			hit[at] = append(hit[at], nodesIn(e.value)...)
			for node, name := range nodes {
				if slices.Contains(hit[at], name) && !slices.Contains(faults[at].Nodes, node) {
					faults[at].Nodes = append(faults[at].Nodes, node)
				}
			}
		case d.ends && running:
			healed := nodesIn(e.value)
			left := slices.DeleteFunc(slices.Clone(hit[at]), func(n string) bool { return slices.Contains(healed, n) })
			if len(healed) > 0 && len(left) > 0 {
				hit[at] = left // some nodes are still affected
				continue
			}
			faults[at].End, faults[at].Recovery = e.at, history.Proof{At: e.at, Evidence: evidence(e.value)}
			if next := i + 1; done || next == len(actions) || !slices.Equal(wordsOf(events[next].f), wordsOf(e.f)) {
				delete(open, name)
				delete(hit, at)
			}
		}
	}
	return faults
}

// withoutFailed leaves out what a nemesis tried and failed to do.
func withoutFailed(events []nemesisEvent) []nemesisEvent {
	var done []nemesisEvent
	for _, e := range events {
		if e.typ != "fail" {
			done = append(done, e)
			continue
		}
		for i := len(done) - 1; i >= 0; i-- {
			if slices.Equal(wordsOf(done[i].f), wordsOf(e.f)) {
				done = slices.Delete(done, i, i+1)
				break
			}
		}
	}
	return done
}

func evidence(value foreign.Datum) string {
	if value.IsNil() {
		return ""
	}
	return value.String()
}

// nodesIn returns the nodes that a value names: a map by node, or a list.
func nodesIn(value foreign.Datum) []string {
	var nodes []string
	step := 1
	if value.Kind == foreign.KindMap {
		step = 2
	}
	for i := 0; i < len(value.Items); i += step {
		if value.Items[i].Kind != foreign.KindText {
			return nil
		}
		nodes = append(nodes, value.Items[i].Text)
	}
	return nodes
}
