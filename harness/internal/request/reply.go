package request

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/jsonfield"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// A Carrier sends the requests of one client over a protocol.
type Carrier interface {
	// Carry sends a request, and passes the reply to [Table.Interpret]. It sends a change at most once. It returns an
	// error if there is no reply, and may do so for a reply that means a failure.
	Carry(ctx context.Context, op Op, o Operands) (*Reply, error)
	Close() error
}

// Meaning is what a reply says about an operation. httpkv.Meaning documents the values.
type Meaning int

// The meanings.
const (
	Unknown Meaning = iota
	Done
	Unchanged
	Absent
	Mismatch
)

// A Reply is the answer to a request, in terms that are common to the protocols.
type Reply struct {
	Meaning Meaning
	// Declared means that the options, and not the protocol's conventions, have decided the meaning.
	Declared bool
	// Request describes the request for errors, and Status is empty if the protocol has none apart from the body.
	Request, Status string
	Body            []byte
	// Header returns a header. It may be nil.
	Header func(name string) string
	// Cause returns the reply as an error.
	Cause func() error

	// Items are the elements, if the reply is an array of the protocol itself.
	Items []string
	// Exact means that the body is a value as it was stored, even if it is empty or looks like JSON.
	Exact bool
	// Bare means a success that cannot have a body.
	Bare bool
	// Several means that the status announces siblings.
	Several bool
	// Conflict means that a compare-and-set was rejected, but not necessarily after a comparison.
	Conflict bool
	// Elsewhere means that the node is not a replica of the key.
	Elsewhere bool
	// Invalid means that the reply blames the request, and not the state of the cluster. Unsupported means that the
	// server has no such request at all.
	Invalid, Unsupported bool

	table *Table
	op    Op
	key   string
	entry *replylog.Entry // may be nil
	// success means that the protocol reports one, whatever the body says.
	success bool
}

// Interpret applies the table's rules to a reply whose meaning follows from its protocol alone. It returns an error
// for a reply that the rules give two meanings.
func (t *Table) Interpret(ctx context.Context, op Op, key string, r *Reply) error {
	r.table = t
	r.op = op
	r.key = key
	r.success = r.Meaning == Done

	if t.Error != "" && r.Meaning == Done && hasError(r.Body, r.place(t.Error)) {
		r.declare(Unknown)
	}
	err := t.applyPatterns(r)

	r.entry = replylog.From(ctx)
	if r.entry != nil {
		r.entry.Option = op.String()
		r.entry.Status = r.Status
		r.entry.Reply = string(r.Body)
		r.entry.Absent = r.Meaning == Absent
		r.entry.Unsupported = r.Unsupported
		noSuchPath := r.Meaning == Absent && op.Changes() && !op.removes()
		r.entry.Rejected = r.Invalid || r.Unsupported || noSuchPath
	}
	return err
}

func (r *Reply) declare(m Meaning) {
	r.Meaning = m
	r.Declared = true
	r.Invalid = false
	r.Unsupported = false
	r.Conflict = false
}

func (t *Table) applyPatterns(r *Reply) error {
	// A change that reports an absent key may have failed for any reason.
	absent := (!r.op.Changes() || r.op.removes()) && r.matches(t.Absent)
	unknown := r.matches(t.Unknown)
	unchanged := r.matches(t.Unchanged)

	switch {
	case absent && (unknown || unchanged):
		return r.mistake("the reply matches absent, and also unchanged or unknown: make the patterns more specific")
	case absent:
		r.declare(Absent)
	case unknown:
		r.declare(Unknown)
	case unchanged:
		r.declare(Unchanged)
	}
	return nil
}

// matches reports whether a valid pattern matches the body, or the status and the body.
func (r *Reply) matches(pattern string) bool {
	if pattern == "" {
		return false
	}

	compiled, _ := Pattern(pattern)
	body := strings.TrimSpace(string(r.Body))
	if r.Status != "" && compiled.MatchString(r.Status+": "+body) {
		return true
	}
	return !onlyCodes.MatchString(pattern) && compiled.MatchString(body)
}

var (
	onlyCodes = regexp.MustCompile(`^[0-9|]+$`)
	// patterns has each compiled pattern, because every reply needs it.
	patterns sync.Map
)

// Pattern compiles an option that matches replies. It returns nil for "".
func Pattern(pattern string) (*regexp.Regexp, error) {
	if pattern == "" {
		return nil, nil
	}
	if known, ok := patterns.Load(pattern); ok {
		return known.(*regexp.Regexp), nil
	}

	expression := pattern
	if onlyCodes.MatchString(pattern) { // The same digits may occur in a value or an address.
		expression = `^(` + pattern + `)\b`
	}
	compiled, err := regexp.Compile(expression)
	if err == nil {
		patterns.Store(pattern, compiled)
	}
	return compiled, err
}

func (t *Table) checkPatterns() error {
	const value = "73514001"
	for _, option := range [][2]string{{"absent", t.Absent}, {"unchanged", t.Unchanged}, {"unknown", t.Unknown}} {
		key, pattern := option[0], option[1]
		if _, err := Pattern(pattern); err != nil {
			return Mistake(key, "%w", err)
		}

		success := Reply{Status: "200 OK", Body: []byte(value)}
		if success.matches(pattern) {
			return Mistake(key, "%q also matches a value", pattern)
		}
	}

	for _, status := range []string{"500 Internal Server Error", "503 Service Unavailable"} {
		failure := Reply{Status: status, Body: []byte("the disk has failed")}
		if failure.matches(t.Absent) {
			return Mistake("absent", "%q matches every reply with the status %s, which also reports failures: "+
				"match the text of the reply", t.Absent, status)
		}
	}
	return nil
}

// hasError reports whether one of some fields has a message; see httpkv.API.Error.
func hasError(body []byte, places string) bool {
	return slices.ContainsFunc(strings.Split(places, " or "), func(place string) bool {
		message, _ := jsonfield.Text(body, place, true) // A success need not be JSON.
		return !slices.Contains([]string{"", "false", "0", "[]"}, message)
	})
}

// Err returns nil if the operation was done, and otherwise an error that is definite unless the outcome is unknown.
func (r *Reply) Err() error {
	switch {
	case r.Meaning == Done:
		return nil
	case r.Invalid:
		return harness.Definite(replylog.InvalidRequest{Err: r.Cause()})
	case r.Meaning != Unknown:
		return harness.Definite(r.Cause())
	}
	return r.Cause()
}

// malformed returns the error for a body that does not have the form that the table describes.
func (r *Reply) malformed(format string, args ...any) error {
	if r.entry != nil && r.success { // The body of a rejection may have any form.
		r.entry.Malformed = true
	}
	return fmt.Errorf("%s: %w", r.Request, fmt.Errorf(format, args...))
}

// mistake returns an error that ends the run. It is for a mistake in the table that would fail only some reads,
// because the checkers would pass the remaining ones.
func (r *Reply) mistake(problem string) error {
	return fmt.Errorf("%w: %s: %s: %s: %.400q", replylog.ErrClient, problem, r.Request, r.Status, r.Body)
}
