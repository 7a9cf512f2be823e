package redis

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	redigo "github.com/gomodule/redigo/redis"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/internal/request"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

const defaultWrite = "SET {key} {value}"

// hasOwnCommands reports whether the options replace Redis's commands for registers.
func (d Driver) hasOwnCommands() bool { return d.Read+d.Write != "" }

// commands returns the option of that name, or its default. A server with its own GET or SET may lack anything else.
func (d Driver) commands() string {
	if d.hasOwnCommands() {
		return cmp.Or(d.Commands, basic)
	}
	return cmp.Or(d.Commands, allCommands)
}

// table returns the requests of the options, with Redis's commands as their defaults.
func (d Driver) table() *request.Table {
	t := &request.Table{}
	define := func(op request.Op, own, standard, result string) {
		if d.Read != "" && d.Read != "GET {key}" { // The standard commands would use other keys.
			standard = ""
		}
		if own != request.None {
			t.Rows[op] = request.Row{Template: cmp.Or(own, standard), Result: result}
		}
	}

	define(request.Read, d.Read, "GET {key}", d.Value)
	define(request.Write, d.Write, defaultWrite, "")
	define(request.Delete, d.Delete, "DEL {key}", "")
	define(request.Local, d.Local, "GET {key}", d.Value)

	if d.commands() != basic {
		t.Rows[request.SetAdd].Template = "SADD {key} {value}"
		t.Rows[request.SetRead].Template = "SMEMBERS {key}"
		t.Rows[request.CounterAdd].Template = "INCRBY {key} {value}"
		t.Rows[request.CounterRead].Template = "GET {key}"
		if d.Set.Read == "" {
			t.Rows[request.SetLocal].Template = "SMEMBERS {key}"
		}
		if d.Counter.Read == "" {
			t.Rows[request.CounterLocal].Template = "GET {key}"
		}
	}
	t.Declare(d.Requests)
	return t
}

func (d Driver) checkRequests() error {
	t := d.table()
	for op := range request.Ops {
		if _, err := split(t.Rows[op].Template); err != nil && t.Has(op) {
			return request.Mistake(op.String(), "%w", err)
		}
	}

	switch {
	case t.Has(request.Read) && !t.Has(request.Write):
		return request.Mistake("read", "write is needed too, because it cannot be derived from read")
	case d.SessionHeader != "":
		return request.Mistake("session-header", "the Redis protocol has no headers: use session-field")
	}
	return t.Check()
}

// fill returns the command of a row. A placeholder stays within its word, whatever the operand contains.
func (d Driver) fill(t *request.Table, op request.Op, o request.Operands) command {
	o.Key = d.place(o.Key)
	words, _ := split(t.Rows[op].Template) // Describe has checked it.
	q := cmd(words[0])
	for _, word := range words[1:] {
		q.args = append(q.args, o.Fill(word, request.Verbatim))
	}
	return q
}

// carry sends the command of a row on a connection. It returns an error for any reply that means a failure.
func (d Driver) carry(
	ctx context.Context, cn *conn, t *request.Table, op request.Op, o request.Operands,
) (*request.Reply, error) {
	q := d.fill(t, op, o)
	if entry := replylog.From(ctx); entry != nil {
		*entry = replylog.Entry{Driver: "redis", Request: q.String(), OwnCommand: op == request.Delete && q.name != "DEL"}
	}

	answer, failure := cn.do(ctx, q)
	if refusal, ok := errors.AsType[redigo.Error](failure); ok {
		answer = refusal
	} else if failure != nil {
		return nil, failure
	}
	if answer == nil && op == request.Write && t.Rows[op].Template == defaultWrite {
		return nil, errors.New("SET returned nil: want OK")
	}

	r := replyOf(answer, op)
	r.Request = fmt.Sprintf("%s at n%d", q.name, cn.node)
	r.Unsupported = hasPrefix(failure, "ERR unknown command", "ERR wrong number of arguments")
	r.Cause = func() error { return cmp.Or(failure, fmt.Errorf("%s: %s", r.Request, r.Body)) }
	if harness.IsDefinite(failure) {
		r.Meaning = request.Unchanged
	}
	if err := t.Interpret(ctx, op, o.Key, r); err != nil {
		return nil, err
	}

	// A known refusal says nothing about the key, even if the pattern for absent keys matches it too.
	if harness.IsDefinite(failure) || d.refersToLeader(failure) {
		if r.Meaning == request.Unknown && r.Declared {
			return nil, unsure("the reply matches the option unknown", failure)
		}
		if r.Meaning != request.Unchanged || harness.IsDefinite(failure) {
			return nil, failure
		}
	}
	if r.Meaning == request.Absent {
		return r, nil
	}
	return r, r.Err()
}

// replyOf converts an answer of the protocol.
func replyOf(answer any, op request.Op) *request.Reply {
	r := &request.Reply{Meaning: request.Done}
	switch answer := answer.(type) {
	case nil:
		if !op.Changes() {
			r.Meaning = request.Absent
		}
	case redigo.Error:
		r.Meaning = request.Unknown
		r.Body = []byte(answer)
	case []any:
		r.Items = make([]string, len(answer))
		for i, item := range answer {
			r.Items[i] = format(item)
		}
		r.Body, _ = json.Marshal(plain(answer)) // It has only texts and arrays.
	default:
		r.Body = []byte(format(answer))
		r.Exact = true
	}
	return r
}

// plain returns an answer in which every scalar is a string.
func plain(answer any) any {
	array, ok := answer.([]any)
	if !ok {
		return format(answer)
	}

	items := make([]any, len(array))
	for i, item := range array {
		items[i] = plain(item)
	}
	return items
}

func (q command) String() string {
	return strings.TrimSpace(q.name + " " + fmt.Sprintln(q.args...))
}

// Carry implements [request.Carrier].
func (c *client) Carry(ctx context.Context, op request.Op, o request.Operands) (r *request.Reply, err error) {
	key := c.driver.place(o.Key)
	send := func(cn *conn) (err error) {
		r, err = c.driver.carry(ctx, cn, c.table, op, o)
		return err
	}
	if !op.Changes() {
		err = c.read(ctx, key, send)
		return r, err
	}

	err = c.use(ctx, key, true, func(cn *conn) error {
		if err := send(cn); err != nil {
			return err
		}
		return c.wait(ctx, cn)
	})
	return r, err
}

// connCarrier sends every request on one connection.
type connCarrier struct {
	driver Driver
	table  *request.Table
	conn   *conn
}

// connect returns a client whose requests all go to one node.
func (d Driver) connect(
	ctx context.Context, c driver.Cluster, node int, dial func(context.Context, driver.Cluster, int) (*conn, error),
) (*request.Client, error) {
	cn, err := dial(ctx, c, node)
	if err != nil {
		return nil, err
	}

	t := d.table()
	return request.NewClient(t, connCarrier{d, t, cn}), nil
}

// Carry implements [request.Carrier].
func (c connCarrier) Carry(ctx context.Context, op request.Op, o request.Operands) (*request.Reply, error) {
	r, err := c.driver.carry(ctx, c.conn, c.table, op, o)
	if c.conn.clustered && hasPrefix(err, "MOVED") {
		return &request.Reply{Elsewhere: true}, nil
	}
	return r, err
}

// Close implements [request.Carrier].
func (c connCarrier) Close() error {
	c.conn.close()
	return nil
}
