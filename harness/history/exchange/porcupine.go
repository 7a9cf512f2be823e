package exchange

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
)

// Porcupine's operations are {ClientId, Input, Call, Output, Return}: whole ones, in any order.
// They are turned into events, so that the builder gives them their meaning.

var (
	callField    = regexp.MustCompile(`(?i)"call"\s*:\s*-?\d`)
	inputField   = regexp.MustCompile(`(?i)"(?:input|output)"\s*:`)
	processField = regexp.MustCompile(`(?i)"process"\s*:`)
)

// ofPorcupine reports whether the start of a JSON file has Porcupine operations instead of events.
func ofPorcupine(head []byte) bool {
	head = head[:min(len(head), 16<<10)]
	call, process := callField.FindIndex(head), processField.FindIndex(head)
	return call != nil && process == nil && inputField.Match(head)
}

// call is one operation of Porcupine.
type call struct {
	line            int
	client, at, end int64 // end is history.Never if it never returned
	f, model        string
	key, in, out    foreign.Datum
	outcome         history.Outcome
	err             string
	expiry          string // the field that makes its value expire
	query, refused  bool   // it only reads; it is a cas that saw another value
}

// field returns what an object has under a name, in any case and with or without underscores.
func field(d foreign.Datum, names ...string) foreign.Datum {
	for i := 0; d.Kind == foreign.KindMap && i+1 < len(d.Items); i += 2 {
		if slices.Contains(names, plainName(d.Items[i])) {
			return d.Items[i+1]
		}
	}
	return foreign.Datum{}
}

func plainName(d foreign.Datum) string { return strings.ToLower(strings.ReplaceAll(d.Text, "_", "")) }

// readCalls reads all operations, as open ones if a model is named. The returned line locates an error.
func readCalls(from foreign.Source, model string, fields *foreign.Fields) (calls []call, line int, err error) {
	expiries := foreign.ExpiryFinder{Fields: fields}
	from = &pairedEvents{Source: from, open: make(map[int64]callEvent)}
	for {
		d, err := from.Next()
		if err == io.EOF {
			return calls, 0, nil
		} else if err != nil {
			return nil, from.Line(), err
		}
		if model == "" && calls == nil && ofEtcd(field(d, "input")) {
			model = etcdreport.Model
		}
		d = withRoles(d, fields, outerNames)
		c, err := callOf(d, model, fields, &expiries)
		if err != nil {
			return nil, d.Line, err
		}
		c.expiry = expiryOfCall(d, &c, &expiries)
		calls = append(calls, c)
	}
}

// Porcupine's names for the roles of fields, in an operation and in its Input and Output.
var (
	outerNames = map[string]string{
		"process": "clientid", "time": "call", "start": "call", "end": "return", "value": "input", "output": "output",
	}
	innerNames = map[string]string{"f": "op", "key": "key", "value": "value", "output": "value", "error": "error"}
)

// withRoles returns an object without the fields that the user has excluded. A field to which the user has given a role
// gets the name of that role, unless the object already has such a field.
func withRoles(d foreign.Datum, fields *foreign.Fields, names map[string]string) foreign.Datum {
	if d.Kind != foreign.KindMap || fields == nil {
		return d
	}
	d = without(d, func(name foreign.Datum) bool { return fields.Ignores(name.Text) })

	for entry := range slices.Chunk(d.Items, 2) {
		if name := names[fields.Role(entry[0].Text)]; name != "" && field(d, name).Kind == foreign.KindAbsent {
			entry[0].Text = name
		}
	}
	return d
}

// ofRenamedPorcupine reports whether a JSON file starts with a Porcupine operation once its fields have their roles.
func ofRenamedPorcupine(head []byte, fields *foreign.Fields) bool {
	first, err := foreign.Open(foreign.JSON, bufio.NewReader(bytes.NewReader(head)), nil).Next()
	first = withRoles(first, fields, outerNames)
	input := withRoles(field(first, "input"), fields, innerNames)
	hasFunction := !field(withRoles(first, fields, innerNames), "f", "op", "type").IsNil()
	return err == nil && !hasFunction && field(first, "call").Kind == foreign.KindInt && !field(input, "op").IsNil()
}

func callOf(d foreign.Datum, model string, fields *foreign.Fields, expiries *foreign.ExpiryFinder) (c call, err error) {
	names := innerNames
	if model != "" {
		names = nil // A custom model defines its own fields.
	}
	at, end := field(d, "call"), field(d, "return")
	c = call{line: d.Line, client: field(d, "clientid").Num, at: at.Num, end: end.Num,
		in: withRoles(field(d, "input"), fields, names), out: withRoles(field(d, "output"), fields, names),
		outcome: history.OK, model: model}
	switch {
	case at.Kind != foreign.KindInt || end.Kind != foreign.KindInt && end.Kind != foreign.KindNil || c.in.Kind == foreign.KindAbsent:
		return c, errors.New("a Porcupine operation needs an Input, and integers as Call and Return; " +
			"if the times have other names, use --field NAME=start and --field NAME=end")
	case !field(d, "key", "topic", "partition").IsNil():
		return c, errors.New("the key of a Porcupine operation must be inside the Input")
	case end.IsNil() || c.end == -1 && c.at >= 0 || c.end >= math.MaxInt64/2:
		c.end, c.outcome = history.Never, history.Info
	case c.end < c.at:
		return c, fmt.Errorf("called at %d, but returned earlier, at %d", c.at, c.end)
	}
	switch openmodel.Builtin(model) {
	case "":
		c.in = withoutExpiry(c.in, expiries)
		c.out = withoutExpiry(c.out, expiries)
		err = c.builtIn()
	case etcdreport.Model:
		err = c.etcd()
	}
	return c, err
}

// builtIn reads an input and an output that have the fields of Porcupine's own examples. Any
// other field may change what they mean, so it is an error.
func (c *call) builtIn() error {
	in, out := c.in, c.out
	if in.Kind == foreign.KindMap && len(in.Items) == 0 {
		return errors.New("the Input is empty: encoding/json writes only exported fields")
	}
	err := cmp.Or(onlyFields(in, "op", "key", "value", "arg1", "arg2"),
		onlyFields(out, "value", "ok", "exists", "unknown", "error"), c.input(in))
	if err != nil {
		return fmt.Errorf("%w; for custom operations, define a model and select it with --model (docs/how-to/extend.md)", err)
	}
	if out.Kind == foreign.KindMap {
		c.out = field(out, "value")
	}
	f, failed := functions[c.f], field(out, "error")
	switch ok := field(out, "ok"); {
	case !isZero(failed) || !isZero(field(out, "unknown")) || c.end == history.Never:
		c.outcome, c.err = history.Info, failed.Text
	case f == history.CAS && ok.Kind != foreign.KindBool:
		return errors.New("the Output of a cas needs an Ok field that reports whether it succeeded")
	case f == history.CAS && isZero(ok):
		c.outcome, c.refused = history.Fail, true
	case isFalse(ok) && (field(in, "arg1").IsNil() || f != history.Read && f != history.Write):
		return fmt.Errorf("a %s that is not Ok is ambiguous: add Error or Exists to its Output", c.f)
	case !answers(f) && f != history.CAS && !c.out.Equal(c.in) && !acknowledges(c.out, c.in) && (!isZero(c.out) || isFalse(out)):
		return fmt.Errorf("%s returns %v, which no built-in model checks: define your own (docs/how-to/extend.md)", c.f, c.out)
	case !answers(f):
		c.out = foreign.Datum{}
	case field(out, "exists").Text == "false":
		c.out = foreign.Datum{Kind: foreign.KindNil}
	}
	return nil
}

// input sets function, key and argument. Op is a name, or as in Porcupine's examples: of a
// register true for get; with a Key 0, 1, 2 for get, put, append; with Arg1 for read, write, cas.
func (c *call) input(in foreign.Datum) error {
	op, arg1 := field(in, "op"), field(in, "arg1")
	c.key, c.in = field(in, "key"), field(in, "value", "arg1")
	switch numbered := op.Kind == foreign.KindInt && op.Num >= 0 && op.Num <= 2; {
	case op.Kind == foreign.KindText:
		c.f = strings.ToLower(op.Text)
	case op.Kind == foreign.KindBool:
		c.f = map[string]string{"true": "get", "false": "put"}[op.Text]
	case numbered && !arg1.IsNil():
		c.f = [...]string{"read", "write", "cas"}[op.Num]
	case numbered && !c.key.IsNil():
		c.f = [...]string{"get", "put", "append"}[op.Num]
	}
	switch f := functions[c.f]; {
	case f == 0:
		return fmt.Errorf("the Op of the Input is %v, not a function such as \"get\"", op)
	case !arg1.IsNil() && !field(in, "value").IsNil():
		return errors.New("the Input has both Value and Arg1")
	case f != history.CAS && !isZero(field(in, "arg2")):
		return errors.New("only a cas can have an Arg2")
	case (f == history.Read || f == history.Acquire || f == history.Release || f.Removes()) && !isZero(c.in),
		f == history.Append && isZero(c.in):
		return fmt.Errorf("the Op %v is %s in Porcupine's examples, which does not match the value %v", op, c.f, c.in)
	case f == history.CAS && !arg1.IsNil():
		c.in = list(arg1, field(in, "arg2"))
	}
	return nil
}

func onlyFields(d foreign.Datum, known ...string) error {
	for i := 0; d.Kind == foreign.KindMap && i < len(d.Items); i += 2 {
		if !slices.Contains(known, plainName(d.Items[i])) {
			return fmt.Errorf("%w: if it does not affect the result, use --ignore-field", unknownField(d.Items[i]))
		}
	}
	return nil
}

func unknownField(name foreign.Datum) error {
	return fmt.Errorf("unknown field %v", name)
}

// isZero reports whether a datum is what Go writes for a field that was not set.
func isZero(d foreign.Datum) bool {
	return d.IsNil() || d.Equal(number(0)) || d.Equal(text("")) || isFalse(d)
}

func isFalse(d foreign.Datum) bool { return d.Kind == foreign.KindBool && d.Text == "false" }

// callSource returns the events of operations, by time.
type callSource struct {
	calls   []call
	moments []moment
	line    int
}

// newCallSource uses each operation's ClientId as its process. Porcupine uses that ID only for visualization, so an
// operation gets a new process if its ID is busy, or retired by an unknown outcome. A shared ID also implies no order
// between operations with equal timestamps.
func newCallSource(calls []call) *callSource {
	slices.SortStableFunc(calls, func(a, b call) int { return cmp.Compare(a.at, b.at) })
	s := &callSource{calls: calls}
	const mostClients = 1 << 30
	fresh := int32(0)
	for _, c := range calls {
		fresh = max(fresh, int32(min(max(c.client, 0), mostClients))+1)
	}
	busy, shared := make(map[int32]int64), sharedClients(calls)
	for i, c := range calls {
		process := int32(min(max(c.client, 0), mostClients))
		if until, known := busy[process]; known && (until > c.at || until == c.at && shared[c.client]) {
			process, fresh = fresh, fresh+1
		}
		if busy[process] = c.end; c.outcome == history.Info && !c.query {
			busy[process] = history.Never
		}
		s.moments = append(s.moments, moment{c.at, int32(i), process, invokes})
		if c.end != history.Never {
			s.moments = append(s.moments, moment{c.end, int32(i), process, returns})
		}
	}
	slices.SortStableFunc(s.moments, func(a, b moment) int { return cmp.Compare(a.time, b.time) })
	return s
}

// sharedClients returns the ClientIds that do not identify one process: those with overlapping operations, and 0 if it
// is the only ID. The calls must be sorted by time.
func sharedClients(calls []call) map[int64]bool {
	shared, until := make(map[int64]bool), make(map[int64]int64)
	for _, c := range calls {
		if end, known := until[c.client]; known && end > c.at {
			shared[c.client] = true
		}
		if until[c.client] = c.end; c.outcome == history.Info {
			until[c.client] = c.at
		}
	}
	shared[0] = shared[0] || len(until) == 1
	return shared
}

func (s *callSource) Line() int { return s.line }

func (s *callSource) Next() (foreign.Datum, error) {
	if len(s.moments) == 0 {
		return foreign.Datum{}, io.EOF
	}
	m := s.moments[0]
	c := &s.calls[m.index]
	s.moments, s.line = s.moments[1:], c.line
	var x exporter
	x.field("process", number(int64(m.process)))
	x.field("time", number(m.time))
	x.field("type", keyword(m.typ(&history.Op{Outcome: c.outcome})))
	switch {
	case m.kind == invokes:
		x.field(ednModel, text(c.model))
		x.field("f", text(c.f))
		x.field("query", foreign.Datum{Kind: foreign.KindBool, Text: fmt.Sprint(c.query)})
		x.field("key", c.key)
		x.field("value", c.in)
		if c.expiry != "" {
			x.field(c.expiry, number(1)) // Only the name is kept.
		}
	case c.outcome == history.OK:
		x.field("value", c.out)
	case c.refused:
		x.field("refused", keyword(history.Other.String()))
	default:
		x.field("error", text(c.err))
	}
	return foreign.Datum{Kind: foreign.KindMap, Line: c.line, Items: x.event}, nil
}

// buildCalls builds a history from operations, ordered only by their times.
func buildCalls(calls []call, how foreign.Reading) (h *history.History, line int, err error) {
	how.Order, how.Sorted, how.Fields = OrderTime, false, nil
	return newBuilder(nil, how, true).build(newCallSource(calls))
}
