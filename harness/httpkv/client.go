package httpkv

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/internal/request"
	"github.com/assay-chaos/assay/harness/internal/versioned"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// Open returns a client of the node at addr, host:port. It performs reads, writes,
// deletions and compare-and-sets, and is a workloads.KV too, so that every workload can
// be run over the store. It does not connect yet: an error says what is wrong with the
// API.
//
// A write is sent at most once. Its errors are definite if it was never sent or the status says that nothing was
// changed, see [Meaning]. The errors of reads are always definite.
func (a API) Open(addr string) (harness.Client, error) {
	c, err := a.dial(addr)
	if err != nil {
		return nil, err
	}

	if a.Siblings != "" {
		return versioned.Siblings{Session: c.Session, Closer: c, Served: func(*history.Op) {}}, nil
	}
	if a.hasStructures() {
		return request.WithRegisters(c), nil
	}
	return kv.New(c), nil
}

func (a *API) hasStructures() bool {
	return a.Requests.Set != driver.Set{} || a.Requests.Counter != driver.Counter{}
}

// Describe validates the API, and adds what it implies to the description of a driver.
func (a API) Describe(info *driver.Info) error {
	c, err := a.carrier("")
	if err != nil {
		return err
	}

	c.table.Describe(info)
	return c.table.Check()
}

// Ready returns nil if the node at addr answers a read.
func (a API) Ready(ctx context.Context, addr string) error {
	c, err := a.dial(addr)
	if err != nil {
		return err
	}
	defer c.Close()
	return c.Ready(ctx)
}

// Inspect reads what the node at addr itself holds for the keys. The result is parallel
// to keys. The error is [errors.ErrUnsupported] if the API has no Local.
func (a API) Inspect(ctx context.Context, addr string, keys []string) ([]harness.Replica, error) {
	if a.Local == (Request{}) && !a.hasStructures() {
		return nil, fmt.Errorf("httpkv: API.Local is not set: %w", errors.ErrUnsupported)
	}

	c, err := a.dial(addr)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	return c.Inspect(ctx, keys)
}

// Leader sends a GET for path to the node at addr, and parses the response as a node number, for [harness.Led].
func (a API) Leader(ctx context.Context, addr, path string) (int, error) {
	plain := API{Read: Request{Method: http.MethodGet, Path: path}, Header: a.Header}
	carrier := newCarrier(plain, addr)
	defer carrier.Close()

	text, err := request.NewClient(&carrier.table, carrier).Get(ctx, "")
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
	c := newCarrier(a, addr) // Its table lacks the patterns, which describe only the replies to operations.
	defer c.Close()

	reply, err := c.send(ctx, message{Request: r, op: request.Write})
	if entry := replylog.From(ctx); entry != nil {
		entry.Option = ""
	}
	if err == nil && (reply.Declared || reply.code/100 != 2) {
		err = reply.Err()
	}
	if err != nil {
		return "", err
	}
	return reply.Text(field)
}

func (a API) dial(addr string) (*request.Client, error) {
	c, err := a.carrier(addr)
	if err == nil && a.Exact && !a.hasStructures() {
		err = errors.Join(a.Read.check("Read", "{key}"), a.Write.check("Write", "{key}", "{value}"))
	}
	if err != nil {
		return nil, err
	}
	return request.NewClient(&c.table, c), nil
}
