// Package request is the one model of requests that the drivers for HTTP, Redis and gRPC share.
//
// A [Table] has a row for each operation of each data type: a template, and the place of the result in the reply. It
// also says which replies mean absent, failed or unknown. A [Client] performs a workload's operations with those rows.
// A driver supplies only a [Carrier], which fills in a template and sends it over its protocol.
package request

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
)

// An Op identifies a row.
type Op uint8

// The rows.
const (
	Read Op = iota
	Write
	Delete
	CAS
	Create
	Local
	SetAdd
	SetRemove
	SetRead
	SetLocal
	CounterAdd
	CounterRead
	CounterLocal

	// Ops is the number of rows.
	Ops
)

var keys = [Ops]string{
	Read: "read", Write: "write", Delete: "delete", CAS: "cas", Create: "create", Local: "local",
	SetAdd: "set.add", SetRemove: "set.remove", SetRead: "set.read", SetLocal: "set.local",
	CounterAdd: "counter.add", CounterRead: "counter.read", CounterLocal: "counter.local",
}

// String returns the key of the row in a subject file.
func (op Op) String() string { return keys[op] }

// IsLocal reports whether the request reads the node's own state.
func (op Op) IsLocal() bool { return op == Local || op == SetLocal || op == CounterLocal }

// Changes reports whether the request may change the store, so that it must be sent at most once.
func (op Op) Changes() bool { return op != Read && op != SetRead && op != CounterRead && !op.IsLocal() }

// removes reports whether the request has reached its aim if the key is absent.
func (op Op) removes() bool { return op == Delete || op == SetRemove }

// None is the template of a request that the store lacks, although the driver has a default for it.
const None = "none"

// A Row describes one request.
type Row struct {
	// Template is in the driver's notation. It is empty if the store has no such request.
	Template string
	// Headers is the text of the request's own headers, which may have placeholders too.
	Headers string
	// Result is the field of the reply that has the value of a read, or that is true if a change succeeded.
	Result string
}

// Sends reports whether the request has a placeholder.
func (r *Row) Sends(placeholder string) bool {
	return strings.Contains(r.Template, placeholder) || strings.Contains(r.Headers, placeholder)
}

// A Table describes the requests of a store, and its replies. httpkv.API documents the fields for registers.
type Table struct {
	Rows [Ops]Row
	driver.Requests

	Swapped, Seen, Error                        string
	ContextHeader, ContextField, InitialContext string
	Siblings                                    string
	// AlwaysSiblings means that every successful read lists Siblings, and not only a [Reply] that says so.
	AlwaysSiblings     bool
	OmitsEmpty, Base64 bool
}

// Has reports whether the store has a request.
func (t *Table) Has(op Op) bool { return t.Rows[op].Template != "" }

// Declare sets the shared options, and the rows of the sets and counters that they describe. A row that is already
// set is a default, and stays unless the options replace it.
func (t *Table) Declare(r driver.Requests) {
	t.Requests = r
	set := func(op Op, template, result string) {
		row := &t.Rows[op]
		row.Template = cmp.Or(template, row.Template)
		row.Result = result
		if template == None {
			row.Template = ""
		}
	}

	set(SetAdd, r.Set.Add, r.Set.Succeeded)
	set(SetRemove, r.Set.Remove, r.Set.Succeeded)
	set(SetRead, r.Set.Read, r.Set.Value)
	set(SetLocal, r.Set.Local, r.Set.Value)
	set(CounterAdd, r.Counter.Add, r.Counter.Succeeded)
	set(CounterRead, r.Counter.Read, r.Counter.Value)
	set(CounterLocal, r.Counter.Local, r.Counter.Value)
}

// A dataType has the rows of one type that the table can describe.
type dataType struct {
	name                harness.DataType // also that of its workload
	change, read, local Op
}

var dataTypes = []dataType{
	{harness.TypeRegister, Write, Read, Local},
	{harness.TypeSet, SetAdd, SetRead, SetLocal},
	{harness.TypeCounter, CounterAdd, CounterRead, CounterLocal},
}

// rowsOf returns the rows for a data type. Any type that the store lacks is kept in registers.
func (t *Table) rowsOf(name harness.DataType) dataType {
	i := slices.IndexFunc(dataTypes, func(d dataType) bool { return d.name == name && t.Has(d.read) })
	return dataTypes[max(i, 0)]
}

// Inspects reports whether the table has a local read for a data type.
func (t *Table) Inspects(name harness.DataType) bool { return t.Has(t.rowsOf(name).local) }

// declares reports whether the options, and not only a driver's defaults, describe a data type.
func (t *Table) declares(d dataType) bool {
	switch d.name {
	case harness.TypeSet:
		return t.Set != driver.Set{}
	case harness.TypeCounter:
		return t.Counter != driver.Counter{}
	}
	return t.Has(Read)
}

// FirstRead returns the read of the first data type that the store has.
func (t *Table) FirstRead() Op {
	i := slices.IndexFunc(dataTypes, func(d dataType) bool { return t.Has(d.read) })
	return dataTypes[max(i, 0)].read
}

// Describe adds what the table implies to the description of a driver.
func (t *Table) Describe(info *driver.Info) {
	if !t.Has(Read) {
		info.Workloads = nil
	}

	var inspects bool
	for _, d := range dataTypes {
		if !t.declares(d) {
			continue
		}

		name := string(d.name)
		if !slices.Contains(info.Workloads, name) && (d.read != Read || t.Siblings == "") {
			info.Workloads = append(info.Workloads, name)
		}
		if d.read != Read && !slices.Contains(info.Native, name) {
			info.Native = append(info.Native, name)
		}
		if d.read == Read {
			name = info.Workloads[0]
		}

		info.Declared = append(info.Declared, name)
		inspects = inspects || t.Has(d.local)
		if !t.Has(d.local) {
			info.Uninspected = append(info.Uninspected, name)
		}
	}

	info.Inspects = inspects
	info.SetRemovals = t.Set.Remove != "" && t.Has(SetRemove)
	info.SessionTokens = t.SessionHeader+t.SessionField != ""
	if t.Counter != (driver.Counter{}) {
		info.Amounts = cmp.Or(t.Counter.Amounts, "positive")
	}
}

// Mistake returns the error for an option.
func Mistake(key, format string, args ...any) error {
	return &driver.OptionError{Key: key, Err: fmt.Errorf(format, args...)}
}

// Check returns an error if the table is incomplete, or if an option could have no effect.
func (t *Table) Check() error {
	for op := range Ops {
		if err := t.checkPlaceholders(op); err != nil {
			return err
		}
	}
	return cmp.Or(t.checkTypes(), t.checkPatterns(), t.checkSession())
}

func (t *Table) checkPlaceholders(op Op) error {
	row := &t.Rows[op]
	if row.Template == "" {
		return nil
	}

	if !HasKey(row.Template) {
		return Mistake(op.String(), "%q has no {key}", row.Template)
	}

	addsOne := op == CounterAdd && t.Counter.Amounts == "one"
	if op.Changes() && op != Delete && !addsOne && !strings.Contains(row.Template, "{value}") {
		if op == CounterAdd {
			return Mistake(op.String(), `%q has no {value}: if it always adds 1, add "amounts: one"`, row.Template)
		}
		return Mistake(op.String(), "%q has no {value}", row.Template)
	}
	if op == CAS && !row.Sends("{old}") && !row.Sends("{context}") {
		return Mistake(op.String(), "%q has no {old} or {context}", row.Template)
	}
	return nil
}

func (t *Table) checkTypes() error {
	for _, d := range dataTypes[1:] {
		if t.declares(d) && !(t.Has(d.change) && t.Has(d.read)) {
			return Mistake(string(d.name), "it needs the requests add and read")
		}
	}
	if !slices.Contains([]string{"", "one", "positive", "any"}, t.Counter.Amounts) {
		return Mistake("counter.amounts", "use one, positive or any, not %q", t.Counter.Amounts)
	}
	if t.Has(Read) {
		return nil
	}

	if !t.Has(t.FirstRead()) {
		return errors.New(`with "read: none", the store needs a set or a counter`)
	}
	for op := range SetAdd {
		if t.Has(op) {
			return Mistake(op.String(), `it has no effect with "read: none"`)
		}
	}
	return nil
}

func (t *Table) checkSession() error {
	sent := slices.ContainsFunc(t.Rows[:], func(r Row) bool { return r.Sends("{session}") })
	switch {
	case t.SessionHeader != "" && t.SessionField != "":
		return Mistake("session-field", "a token has one place: omit it, or session-header")
	case t.SessionField != "" && !sent:
		return Mistake("session-field", "it has no effect: put {session} into the requests")
	case t.InitialSession != "" && !sent:
		return Mistake("initial-session", "it has no effect: put {session} into the requests")
	case sent && t.SessionHeader+t.SessionField == "":
		return errors.New("{session} needs session-header or session-field")
	}
	return nil
}
