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
// What decides a verdict is process, type, function, key, value and order. What
// does not (the node, the error, everything that a tool or a test adds) may have any
// form, and never refuses a file.
type Event struct {
	Line      int
	Process   int32
	Name      string // of a process that has no number
	Type      string // invoke, ok, fail or info
	F         string
	Kind      string // F as it is written
	Query     bool   // it is marked as read-only, in a history of a user's model
	Key       Datum
	Apart     Datum // the key where it is one of Jepsen's independent keys
	Value     Datum
	Seen      Datum // what a failed compare-and-set saw
	Refused   Datum // the same where that is no value, or is not known
	Err       string
	Node      Datum
	Server    Datum // who carried it out
	Order     Stamp
	Nemesis   bool  // no operation; process means nothing
	Fault     Datum // what the nemesis did: a word or a list of words
	Anonymous bool  // it names no process, as transactions of Elle need not
	Whole     Datum // the map, with the fields that only one workload has
}

// Stamp is the place of an event among the others, as far as the file has it.
type Stamp struct {
	Time, index    int64 // nanoseconds; place in the history
	Timed, Indexed bool
	// hinted is set where Time is of one of otherTimes. Its unit is not known, so it is no
	// time, but lines must not contradict it.
	hinted bool
}

// otherTimes are names that the time has in files of some tools.
var otherTimes = []string{"time_ns", "time-ns", "timestamp"}

// fields are the parts of an event as they stand in the file.
type fields struct {
	process, typ, f, value, key, time, otherTime, index, err, seen, refused, node, server Datum
}

func (fs *fields) field(name string) *Datum {
	switch name {
	case "process":
		return &fs.process
	case "type":
		return &fs.typ
	case "f":
		return &fs.f
	case "value":
		return &fs.value
	case "key":
		return &fs.key
	case "time":
		return &fs.time
	case "index":
		return &fs.index
	case "error":
		return &fs.err
	case "seen":
		return &fs.seen
	case "refused":
		return &fs.refused
	case "node":
		return &fs.node
	case "server":
		return &fs.server
	}
	if slices.Contains(otherTimes, name) {
		return &fs.otherTime
	}
	return nil
}

// decisive are the fields that must not be lost to a slip of the pen.
var decisive = []string{"process", "type", "value"}

func fieldsOf(d Datum) (fs fields, err error) {
	if d.Kind != KindMap {
		return fs, fmt.Errorf("an operation is a map like {:process 0, :type :invoke, :f :read, :value nil}, not %v", d)
	}
	var others []string
	for i := 0; i+1 < len(d.Items); i += 2 {
		name, ok := d.Items[i].Word()
		if !ok {
			continue
		}
		to := fs.field(strings.ToLower(name))
		if to == nil {
			others = append(others, name)
			continue
		}
		switch {
		case to.Kind != KindAbsent && (to == &fs.err || to == &fs.node || to == &fs.server || to == &fs.otherTime):
			if !to.IsNil() {
				continue // "Error" beside "error", which decides nothing
			}
		case to.Kind != KindAbsent:
			return fs, fmt.Errorf("the map has :%s twice", name)
		}
		*to = d.Items[i+1]
	}
	for _, name := range others {
		for _, meant := range decisive {
			if fs.field(meant).Kind == KindAbsent && misspelt(name, meant) {
				return fs, fmt.Errorf("unknown field %q: is it %q? Other fields are left out", Short(name), meant)
			}
		}
	}
	return fs, nil
}

// misspelt reports whether two neighbouring letters changed places, or that one is
// missing.
func misspelt(word, meant string) bool {
	i := 0
	for i < len(word) && i < len(meant) && word[i] == meant[i] {
		i++
	}
	a, b := word[i:], meant[i:]
	if len(a) == len(b) {
		return len(a) > 1 && a[0] == b[1] && a[1] == b[0] && a[2:] == b[2:]
	}
	return len(b) > 0 && a == b[1:]
}

// EventOf returns the event that a map stands for.
func EventOf(d Datum, how Reading) (Event, error) {
	fs, err := fieldsOf(d)
	if err != nil {
		return Event{}, err
	}
	e := Event{Whole: d, Line: d.Line, Key: fs.key, Value: fs.value, Seen: fs.seen, Refused: fs.refused, Node: fs.node, Server: fs.server}
	var timeless error
	e.Order, timeless = fs.stamp(how)
	if err := e.who(d, fs.process); err != nil {
		return e, err
	}
	if !fs.err.IsNil() {
		if e.Err = fs.err.String(); fs.err.Kind == KindText || fs.err.Kind == KindKeyword {
			e.Err = fs.err.Text
		} else if fs.err.Kind == KindGarbled {
			e.Err = strings.ToValidUTF8(fs.err.Text, "\uFFFD")
		}
	}
	typ, ok := fs.typ.Word()
	if !ok && !e.Nemesis {
		if fs.typ.IsNil() {
			return e, errors.New("the event has no type; :type is :invoke, :ok, :fail or :info")
		}
		return e, fmt.Errorf(":type is :invoke, :ok, :fail or :info, not %v", fs.typ)
	}
	e.Type = strings.ToLower(typ)
	if e.Nemesis {
		e.Fault = fs.f
		return e, nil
	}
	if e.F, ok = fs.f.Word(); !ok && !fs.f.IsNil() {
		return e, fmt.Errorf(":f is a keyword like :read, not %v", fs.f)
	}
	e.Kind, e.F = e.F, strings.ToLower(e.F)
	return e, timeless
}

// stamp reads :index and :time, which is a number of nanoseconds. Jepsen's may be below 0,
// before its clock was set. The error is about a time that is needed and is none.
func (fs *fields) stamp(how Reading) (s Stamp, err error) {
	index, t := fs.index.whole(), fs.time.whole()
	s.index, s.Indexed = index.Num, index.Kind == KindInt && !how.Unindexed
	s.hinted = t.IsNil()
	if s.hinted {
		t = fs.otherTime.whole()
	}
	switch {
	case t.Kind == KindInt && t.Num <= maxTime && t.Num >= -maxTime && !how.Still:
		s.Time, s.Timed = t.Num, !s.hinted || how.Order == OrderTime
		return s, nil
	case t.IsNil(), s.hinted, how.Still, how.Order == OrderLines, how.Order == "" && s.Indexed:
	case t.Kind == KindInt:
		err = fmt.Errorf("time %d is out of range", t.Num)
	default:
		err = fmt.Errorf(":time is a whole number of nanoseconds, not %v: if the lines are in order, say so with --order lines", t)
	}
	s.hinted = false
	return s, err
}

// who sets the process, or that it is the nemesis.
func (e *Event) who(whole, d Datum) error {
	if ofNemesis(d) {
		e.Nemesis = true
		return nil
	}
	d = d.whole()
	name, _ := d.Scalar()
	switch {
	case d.Kind == KindAbsent && e.Value.Kind == KindList:
		e.Anonymous = true
	case d.Kind == KindAbsent:
		return NoProcess(whole)
	case d.Kind == KindInt && d.Num >= 0 && d.Num <= math.MaxInt32:
		e.Process = int32(d.Num)
	case name != "" && (d.Kind == KindInt || d.Kind == KindText || d.Kind == KindKeyword):
		e.Name = name
	default:
		return fmt.Errorf("a process is a number, a name or :nemesis, not %v", d)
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
		return errors.New("these are Jepsen's results, not its history: give history.edn, which stands beside results.edn")
	case has("nodes") || has("generator"):
		return errors.New("this is a test of Jepsen, not its history: give history.edn, which stands beside it")
	case has("ClientId", "Input", "Call"):
		return errors.New("these are operations of Porcupine, which were taken for events: read them with assay convert --from porcupine")
	}
	for i := 0; i+1 < len(d.Items); i += 2 {
		name, list := d.Items[i], d.Items[i+1]
		if name.Kind == KindOther && strings.IndexAny(name.Text, "'‘“") == 0 {
			return fmt.Errorf("the name %s has no double quotes around it, so this is no JSON", strings.TrimSuffix(Short(name.Text), ":"))
		}
		if list.Kind == KindList && len(list.Items) > 0 && !list.Items[0].Get("process").IsNil() {
			return fmt.Errorf("the events are in a list under %v: write that list alone into a file", name)
		}
	}
	return errors.New("the event has no process: a process is a number, a name or :nemesis, not nothing")
}

// OwnLine reports whether a datum is a line of our JSON format that is no operation.
func OwnLine(d Datum) bool {
	t := d.Get("type")
	return t.Kind == KindText && d.Get("process").Kind == KindAbsent && slices.Contains([]string{"history", "phase", "fault", "end"}, t.Text)
}

// ofNemesis reports whether a process is a nemesis.
func ofNemesis(process Datum) bool {
	word, _ := process.Word()
	return strings.HasPrefix(word, "nemesis")
}
