// Package client talks to one node of the reference store over its HTTP
// interface.
//
// Every error says whether the operation may have happened, see [Definite].
// The client sends a write at most once: it neither repeats nor redirects one
// that may have left, since a write that is applied twice, around another
// client's write, is not the one operation the caller asked for.
package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/store/httpapi"
)

// Client is a client of one node. It may be used concurrently; connections are
// kept and used again.
type Client struct {
	addr string
	pool *pool
}

// New makes a client of the node whose client address is addr, host:port. It
// does not connect yet.
func New(addr string) *Client {
	d := net.Dialer{KeepAlive: keepAlive}
	return &Client{addr: addr, pool: &pool{addr: addr, dial: d.DialContext}}
}

// keepAlive is how often a silent connection is probed.
const keepAlive = 10 * time.Second

// Close lets go of the idle connections.
func (c *Client) Close() { c.pool.close() }

// Record is what was read under a key.
type Record struct {
	Found bool
	Value []byte
	// Stamp is the version, as the store prints it. A deleted key has one, a
	// key that was never written has not.
	Stamp string
	// Elsewhere, of Local: the node is no replica of the key.
	Elsewhere bool
	// With causal stamps: Siblings are all values of the key, in no order that
	// means anything, and Value is the only one. Context is what this read has
	// seen, for [Context]; that of Local is empty.
	Siblings [][]byte
	Context  string
}

// Option changes one request.
type Option struct {
	param, value string
	context      string
	next         *string
}

// R makes a request wait for the answers of n replicas instead of the configured
// number; a write waits for them where it asks for stamps.
func R(n int) Option { return Option{param: httpapi.ParamR, value: strconv.Itoa(n)} }

// W makes a request wait for n durable copies instead of the configured number;
// a read waits for them where it writes back.
func W(n int) Option { return Option{param: httpapi.ParamW, value: strconv.Itoa(n)} }

// Context makes a put or delete with causal stamps replace what a read, or an
// earlier put, has seen, and nothing else: see Record.Context and [Next]. A put
// without it replaces nothing, and a delete needs it.
func Context(seen string) Option { return Option{context: seen} }

// Next keeps the context that a put or delete with causal stamps has led to, so
// that the next one can replace this one without a read in between.
func Next(context *string) Option { return Option{next: context} }

// Get reads a key through the cluster. Its errors are definite: a read changes
// nothing.
func (c *Client) Get(ctx context.Context, key string, opts ...Option) (Record, error) {
	a, err := c.do(ctx, "get", http.MethodGet, httpapi.PathKV, key, nil, opts...)
	var e *Error
	if errors.As(err, &e) && e.Code == httpapi.CodeAbsent {
		return Record{Stamp: e.stamp, Context: e.context}, nil
	}
	if e != nil && e.Status == http.StatusMultipleChoices {
		var s httpapi.Siblings
		if err := json.Unmarshal(e.body, &s); err != nil {
			return Record{}, c.failed("get", key, true, fmt.Errorf("response: %w", err))
		}
		return Record{Found: true, Stamp: e.stamp, Siblings: values(s.Siblings), Context: e.context}, nil
	}
	if err != nil {
		return Record{}, asRead(err)
	}
	r := Record{Found: true, Value: a.body, Stamp: a.stamp, Context: a.context}
	if a.context != "" {
		r.Siblings = [][]byte{a.body}
	}
	return r, nil
}

func values(siblings []httpapi.Sibling) [][]byte {
	if len(siblings) == 0 {
		return nil
	}
	all := make([][]byte, len(siblings))
	for i := range siblings {
		all[i] = siblings[i].Bytes()
	}
	return all
}

// Put writes a key and gives the version written.
func (c *Client) Put(ctx context.Context, key string, value []byte, opts ...Option) (stamp string, err error) {
	a, err := c.do(ctx, "put", http.MethodPut, httpapi.PathKV, key, value, opts...)
	return a.stamp, err
}

// Delete makes a key absent and gives the version of the tombstone.
func (c *Client) Delete(ctx context.Context, key string, opts ...Option) (stamp string, err error) {
	a, err := c.do(ctx, "delete", http.MethodDelete, httpapi.PathKV, key, nil, opts...)
	return a.stamp, err
}

// CAS writes a key if it has the value expect, or is absent when expect is nil,
// and gives the version written. If the key was otherwise the error is one that
// [Mismatch] knows. The cluster must run CASPaxos.
func (c *Client) CAS(ctx context.Context, key string, expect, value []byte) (stamp string, err error) {
	old := Option{param: httpapi.ParamExpect, value: httpapi.ExpectAbsent}
	if expect != nil {
		old.value = strconv.Itoa(len(expect))
	}
	a, err := c.do(ctx, "cas", http.MethodPost, httpapi.PathCAS, key, slices.Concat(expect, value), old)
	if err != nil {
		return "", err
	}
	return a.stamp, nil
}

// Local reads what this one node holds for the keys, asking no other. The
// result is parallel to keys.
func (c *Client) Local(ctx context.Context, keys ...string) ([]Record, error) {
	q := httpapi.LocalQuestion{Keys: make([]string, len(keys))}
	for i, k := range keys {
		q.Keys[i] = httpapi.EscapeKey(k)
	}
	body, err := json.Marshal(q)
	if err != nil {
		return nil, c.failed("local", "", true, err)
	}
	a, err := c.do(ctx, "local", http.MethodPost, httpapi.PathLocal, "", body)
	if err != nil {
		return nil, asRead(err)
	}
	var out httpapi.LocalAnswer
	if err := json.Unmarshal(a.body, &out); err != nil {
		return nil, c.failed("local", "", true, fmt.Errorf("response: %w", err))
	}
	if len(out.Records) != len(keys) {
		return nil, c.failed("local", "", true, fmt.Errorf("requested %d keys, received %d", len(keys), len(out.Records)))
	}
	recs := make([]Record, len(keys))
	for i, r := range out.Records {
		recs[i] = Record{Found: r.Found && !r.Deleted, Value: r.Value, Stamp: r.Stamp, Elsewhere: r.Elsewhere, Siblings: values(r.Siblings)}
	}
	return recs, nil
}

// Health asks the node about itself. A node that answers that it is not ready
// is no error: see Health.Ready.
func (c *Client) Health(ctx context.Context) (httpapi.Health, error) {
	var h httpapi.Health
	a, err := c.do(ctx, "health", http.MethodGet, httpapi.PathHealth, "", nil)
	var e *Error
	if errors.As(err, &e) && e.Status == http.StatusServiceUnavailable {
		a.body, err = e.body, nil
	}
	if err != nil {
		return h, asRead(err)
	}
	if err := json.Unmarshal(a.body, &h); err != nil {
		return h, c.failed("health", "", true, fmt.Errorf("response: %w", err))
	}
	return h, nil
}

// answer is a response with a status of 2xx.
type answer struct {
	stamp, context string
	body           []byte
}

// do sends one request and reads the whole answer. Other statuses than 2xx are
// errors.
func (c *Client) do(ctx context.Context, op, method, prefix, key string, body []byte, opts ...Option) (answer, error) {
	r := make([]byte, 0, 256+len(key)+len(body))
	r = append(append(append(append(r, method...), ' '), prefix...), httpapi.EscapeKey(key)...)
	mark, seen := byte('?'), ""
	for _, o := range opts {
		if o.param != "" {
			r = append(append(append(append(r, mark), o.param...), '='), o.value...)
			mark = '&'
		}
		if o.context != "" {
			seen = o.context
		}
	}
	r = fmt.Appendf(r, " HTTP/1.1\r\nHost: %s\r\nContent-Length: %d\r\n", c.addr, len(body))
	if seen != "" {
		if strings.ContainsAny(seen, "\r\n") {
			return answer{}, c.failed(op, key, true, errors.New("the context did not come from the store"))
		}
		r = fmt.Appendf(r, "%s: %s\r\n", httpapi.HeaderContext, seen)
	}
	resp, data, sent, err := c.pool.do(ctx, append(append(r, "\r\n"...), body...))
	if resp == nil {
		return answer{}, c.failed(op, key, !sent, err)
	}
	stamp, seen := resp.Header.Get(httpapi.HeaderStamp), resp.Header.Get(httpapi.HeaderContext)
	if resp.StatusCode/100 == 2 {
		if err != nil {
			return answer{}, c.failed(op, key, false, fmt.Errorf("answer broke off: %w", err))
		}
		for _, o := range opts {
			if o.next != nil {
				*o.next = seen
			}
		}
		return answer{stamp, seen, data}, nil
	}
	e := &Error{Op: op, Key: key, Addr: c.addr, Status: resp.StatusCode, stamp: stamp, context: seen, body: data}
	var told httpapi.Error
	if json.Unmarshal(data, &told) == nil && told.Code != "" {
		e.Code, e.Definite, e.err = told.Code, told.Definite, errors.New(told.Text)
		e.seen = told.Seen
	} else {
		e.err = fmt.Errorf("unexpected answer: %s", resp.Status)
	}
	return answer{}, e
}
