package foreign

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
)

// Event is one line of a foreign history.
//
// Process, type, function, key, value and order determine a verdict. Other fields, such as the node and the error, may
// have any form.
type Event struct {
	Line      int
	Process   int32
	Name      string // of a process that has no number
	Type      string // invoke, ok, fail or info
	F         string
	Kind      string // F as it is written
	Query     bool   // it is marked as read-only, in a history of a user's model
	Key       Datum
	Mapped    bool  // the user has named a field of the key
	Apart     Datum // the key where it is one of Jepsen's independent keys
	Value     Datum
	Copied    bool  // an invocation whose value is that of its completion: the two are one line
	Seen      Datum // what a failed compare-and-set saw
	Refused   Datum // the same where that is no value, or is not known
	Err       string
	Node      Datum
	Server    Datum // the node that served it
	Order     Stamp
	Nemesis   bool  // no operation; process means nothing
	Fault     Datum // what the nemesis did: a word or a list of words
	Anonymous bool  // it names no process, as transactions of Elle need not
	Own       bool  // a line of our JSON that is no operation; only Line and Whole are set
	Whole     Datum // the map, with the fields that only one workload has; see [Source.Next]

	// Expiry names a field that makes the value expire, and ExpiryInValue such an entry of the value itself.
	Expiry, ExpiryInValue string
}

// fill sets what can be copied from the fields of an event without being checked.
func (e *Event) fill(d *Datum, r *record) {
	*e = Event{}
	e.Whole, e.Line = *d, d.Line
	e.Key, e.Value = *r.compound(roleKey), *r.value(roleValue)
	e.Mapped = r.fields != nil && !e.Key.IsNil() && r.mapped(roleKey)
	for _, optional := range [...]struct {
		to *Datum
		of role
	}{{&e.Seen, roleSeen}, {&e.Refused, roleRefused}, {&e.Node, roleNode}, {&e.Server, roleServer}} {
		if v := r.slots[optional.of].value; v != nil {
			*optional.to = *v
		}
	}
	e.Type, _ = r.value(roleType).Word()
	e.Kind, _ = r.value(roleF).Word()
	e.Type, e.F = strings.ToLower(e.Type), strings.ToLower(e.Kind)
	if out := r.slots[roleOutput].value; out != nil && e.Type != "invoke" {
		e.Value = *out
	}
	switch why := r.value(roleError); why.Kind {
	case KindAbsent, KindNil:
	case KindText, KindKeyword, KindGarbled:
		e.Err = strings.ToValidUTF8(why.Text, "\uFFFD")
	default:
		e.Err = why.String()
	}
}

// who sets the process of an event that is not the nemesis'.
func (e *Event) who(process *Datum) error {
	d := process.whole()
	switch {
	case d.Kind == KindInt && d.Num >= 0 && d.Num <= math.MaxInt32:
		e.Process = int32(d.Num)
	case d.Kind == KindAbsent && e.Value.Kind == KindList:
		e.Anonymous = true
	case d.Kind == KindAbsent:
		return NoProcess(e.Whole)
	case d.Kind == KindInt || d.Kind == KindText || d.Kind == KindKeyword || d.Kind == KindMap:
		if e.Name, _ = d.Identity(); e.Name != "" {
			break
		}
		fallthrough
	default:
		return fmt.Errorf("a process must be a number, a name or :nemesis, not %v", *d)
	}
	return nil
}

// wellFormed returns an error if the type or the function of a client's event is no word.
func wellFormed(r *record) error {
	typ, f := r.value(roleType), r.value(roleF)
	switch {
	case typ.IsNil():
		return errors.New("the event has no type; :type must be :invoke, :ok, :fail or :info; " +
			"if a different field holds it, use --field NAME=type")
	case typ.Kind != KindText && typ.Kind != KindKeyword:
		return fmt.Errorf(":type must be :invoke, :ok, :fail or :info, not %v", *typ)
	case f.Kind != KindText && f.Kind != KindKeyword && !f.IsNil():
		return fmt.Errorf(":f must be a keyword like :read, not %v", *f)
	}
	return nil
}

// NoProcess returns the error for a map without process: what it is, if that is known.
func NoProcess(d Datum) error {
	has := func(names ...string) bool {
		for _, n := range names {
			if d.Get(n).Kind == KindAbsent {
				return false
			}
		}
		return true
	}
	switch {
	case has("valid?"):
		return errors.New("these are Jepsen's results, not its history: use history.edn, in the same directory as results.edn")
	case has("nodes") || has("generator"):
		return errors.New("this is a Jepsen test, not its history: use history.edn in the same directory")
	case has("ClientId", "Input", "Call"):
		return errors.New("these are Porcupine operations, not events: read them with assay convert --from porcupine")
	}
	for i := 0; i+1 < len(d.Items); i += 2 {
		name, list := d.Items[i], d.Items[i+1]
		if name.Kind == KindOther && strings.IndexAny(name.Text, "'‘“") == 0 {
			return fmt.Errorf("invalid JSON: the name %s is not in double quotes", strings.TrimSuffix(Short(name.Text), ":"))
		}
		if list.Kind == KindList && len(list.Items) > 0 && !list.Items[0].Get("process").IsNil() {
			return fmt.Errorf("the events are in a list under %v: save only that list to a file", name)
		}
	}
	return errors.New("the event has no process: a process must be a number, a name or :nemesis; " +
		"if a different field holds it, use --field NAME=process")
}

// ownLine reports whether a datum is a line of our JSON format that is no operation.
func ownLine(d Datum) bool {
	t := d.Get("type")
	return t.Kind == KindText && d.Get("process").Kind == KindAbsent &&
		slices.Contains([]string{"history", "phase", "fault", "end"}, t.Text)
}

// ofNemesis reports whether a process is a nemesis.
func ofNemesis(process *Datum) bool {
	word, _ := process.Word()
	return len(word) >= len("nemesis") && strings.EqualFold(word[:len("nemesis")], "nemesis")
}
