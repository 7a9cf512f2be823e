// Package versioned has what clients share whose reads return a context: a version, an ETag or a vector clock that
// a later change passes back. In code a context is named token, to distinguish it from a [context.Context].
package versioned

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// Read is the result of a read. An absent key has no values, but it may have a token.
type Read struct {
	Values []string
	Token  string
}

// Store is a client of one node. An empty token means that the client has read nothing.
type Store interface {
	Fetch(ctx context.Context, key string) (Read, error)
	Replace(ctx context.Context, key, value, token string) error
	Remove(ctx context.Context, key, token string) error
}

// A Session remembers one client's last successful read of each key. It never outlives a process of the history,
// because the runner replaces a client after an unknown outcome.
type Session struct {
	store  Store
	tokens map[string]string
}

// NewSession returns a session that has read nothing.
func NewSession(s Store) *Session { return &Session{s, map[string]string{}} }

// Get reads a key of a store without siblings.
func (s *Session) Get(ctx context.Context, key string) (value string, _ error) {
	read, err := s.store.Fetch(ctx, key)
	if err != nil {
		return "", err
	}
	if len(read.Values) > 0 {
		value = read.Values[0]
	}
	if read.Token != s.tokens[key] { // A store without tokens needs no entries.
		s.tokens[key] = read.Token
	}
	return value, nil
}

// Put writes a key with the token of the last read.
func (s *Session) Put(ctx context.Context, key, value string) error {
	return s.store.Replace(ctx, key, value, s.tokens[key])
}

// Delete deletes a key with the token of the last read.
func (s *Session) Delete(ctx context.Context, key string) error {
	return s.store.Remove(ctx, key, s.tokens[key])
}

// SwapByVersion is [kv.Store.Swap] for a store that compares tokens. It calls send with the token of a read that
// returned old. A rejection is only a conflict, since a newer version may have the same value.
func (s *Session) SwapByVersion(
	ctx context.Context, key, old string, send func(token string) (bool, error),
) (done bool, seen string, err error) {
	seen, err = s.Get(ctx, key)
	if err != nil || seen != old {
		return false, seen, harness.Definite(err)
	}
	done, err = send(s.tokens[key])
	switch {
	case err != nil, done:
	case strings.HasPrefix(s.tokens[key], `W/"`): // Some servers accept one, contrary to RFC 9110.
		err = fmt.Errorf("%w: the ETag is weak (W/), and a standard If-Match needs a strong one", kv.ErrConflict)
	default:
		err = fmt.Errorf("%w: the key's version has changed", kv.ErrConflict)
	}
	return done, "", err
}

// Siblings is a client for the workload siblings. docs/reference/workloads.md states its contract.
type Siblings struct {
	io.Closer
	Session *Session
	Served  func(*history.Op) // records the node that served an operation
}

// Invoke implements [harness.Client].
func (c Siblings) Invoke(ctx context.Context, key string, op *history.Op) error {
	defer c.Served(op)
	s := c.Session
	switch {
	case op.F == history.Add:
		return s.store.Replace(ctx, key, op.Arg.String(), "")
	case op.F == history.Write:
		return s.Put(ctx, key, op.Arg.String())
	case op.F == history.Delete && s.tokens[key] == "":
		// There is nothing to remove, and a delete without a token might remove everything. The read prevents
		// a success at a node that is down.
		_, err := s.store.Fetch(ctx, key)
		return harness.Definite(err)
	case op.F == history.Delete:
		return s.Delete(replylog.WithRemoval(ctx, op), key)
	}
	return harness.Definite(fmt.Errorf("a key with siblings has no %v: use the workload siblings", op.F))
}

// InvokeAll implements [harness.Lister].
func (c Siblings) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	defer c.Served(op)
	read, err := c.Session.store.Fetch(ctx, key)
	if err != nil {
		return nil, harness.Definite(err)
	}
	c.Session.tokens[key] = read.Token
	var list history.List
	for _, text := range slices.DeleteFunc(read.Values, func(text string) bool { return text == "" }) {
		value, err := kv.DecodeNumber(text)
		if err != nil {
			value = history.Garbage
		}
		list = append(list, value)
	}
	slices.Sort(list)
	return list, nil
}

// Normalize gives replicas with the same siblings the same form, so that they agree.
func Normalize(replicas []harness.Replica) {
	for i := range replicas {
		r := &replicas[i]
		if r.Present && r.Values == nil {
			r.Values = history.List{r.Value}
		}
		slices.Sort(r.Values)
		r.Present = len(r.Values) > 0
	}
}
