package request

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/versioned"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/internal/domain/valueform"
)

// Replace implements [versioned.Store].
func (c *Client) Replace(ctx context.Context, key, value, token string) error {
	return c.change(ctx, Write, Operands{Key: key, Value: value, Context: token})
}

// Remove implements [versioned.Store].
func (c *Client) Remove(ctx context.Context, key, token string) error {
	if !c.table.Has(Delete) {
		return harness.Definite(errors.New("the store has no request that deletes a key"))
	}
	return c.change(ctx, Delete, Operands{Key: key, Context: token})
}

// Fetch implements [versioned.Store].
func (c *Client) Fetch(ctx context.Context, key string) (read versioned.Read, _ error) {
	r, err := c.send(ctx, Read, Operands{Key: key})
	if err != nil {
		return read, err
	}
	if read.Values, err = r.stored(); err != nil {
		return read, err
	}

	switch {
	case c.table.ContextHeader != "":
		read.Token = r.Header(c.table.ContextHeader)
	case c.table.ContextField != "":
		read.Token = r.optional(c.table.ContextField)
	default:
		return read, nil
	}
	if read.Token == "" && len(read.Values) > 0 {
		return read, r.mistake("a read returned a value without a context: check context-header or context-field")
	}
	return read, nil
}

// localText returns the node's own value of a register, and its siblings as a list.
func (c *Client) localText(ctx context.Context, key string) (string, error) {
	r, err := c.send(ctx, Local, Operands{Key: key})
	if err != nil {
		return "", err
	}
	if r.Elsewhere {
		return "", kv.ErrNotAReplica
	}

	values, err := r.stored()
	if len(values) > 1 {
		return "[" + strings.Join(values, ",") + "]", err
	}
	return strings.Join(values, ""), err
}

// stored returns the values in the reply to a read of a register. An absent key has none.
func (r *Reply) stored() ([]string, error) {
	values, err := r.storedOrEmpty()
	if err != nil {
		return nil, err
	}

	// Where an empty body can also stand for an absent key, only a key that is written with one can have it.
	if (r.Exact || valueform.Empty.Has(r.key)) && slices.Equal(values, []string{""}) {
		return []string{kv.EmptyValue}, nil
	}
	return slices.DeleteFunc(values, func(text string) bool { return text == "" }), nil
}

func (r *Reply) storedOrEmpty() ([]string, error) {
	t := r.table
	path := t.Rows[r.op].Result
	switch {
	case r.Several:
		return r.announcedSiblings()
	case r.Meaning == Absent:
		return nil, nil
	case r.Meaning != Done:
		return nil, r.Err()
	case r.Bare && path+t.Siblings != "": // It cannot have the fields of a value.
		return nil, nil
	case t.AlwaysSiblings:
		return r.values(t.Siblings)
	}

	value, err := r.value(path)
	return []string{value}, err
}

func (r *Reply) announcedSiblings() ([]string, error) {
	if strings.HasPrefix(strings.ToLower(r.Header("Content-Type")), "multipart/") {
		return nil, r.mistake("a read returned siblings in a multipart body, which no path can select: use the driver exec")
	}

	values, err := r.values(r.table.Siblings)
	if err != nil || r.table.Siblings == "" || strings.Join(values, "") == "" {
		return nil, r.mistake("a read returned several values: set the driver's option siblings to their path, " +
			"or use the driver exec if they are not JSON")
	}
	return values, nil
}

// Swap implements [kv.Store].
func (c *Client) Swap(ctx context.Context, key, old, value string) (done bool, seen string, err error) {
	op := CAS
	if old == "" && c.table.Has(Create) {
		op = Create
	}
	if !c.table.Has(op) {
		return false, "", harness.Definite(errors.New("the store has no compare-and-set: if it has, " +
			"describe it in the option cas (in Go, API.CAS)"))
	}

	o := Operands{Key: key, Old: old, Value: value}
	if !c.table.Rows[op].Sends("{context}") {
		return c.swap(ctx, op, o)
	}
	return c.SwapByVersion(ctx, key, old, func(token string) (bool, error) {
		o.Context = token
		done, _, err := c.swap(ctx, op, o)
		return done, err
	})
}

// swap sends the request of a compare-and-set.
func (c *Client) swap(ctx context.Context, op Op, o Operands) (done bool, seen string, err error) {
	t := c.table
	r, err := c.send(ctx, op, o)
	if err != nil {
		return false, "", err
	}

	if r.Meaning == Done && t.Swapped != "" {
		switch said, err := r.Text(t.Swapped); {
		case err != nil:
			return false, "", err
		case said == "false", said == "" && t.OmitsEmpty:
			r.Meaning = Mismatch
		case said != "true":
			return false, "", r.malformed("the answer says %q for %s: want true or false", said, t.Swapped)
		}
	}

	switch {
	case r.Conflict:
		seen, err = r.conflict(o.Old)
		return false, seen, err
	case r.Meaning != Mismatch:
		return r.Meaning == Done, "", r.Err()
	case t.Seen == "":
		return false, kv.Untold, nil
	}
	seen, err = r.value(t.Seen)
	return false, seen, harness.Definite(err)
}

// conflict returns the value that a rejected compare-and-set found, if the reply shows a valid one other than old.
// Otherwise it returns a [kv.ErrConflict].
func (r *Reply) conflict(old string) (seen string, err error) {
	if r.table.Seen != "" {
		if seen, err = r.value(r.table.Seen); err == nil && seen != "" && seen != old {
			if _, _, err = kv.Decode(seen); err == nil {
				return seen, nil
			}
		}
	}

	code, _, _ := strings.Cut(r.Status, " ")
	return "", fmt.Errorf("%w (list %s in status.mismatch if it means a different value): %w",
		kv.ErrConflict, code, r.Cause())
}
