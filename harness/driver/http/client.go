package http

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/httpkv"
	"github.com/assay-chaos/assay/harness/internal/httponce"
	"github.com/assay-chaos/assay/harness/internal/keepalive"
	"github.com/assay-chaos/assay/harness/internal/request"
	"github.com/assay-chaos/assay/harness/internal/versioned"
	"github.com/assay-chaos/assay/internal/domain/leaderrule"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// at returns the API for requests to a node.
func (d Driver) at(c driver.Cluster, node int) (httpkv.API, error) {
	a, err := d.api()
	if err != nil {
		return a, kvdriver.Permanent(d.named(err))
	}
	declared, _ := kvdriver.NotLeader(d.NotLeader) // Describe has checked it.
	a.Screen = leaderAnswers{c, node, declared}.screen
	if a.Transport == nil {
		a.Transport = func(string) http.RoundTripper { return c[node].Network.HTTP(httponce.NewTransport()) }
	}
	a.Sending = func(ctx context.Context, r httpkv.Request) {
		harness.Sent(ctx, node, strings.TrimSpace(r.Method+" "+r.Path+" "+r.Body))
		if entry := replylog.From(ctx); entry != nil {
			entry.Driver = d.name()
		}
	}
	return a, nil
}

// Open implements [driver.Driver].
func (d Driver) Open(ctx context.Context, c driver.Cluster, node int) (harness.Client, error) {
	a, err := d.at(c, node)
	if err != nil {
		return nil, err
	}
	if keepalive.Disabled(ctx) && d.Protocol == nil {
		a.Transport = func(string) http.RoundTripper {
			standard := httponce.NewTransport()
			standard.DisableKeepAlives = true
			return c[node].Network.HTTP(standard)
		}
	}

	opened, err := a.Open(c[node].Addr)
	if err != nil {
		return nil, kvdriver.Permanent(err)
	}
	if siblings, ok := opened.(versioned.Siblings); ok {
		siblings.Served = func(op *history.Op) { op.ServedBy(node) }
		return siblings, nil
	}
	plain := client{opened.(request.Registers), node}
	if lister, ok := opened.(harness.Lister); ok {
		return listingClient{plain, lister}, nil
	}
	return plain, nil
}

// client is also a workloads.KV.
type client struct {
	request.Registers
	node int
}

// listingClient is a client of a store with sets.
type listingClient struct {
	client
	lister harness.Lister
}

// InvokeAll implements [harness.Lister].
func (c listingClient) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	op.ServedBy(c.node)
	return c.lister.InvokeAll(ctx, key, op)
}

// Invoke implements [harness.Client]. The run follows a redirect with another client.
func (c client) Invoke(ctx context.Context, key string, op *history.Op) error {
	op.ServedBy(c.node)
	return markUnsupported(op, c.Registers.Invoke(ctx, key, op))
}

// markUnsupported adds [errors.ErrUnsupported] to the error of a delete whose status says that there is no such request.
func markUnsupported(op *history.Op, err error) error {
	status, ok := errors.AsType[*httpkv.StatusError](err)
	if ok && op.F == history.Delete && (status.Code == http.StatusMethodNotAllowed || status.Code == http.StatusNotImplemented) {
		return kvdriver.Permanent(err)
	}
	return err
}

// Ready implements [driver.Driver]. A node that serves no clients only has to accept a connection.
func (d Driver) Ready(ctx context.Context, c driver.Cluster, node int) error {
	a, err := d.at(c, node)
	switch {
	case err != nil:
		return err
	case !c[node].Serves:
		return kvdriver.Listens(ctx, c[node])
	case d.ReadyRequest == "":
		raw := cmp.Or(replylog.From(ctx), new(replylog.Entry))
		err = a.Ready(replylog.With(ctx, raw), c[node].Addr)
		if _, follows := harness.IsNotLeader(err); follows {
			return nil
		}
		if raw.Malformed && json.Valid([]byte(raw.Reply)) {
			return nil // the node serves, and the client check reports the missing field
		}
	default:
		_, err = d.Query(ctx, c, node, d.ReadyRequest)
		if leader, follows := harness.IsNotLeader(err); follows && leader != node {
			return nil
		}
	}
	if status, ok := errors.AsType[*httpkv.StatusError](err); ok && (status.Code == http.StatusUnauthorized || status.Code == http.StatusMethodNotAllowed) {
		return kvdriver.Permanent(fmt.Errorf("%w: check the driver's requests and headers", err))
	}
	return err
}

// Setup implements [driver.Driver]. There is nothing to create.
func (d Driver) Setup(ctx context.Context, c driver.Cluster) error {
	return kvdriver.CheckUsable(ctx, d, c)
}

// Inspect implements [driver.Driver].
func (d Driver) Inspect(ctx context.Context, c driver.Cluster, node int, keys []string) ([]harness.Replica, error) {
	a, err := d.at(c, node)
	if err != nil {
		return nil, err
	}
	a.Screen = nil
	return a.Inspect(ctx, c[node].Addr, keys)
}

// Query implements [driver.Querier]. It returns the body, or an error unless the status means done.
func (d Driver) Query(ctx context.Context, c driver.Cluster, node int, text string) (string, error) {
	a, err := d.at(c, node)
	if err != nil {
		return "", err
	}
	r, err := httpkv.ParseRequest(text)
	if err != nil {
		return "", kvdriver.Permanent(d.named(err))
	}
	a.Screen = leaderAnswers{cluster: c, node: node}.screen // A status page may have the words of not-leader.
	return a.Do(ctx, c[node].Addr, r, "")
}

// Version implements [driver.Versioned].
func (d Driver) Version(ctx context.Context, c driver.Cluster, node int) (string, error) {
	if d.VersionRequest == "" || !c[node].Serves {
		return "", errors.ErrUnsupported
	}
	return d.Query(ctx, c, node, d.VersionRequest)
}

// Leader implements [driver.Leader].
func (d Driver) Leader(ctx context.Context, c driver.Cluster, node int) (int, error) {
	l := d.FindLeader
	if l.Request == "" {
		return -1, kvdriver.Permanent(d.named(errors.New("leader.request is not set")))
	}
	rule, err := d.leaderRule()
	if err != nil {
		return -1, kvdriver.Permanent(d.named(err))
	}
	answer, err := d.Query(ctx, c, node, l.Request)
	if err != nil {
		return -1, err
	}
	return rule.Read(answer, c, node)
}

func (d Driver) leaderRule() (*leaderrule.Rule, error) {
	l := d.FindLeader
	return leaderrule.New(leaderrule.Options{
		Field: l.Field, ID: l.ID, Expect: l.Expect, IDs: l.IDs, OmitsEmpty: d.OmitsEmpty,
	})
}
