package request

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/internal/versioned"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// ReadyKey is the key that a readiness check reads.
const ReadyKey = "ready"

// A Client performs operations with the requests of a table. It is a [kv.Store] and a [versioned.Store].
type Client struct {
	Carrier
	*versioned.Session
	table *Table
}

// NewClient returns a client that has read nothing.
func NewClient(t *Table, c Carrier) *Client {
	client := &Client{Carrier: c, table: t}
	client.Session = versioned.NewSession(client)
	return client
}

// send performs one request in the session of its context.
func (c *Client) send(ctx context.Context, op Op, o Operands) (*Reply, error) {
	t := c.table
	if !t.Has(op) {
		return nil, harness.Definite(fmt.Errorf("the driver's options have no request %v", op))
	}

	session := harness.SessionOf(ctx)
	o.Session = cmp.Or(session.Token(), t.InitialSession)
	o.Context = cmp.Or(o.Context, t.InitialContext)
	r, err := c.Carry(ctx, op, o)
	if err != nil || r.Elsewhere {
		return r, err
	}

	// A node that refuses a session may reply with its own, older token.
	served := r.Meaning != Unknown && r.Meaning != Unchanged
	if token := r.sessionToken(); token != "" && served {
		session.SetToken(token)
	}
	return r, nil
}

func (r *Reply) sessionToken() (token string) {
	if name := r.table.SessionHeader; name != "" {
		token = r.Header(name)
	} else if path := r.table.SessionField; path != "" {
		token = r.optional(path)
	}

	if r.entry != nil {
		r.entry.Tokenless = token == "" && r.table.SessionHeader+r.table.SessionField != ""
	}
	return token
}

// change performs a request that is not a compare-and-set.
func (c *Client) change(ctx context.Context, op Op, o Operands) error {
	r, err := c.send(ctx, op, o)
	if err != nil {
		return err
	}
	if r.Meaning == Absent && op.removes() {
		if !r.success { // A store may confirm a removal with the same body that a read of an absent key gets.
			replylog.NoteAbsent(ctx)
		}
		return nil
	}
	if r.Meaning != Done {
		return r.Err()
	}

	succeeded := c.table.Rows[op].Result
	if usual := c.table.Rows[Write].Result; succeeded == "" && usual != "" && r.optional(usual) == "false" {
		succeeded = usual // Other types may share the envelope of a register's replies.
	}
	if succeeded == "" {
		return nil
	}

	said, err := r.Text(succeeded)
	if err == nil && said != "true" {
		return r.Cause()
	}
	return err
}

// read performs a read. It returns no reply if the key is absent.
func (c *Client) read(ctx context.Context, op Op, key string) (*Reply, error) {
	r, err := c.send(ctx, op, Operands{Key: key})
	switch {
	case err != nil:
		return nil, err
	case r.Elsewhere:
		return nil, kv.ErrNotAReplica
	case r.Meaning == Absent, r.Bare && r.Meaning == Done:
		return nil, nil
	}
	return r, r.Err()
}

// Handles reports whether the table has the requests for the data type of ctx, and that is not the register.
func (c *Client) Handles(ctx context.Context) bool {
	return c.table.rowsOf(harness.DataTypeOf(ctx)).read != Read
}

// Invoke performs an operation on a set or a counter.
func (c *Client) Invoke(ctx context.Context, key string, op *history.Op) (err error) {
	rows := c.table.rowsOf(harness.DataTypeOf(ctx))
	o := Operands{Key: key, Value: op.Arg.String()}
	switch {
	case op.F == history.Add:
		return c.change(ctx, rows.change, o)
	case op.F == history.Remove && rows.name == harness.TypeSet:
		return c.change(replylog.WithRemoval(ctx, op), SetRemove, o)
	case op.F == history.Read && rows.name == harness.TypeCounter:
		op.Out, err = c.total(ctx, CounterRead, key)
		return harness.Definite(err)
	}
	return NoOperation(op.F, rows.name)
}

// InvokeAll reads a set.
func (c *Client) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	if t := harness.DataTypeOf(ctx); op.F != history.ReadAll || t != harness.TypeSet {
		return nil, NoOperation(op.F, t)
	}

	list, err := c.elements(ctx, SetRead, key)
	return list, harness.Definite(err)
}

// NoOperation returns the error for a function that a driver does not have for a data type.
func NoOperation(f history.F, t harness.DataType) error {
	return harness.Definite(fmt.Errorf("the driver has no %v for the data type %s: check the workload's Type", f, t))
}

// elements returns a set in ascending order, or nil if it is empty.
func (c *Client) elements(ctx context.Context, op Op, key string) (list history.List, _ error) {
	r, err := c.read(ctx, op, key)
	if err != nil || r == nil {
		return nil, err
	}
	texts, err := r.elements()
	if err != nil {
		return nil, err
	}

	for _, text := range texts {
		element, err := kv.DecodeNumber(text)
		if err != nil {
			element = history.Garbage
		}
		list = append(list, element)
	}
	slices.Sort(list)
	return list, nil
}

func (c *Client) total(ctx context.Context, op Op, key string) (history.Value, error) {
	r, err := c.read(ctx, op, key)
	if err != nil {
		return history.Nil, err
	}
	if r == nil {
		return 0, nil
	}

	text, err := r.total()
	if err != nil {
		return history.Nil, err
	}
	if text == "" && r.Exact {
		text = kv.EmptyValue
	}
	return kv.DecodeNumber(cmp.Or(text, "0"))
}

// Ready returns nil if the node answers a read.
func (c *Client) Ready(ctx context.Context) (err error) {
	if op := c.table.FirstRead(); op != Read {
		_, err = c.read(ctx, op, ReadyKey)
	} else {
		_, err = c.Get(ctx, ReadyKey)
	}
	if err != nil {
		c.table.advise(replylog.From(ctx))
		return fmt.Errorf("key %q: %w", ReadyKey, err)
	}
	return nil
}

// Inspect reads the node's own state for keys of the data type of ctx.
func (c *Client) Inspect(ctx context.Context, keys []string) ([]harness.Replica, error) {
	op := c.table.rowsOf(harness.DataTypeOf(ctx)).local
	if !c.table.Has(op) {
		return nil, fmt.Errorf("the driver's options have no request %v: %w", op, errors.ErrUnsupported)
	}

	held := make([]harness.Replica, len(keys))
	for i, key := range keys {
		err := c.inspect(ctx, op, key, &held[i])
		if errors.Is(err, kv.ErrNotAReplica) {
			held[i] = harness.Replica{Value: history.Nil, Elsewhere: true}
		} else if err != nil {
			return nil, fmt.Errorf("key %q: %w", key, err)
		}
	}

	if op == Local && c.table.Siblings != "" {
		versioned.Normalize(held)
	}
	return held, nil
}

// inspect reads one replica. An empty set and a total of 0 are the same as an absent key.
func (c *Client) inspect(ctx context.Context, op Op, key string, into *harness.Replica) (err error) {
	switch op {
	case SetLocal:
		into.Values, err = c.elements(ctx, op, key)
		into.Present = into.Values != nil
	case CounterLocal:
		into.Value, err = c.total(ctx, op, key)
		if errors.Is(err, harness.ErrGarbled) {
			into.Value, err = history.Garbage, nil
		}
		into.Present = into.Value != 0
	default:
		var text string
		text, err = c.localText(ctx, key)
		replylog.NoteStored(ctx, text)
		kv.HeldFor(into, key, text)
	}

	if !into.Present {
		into.Value = history.Nil
	}
	return err
}

// Registers is the result of [kv.New], as far as the workloads without transactions need it.
type Registers interface {
	harness.Client
	Get(ctx context.Context, key string) (string, error)
	Put(ctx context.Context, key, value string) error
	CAS(ctx context.Context, key, old, value string) (bool, error)
}

// WithRegisters returns a client for all data types of a table.
func WithRegisters(c *Client) harness.Lister { return allTypes{kv.New(c).(Registers), c} }

type allTypes struct {
	Registers
	structures *Client
}

func (c allTypes) Invoke(ctx context.Context, key string, op *history.Op) error {
	if c.structures.Handles(ctx) {
		return c.structures.Invoke(ctx, key, op)
	}
	return c.Registers.Invoke(ctx, key, op)
}

func (c allTypes) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	return c.structures.InvokeAll(ctx, key, op)
}
