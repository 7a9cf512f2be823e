package httpkv

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/httponce"
	"github.com/assay-chaos/assay/harness/internal/request"
)

// carrier is the [request.Carrier] for HTTP.
type carrier struct {
	api       API
	table     request.Table
	requests  [request.Ops]Request // the parsed templates of the table
	addr      string
	transport http.RoundTripper // nil until the first request
}

// newCarrier returns a carrier for the requests on registers, as they stand in the API.
func newCarrier(a API, addr string) *carrier {
	c := &carrier{api: a, addr: addr}
	c.table = request.Table{
		Swapped: a.Swapped, Seen: a.Seen, Error: a.Error, OmitsEmpty: a.OmitsEmpty, Base64: a.Base64,
		ContextHeader: a.ContextHeader, ContextField: a.ContextField, InitialContext: a.InitialContext,
		Siblings: a.Siblings, AlwaysSiblings: a.Siblings != "" && len(a.SiblingStatus) == 0,
	}

	c.define(request.Read, a.Read, a.Value)
	c.define(request.Write, a.Write, a.Succeeded)
	c.define(request.Delete, a.Delete, a.Succeeded)
	c.define(request.CAS, a.CAS, "")
	c.define(request.Local, a.Local, cmp.Or(a.LocalValue, a.Value))
	if a.Create != a.CAS || a.Headers["create"] != nil {
		c.define(request.Create, a.Create, "")
	}
	return c
}

// carrier returns a carrier for all requests, with their defaults.
func (a API) carrier(addr string) (*carrier, error) {
	a, err := a.complete()
	if err != nil {
		return nil, err
	}

	c := newCarrier(a, addr)
	c.table.Declare(a.Requests)
	for op := request.SetAdd; op < request.Ops; op++ {
		row := c.table.Rows[op]
		if row.Template == "" {
			continue
		}

		parsed, err := ParseRequest(row.Template)
		if err != nil {
			return nil, request.Mistake(op.String(), "%w", err)
		}
		if op.Changes() && strings.HasPrefix(strings.TrimSpace(row.Template), "/") {
			return nil, request.Mistake(op.String(), "%q has no method", row.Template)
		}
		c.define(op, parsed, row.Result)
	}
	return c, nil
}

func (c *carrier) define(op request.Op, r Request, result string) {
	c.requests[op] = r
	row := request.Row{Template: strings.TrimSpace(r.Method + " " + r.Path + " " + r.Body), Result: result}
	for _, header := range []http.Header{c.api.Headers[op.String()], c.api.Header} {
		if len(header) > 0 && row.Template != "" {
			row.Headers += fmt.Sprint(header)
		}
	}
	c.table.Rows[op] = row
}

// Carry implements [request.Carrier].
func (c *carrier) Carry(ctx context.Context, op request.Op, o request.Operands) (*request.Reply, error) {
	r, err := c.follow(ctx, c.fill(op, o))
	if err != nil {
		return nil, err
	}
	return &r.Reply, nil
}

// Close implements [request.Carrier].
func (c *carrier) Close() error {
	if c.transport != nil {
		(&http.Client{Transport: c.transport}).CloseIdleConnections()
	}
	return nil
}

func (c *carrier) roundTripper() http.RoundTripper {
	if c.transport == nil && c.api.Transport != nil {
		c.transport = c.api.Transport(c.addr)
	} else if c.transport == nil {
		c.transport = httponce.NewTransport()
	}
	return c.transport
}

// do sends a request and reads the whole response. An error is definite if nothing was sent.
func (c *carrier) do(r *http.Request, m *message) (*response, error) {
	described := r.Method + " " + r.URL.String()
	resp, sent, err := httponce.Do(c.roundTripper(), r)
	if err != nil {
		if err = fmt.Errorf("%s: %w", described, err); !sent {
			err = harness.Definite(err)
		}
		return nil, err
	}
	defer resp.Body.Close()

	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, fmt.Errorf("%s: the answer broke off: %w", described, err)
	}
	body, err = decodeBody(body, resp.Header.Get("Content-Encoding"))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", described, err)
	}

	reply := c.classify(resp, m.op)
	reply.Request = described
	reply.Body = body
	if err := c.table.Interpret(r.Context(), m.op, m.operands.Key, &reply.Reply); err != nil || c.api.Screen == nil {
		return reply, err
	}

	if reply.Meaning == request.Absent || reply.Meaning == request.Mismatch {
		return reply, harness.Definite(c.api.Screen(resp, body, nil))
	}
	return reply, c.api.Screen(resp, body, reply.Err())
}

// A response is a reply with its status code.
type response struct {
	request.Reply
	code  int
	local bool
}

// classify returns what the status of a response says.
func (c *carrier) classify(resp *http.Response, op request.Op) *response {
	code := resp.StatusCode
	meaning, declared := c.api.meaning(code)

	r := &response{code: code, local: op.IsLocal()}
	r.Reply = request.Reply{
		Meaning: request.Meaning(meaning), Declared: declared, Status: resp.Status, Header: resp.Header.Get, Cause: r.cause,
		Bare:      code == http.StatusNoContent,
		Several:   slices.Contains(c.api.SiblingStatus, code) || (code == http.StatusMultipleChoices && !declared),
		Conflict:  !declared && c.api.isConflict(code),
		Elsewhere: op.IsLocal() && slices.Contains(c.api.NotAReplica, code),
	}
	if !declared && !r.Elsewhere {
		r.Invalid = meaning == Unchanged && code/100 == 4 && code != http.StatusMisdirectedRequest
		r.Unsupported = code == http.StatusMethodNotAllowed || code == http.StatusNotImplemented
	}
	return r
}

// StatusError is the error for a response whose status does not mean [Done].
type StatusError struct {
	Code int
	text string
}

func (e *StatusError) Error() string { return e.text }

// cause implements [request.Reply.Cause].
func (r *response) cause() error {
	err := &StatusError{r.code, fmt.Sprintf("%s: %s: %s", r.Request, r.Status, strings.TrimSpace(string(r.Body)))}
	sameForAllKeys := r.code == http.StatusUnauthorized || r.code == http.StatusTooManyRequests

	switch {
	case r.Meaning == request.Unknown && !r.Declared && r.code/100 == 2:
		return fmt.Errorf("%w (if %d confirms an operation, list it in status.done)", err, r.code)
	case r.local && r.code < http.StatusInternalServerError && !sameForAllKeys:
		return fmt.Errorf("%w (if the key belongs to other nodes, declare %d as not-a-replica)", err, r.code)
	}
	return err
}
