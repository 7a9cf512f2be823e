package httpkv

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/internal/httponce"
	"github.com/assay-chaos/assay/harness/internal/versioned"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/internal/base/jsonfield"
	"github.com/assay-chaos/assay/internal/domain/replylog"
	"github.com/assay-chaos/assay/internal/domain/valueform"
)

// Open returns a client of the node at addr, host:port. It performs reads, writes,
// deletions and compare-and-sets, and is a workloads.KV too, so that every workload can
// be run over the store. It does not connect yet: an error says what is wrong with the
// API.
//
// A write is sent at most once. Its errors are definite if it was never sent or the status says that nothing was
// changed, see [Meaning]. The errors of reads are always definite.
func (a API) Open(addr string) (harness.Client, error) {
	a, err := a.complete()
	if err != nil {
		return nil, err
	}
	c := newClient(a, addr)
	if a.Siblings != "" {
		return versioned.Siblings{Session: c.Session, Closer: c, Served: func(*history.Op) {}}, nil
	}
	return kv.New(c), nil
}

// Ready returns nil if the node at addr answers a read.
func (a API) Ready(ctx context.Context, addr string) error { return kv.Dial(a.dial).Ready(ctx, addr) }

// Inspect reads what the node at addr itself holds for the keys. The result is parallel
// to keys. The error is [errors.ErrUnsupported] if the API has no Local.
func (a API) Inspect(ctx context.Context, addr string, keys []string) ([]harness.Replica, error) {
	if a.Local == (Request{}) {
		return nil, fmt.Errorf("httpkv: API.Local is not set: %w", errors.ErrUnsupported)
	}
	held, err := kv.Dial(a.local).Inspect(ctx, addr, keys)
	if a.Siblings != "" {
		versioned.Normalize(held)
	}
	return held, err
}

// Leader sends a GET for path to the node at addr, and parses the response as a node number, for [harness.Led].
func (a API) Leader(ctx context.Context, addr, path string) (int, error) {
	c := newClient(API{Read: Request{Method: http.MethodGet, Path: path}, Header: a.Header}, addr)
	defer c.Close()
	text, err := c.Get(ctx, "")
	if err != nil {
		return 0, err
	}
	node, err := strconv.Atoi(strings.TrimSpace(text))
	if err != nil {
		return 0, fmt.Errorf("httpkv: GET %s returned %q: want a node number", path, text)
	}
	return node, nil
}

// Do sends a request to the node at addr, at most once and without replacing placeholders. It returns
// a field of the response, named as in [API.Value], or an error unless the status means [Done]. The
// request is no operation, so every undeclared 2xx status counts as that.
func (a API) Do(ctx context.Context, addr string, r Request, field string) (string, error) {
	c := newClient(a, addr)
	defer c.Close()
	response, err := c.send(ctx, message{Request: r, changes: true})
	if err == nil && (response.declared || response.code/100 != 2) {
		err = response.err()
	}
	if err != nil {
		return "", err
	}
	return response.text(field)
}

// client is a kv.Store.
type client struct {
	api       API // complete
	addr      string
	transport http.RoundTripper
	*versioned.Session
}

func newClient(a API, addr string) *client {
	c := &client{api: a, addr: addr, transport: httponce.NewTransport()}
	if a.Transport != nil {
		c.transport = a.Transport(addr)
	}
	c.Session = versioned.NewSession(c)
	return c
}

func (a API) dial(addr string) (kv.Store, error) {
	a, err := a.complete()
	if err != nil {
		return nil, err
	}
	return newClient(a, addr), nil
}

// local makes a client whose reads are local ones.
func (a API) local(addr string) (kv.Store, error) {
	a, err := a.complete()
	if err != nil {
		return nil, err
	}
	a.Read, a.Headers = a.Local, map[string]http.Header{"read": a.Headers["local"]}
	a.Value, a.ContextHeader, a.ContextField = cmp.Or(a.LocalValue, a.Value), "", ""
	return localClient{newClient(a, addr)}, a.Read.check("Local", "{key}")
}

// localClient reports the keys of other nodes as [kv.ErrNotAReplica], and siblings as a list.
type localClient struct{ *client }

func (c localClient) Get(ctx context.Context, key string) (string, error) {
	read, err := c.Fetch(ctx, key)
	if status, ok := errors.AsType[*StatusError](err); ok {
		switch {
		case slices.Contains(c.api.NotAReplica, status.Code):
			return "", kv.ErrNotAReplica
		case status.Code == http.StatusUnauthorized, status.Code == http.StatusTooManyRequests:
			// These have the same meaning for every key.
		case status.Code < http.StatusInternalServerError:
			return "", fmt.Errorf("%w (if the key belongs to other nodes, declare %d as not-a-replica)", err, status.Code)
		}
	}
	if len(read.Values) > 1 {
		return "[" + strings.Join(read.Values, ",") + "]", err
	}
	return strings.Join(read.Values, ""), err
}

// value returns the stored value at a path in a response.
func (c *client) value(a *answer, place string) (string, error) {
	text, err := a.text(place)
	if err != nil || !c.api.Base64 {
		return text, err
	}
	decoded, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return "", a.malformed("the value %q is not base64: %w", text, err)
	}
	return string(decoded), nil
}

func (c *client) Replace(ctx context.Context, key, value, token string) error {
	a, err := c.change(ctx, "write", c.api.Write, operands{key: key, value: value, token: token})
	if err != nil {
		return err
	}
	return c.acknowledged(a)
}

func (c *client) Remove(ctx context.Context, key, token string) error {
	if c.api.Delete == (Request{}) {
		return harness.Definite(errors.New("httpkv: the store has no request that deletes a key"))
	}
	a, err := c.change(ctx, "delete", c.api.Delete, operands{key: key, token: token})
	if err != nil || a.meaning == Absent {
		return err
	}
	return c.acknowledged(a)
}

// acknowledged returns nil if the answer to a write or a deletion confirms it.
func (c *client) acknowledged(a *answer) error {
	if a.meaning != Done || c.api.Succeeded == "" {
		return a.err()
	}
	said, err := a.text(c.api.Succeeded)
	if err == nil && said != "true" {
		return a.statusError()
	}
	return err
}

func (c *client) Swap(ctx context.Context, key, old, value string) (done bool, seen string, err error) {
	name, q := "cas", c.api.CAS
	ownCreate := c.api.Create != c.api.CAS || c.api.Headers["create"] != nil
	if old == "" && ownCreate {
		name, q = "create", c.api.Create
	}
	if q == (Request{}) {
		return false, "", harness.Definite(errors.New("httpkv: the store has no compare-and-set: if it has, " +
			"describe it in the option cas (in Go, API.CAS)"))
	}
	if !c.api.sends(name, q, "{context}") {
		return c.swap(ctx, name, q, operands{key: key, old: old, value: value})
	}
	return c.SwapByVersion(ctx, key, old, func(token string) (bool, error) {
		done, _, err := c.swap(ctx, name, q, operands{key, old, value, token})
		return done, err
	})
}

// swap sends the request of a compare-and-set.
func (c *client) swap(ctx context.Context, name string, q Request, o operands) (done bool, seen string, err error) {
	a, err := c.change(ctx, name, q, o)
	if err != nil {
		return false, "", err
	}
	if a.meaning == Done && c.api.Swapped != "" {
		switch said, err := a.text(c.api.Swapped); {
		case err != nil:
			return false, "", err
		case said == "false", said == "" && c.api.OmitsEmpty:
			a.meaning = Mismatch
		case said != "true":
			return false, "", a.malformed("the answer says %q for %s: want true or false", said, c.api.Swapped)
		}
	}
	switch {
	case c.api.isConflict(a):
		seen, err = c.conflict(a, o.old)
		return false, seen, err
	case a.meaning != Mismatch:
		return a.meaning == Done, "", a.err()
	case c.api.Seen == "":
		return false, kv.Untold, nil
	}
	seen, err = c.value(a, c.api.Seen)
	return false, seen, harness.Definite(err)
}

// conflict returns the value that a rejected compare-and-set found, if the response shows a valid one
// other than old. Otherwise it returns a [kv.ErrConflict].
func (c *client) conflict(a *answer, old string) (seen string, err error) {
	if c.api.Seen != "" {
		if seen, err = c.value(a, c.api.Seen); err == nil && seen != "" && seen != old {
			if _, _, err = kv.Decode(seen); err == nil {
				return seen, nil
			}
		}
	}
	return "", fmt.Errorf("%w (list %d in status.mismatch if it means a different value): %w",
		kv.ErrConflict, a.code, a.statusError())
}

func (c *client) Close() error {
	(&http.Client{Transport: c.transport}).CloseIdleConnections()
	return nil
}

// change sends a request that may change something, at most once.
func (c *client) change(ctx context.Context, name string, q Request, o operands) (*answer, error) {
	m := q.fill(c, c.api.Headers[name], o)
	m.changes = true
	return c.follow(ctx, m)
}

// do sends a request and reads the whole answer. An error is definite if nothing was sent.
func (c *client) do(r *http.Request, key string) (*answer, error) {
	request := r.Method + " " + r.URL.String()
	resp, sent, err := httponce.Do(c.transport, r)
	if err != nil {
		if err = fmt.Errorf("%s: %w", request, err); !sent {
			err = harness.Definite(err)
		}
		return nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, fmt.Errorf("%s: the answer broke off: %w", request, err)
	}
	body, err = decodeBody(body, resp.Header.Get("Content-Encoding"))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", request, err)
	}
	meaning, declared := c.api.meaning(resp.StatusCode)
	if c.api.Error != "" && meaning == Done && hasError(body, withKey(c.api.Error, key)) {
		meaning, declared = Unknown, true
	}
	entry := replylog.From(r.Context())
	if entry != nil {
		entry.Status, entry.Reply = resp.Status, string(body)
	}

	a := &answer{key, request, resp.Status, resp.StatusCode, meaning, declared, resp.Header, body, c.api.OmitsEmpty, entry}
	if c.api.Screen == nil {
		return a, nil
	}
	if meaning == Absent || meaning == Mismatch {
		return a, harness.Definite(c.api.Screen(resp, body, nil))
	}
	return a, c.api.Screen(resp, body, a.err())
}

// hasError reports whether one of some fields has a message; see API.Error.
func hasError(body []byte, places string) bool {
	return slices.ContainsFunc(strings.Split(places, " or "), func(place string) bool {
		message, _ := jsonfield.Text(body, place, true) // A success need not be JSON.
		return !slices.Contains([]string{"", "false", "0", "[]"}, message)
	})
}

type answer struct {
	key             string
	request, status string
	code            int
	meaning         Meaning
	declared        bool // by API.Status
	header          http.Header
	body            []byte
	omitsEmpty      bool
	entry           *replylog.Entry // may be nil
}

// malformed returns the error for a body that does not have the form that the API describes.
func (a *answer) malformed(format string, args ...any) error {
	if a.entry != nil && a.code/100 == 2 { // the body of a rejection may have any form
		a.entry.Malformed = true
	}
	return fmt.Errorf("%s: %w", a.request, fmt.Errorf(format, args...))
}

// StatusError is the error for a response whose status does not mean [Done].
type StatusError struct {
	Code int
	text string
}

func (e *StatusError) Error() string { return e.text }

// err returns nil if the operation was done, and otherwise an error that is definite unless the outcome is unknown.
func (a *answer) err() error {
	switch {
	case a.meaning == Done:
		return nil
	case a.meaning == Unchanged && !a.declared && a.code/100 == 4 && a.code != http.StatusMisdirectedRequest:
		return harness.Definite(replylog.InvalidRequest{Err: a.statusError()})
	case a.meaning != Unknown:
		return harness.Definite(a.statusError())
	case !a.declared && a.code/100 == 2:
		return fmt.Errorf("%w (if %d confirms an operation, list it in status.done)", a.statusError(), a.code)
	}
	return a.statusError()
}

func (a *answer) statusError() error {
	return &StatusError{a.code, fmt.Sprintf("%s: %s: %s", a.request, a.status, strings.TrimSpace(string(a.body)))}
}

// text returns the field of the response at a path; see API.Value.
func (a *answer) text(place string) (string, error) {
	text, err := jsonfield.Text(a.body, withKey(place, a.key), a.omitsEmpty)
	if err != nil {
		return "", a.malformed("the answer %q has %w", a.body, err)
	}
	return text, nil
}

func withKey(place, key string) string { return strings.ReplaceAll(place, "{key}", key) }

// Fetch implements [versioned.Store]. A mistake in the API ends the run with a [replylog.ErrClient] if it would
// fail only some reads, because the checkers would pass the remaining ones.
func (c *client) Fetch(ctx context.Context, key string) (read versioned.Read, _ error) {
	a, err := c.follow(ctx, c.api.Read.fill(c, c.api.Headers["read"], operands{key: key}))
	if err != nil {
		return read, err
	}
	read.Values, err = c.values(a)
	if err != nil {
		return read, err
	}
	if valueform.Empty.Has(key) && slices.Equal(read.Values, []string{""}) {
		read.Values = []string{kv.EmptyValue}
	}
	read.Values = slices.DeleteFunc(read.Values, func(text string) bool { return text == "" })
	switch {
	case c.api.ContextHeader != "":
		read.Token = a.header.Get(c.api.ContextHeader)
	case c.api.ContextField != "":
		read.Token, _ = jsonfield.Text(a.body, withKey(c.api.ContextField, key), true) // the body of a 404 may have any form
	default:
		return read, nil
	}
	if read.Token == "" && len(read.Values) > 0 {
		return read, a.mistake("a read returned a value without a context: check context-header or context-field")
	}
	return read, nil
}

// values returns the stored values in the response to a read.
func (c *client) values(a *answer) ([]string, error) {
	several := slices.Contains(c.api.SiblingStatus, a.code) || (a.code == http.StatusMultipleChoices && !a.declared)
	switch {
	case several && strings.HasPrefix(strings.ToLower(a.header.Get("Content-Type")), "multipart/"):
		return nil, a.mistake("a read returned siblings in a multipart body, which no path can select: use the driver exec")
	case several:
		values, err := c.siblings(a)
		if err != nil || c.api.Siblings == "" || strings.Join(values, "") == "" {
			return nil, a.mistake("a read returned several values: set the driver's option siblings to their path, " +
				"or use the driver exec if they are not JSON")
		}
		return values, nil
	case a.meaning == Absent:
		return nil, nil
	case a.meaning != Done:
		return nil, a.err()
	case a.code == http.StatusNoContent && c.api.Value+c.api.Siblings != "": // No body can have the fields of a value.
		return nil, nil
	case c.api.Siblings != "" && len(c.api.SiblingStatus) == 0:
		return c.siblings(a)
	}
	value, err := c.value(a, c.api.Value)
	return []string{value}, err
}

func (c *client) siblings(a *answer) ([]string, error) {
	array, _, _ := strings.Cut(c.api.Siblings, "*")
	text, err := a.text(strings.TrimRight(array, "$.["))
	if err != nil || text == "" {
		return nil, err
	}
	var elements []json.RawMessage
	if err := json.Unmarshal([]byte(text), &elements); err != nil {
		return nil, a.malformed("the answer %q has no array for %s", a.body, c.api.Siblings)
	}
	values := make([]string, len(elements))
	for i := range values {
		values[i], err = c.value(a, strings.Replace(c.api.Siblings, "*", strconv.Itoa(i), 1))
		if err != nil {
			return nil, err
		}
	}
	return values, nil
}

func (a *answer) mistake(problem string) error {
	return fmt.Errorf("%w: %s: %s: %s: %.400q", replylog.ErrClient, problem, a.request, a.status, a.body)
}
