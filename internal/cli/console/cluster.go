package console

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/replylog"
	"github.com/assay-chaos/assay/internal/run/relay"
	"github.com/assay-chaos/assay/workloads"
)

// A cluster is the nodes as the console and other clients reach them.
type cluster struct {
	world     harness.World
	system    harness.System
	roles     []harness.Role
	firstPort int
	timeout   time.Duration

	// listCrashes is the runner's view, so that an exit which a run would excuse is excused here too.
	listCrashes func(context.Context) ([]harness.Crash, error)

	// relays give each node that has ever run an address that survives its restarts.
	relays map[int]*relay.Relay
	others otherClients
	// sessions keep a store's session tokens, as the history has one session for each node.
	sessions map[int]*harness.Session
	// departed has the nodes that a membership change has removed.
	departed []int
	// writesByGET means that the store's client has sent a change as a GET request.
	writesByGET bool
}

func (c *cluster) known() []int { return slices.Sorted(maps.Keys(c.relays)) }

func (c *cluster) address(node int) string { return c.relays[node].Address() }

// holdsData reports whether a node has a role that serves clients.
func (c *cluster) holdsData(node int) bool { return !harness.RoleOf(c.roles, node).NoClients }

func (c *cluster) isUp(ctx context.Context, node int) bool {
	status, err := c.world.Status(ctx, node)
	return err == nil && status.Up
}

// running returns the known nodes that are up.
func (c *cluster) running(ctx context.Context) []int {
	return slices.DeleteFunc(c.known(), func(node int) bool { return !c.isUp(ctx, node) })
}

// noteDeparture follows a verified fault. A leave has stopped the one node that it removed.
func (c *cluster) noteDeparture(ctx context.Context, f *fault) {
	if !f.spec.Leaves() {
		return
	}

	stopped := xslices.Filter(f.runningBefore, func(node int) bool { return !c.isUp(ctx, node) })
	for _, crash := range c.crashes(ctx) {
		if len(stopped) > 1 && crash.At >= f.start && !crash.Reconfigured {
			stopped = xslices.Without(stopped, crash.Node)
		}
	}

	// If several nodes could be the one, all remain members, because no check may skip one that has crashed.
	if len(stopped) == 1 {
		c.departed = append(c.departed, stopped[0])
	}
}

func (c *cluster) hasLeft(node int) bool { return slices.Contains(c.departed, node) }

// absence says why a node does not run.
func (c *cluster) absence(node int) string {
	if c.hasLeft(node) {
		return "the node has left the cluster"
	}
	return "the node is down"
}

// discover gives an address to each running node that has none.
func (c *cluster) discover(ctx context.Context) error {
	if c.relays == nil {
		c.relays = map[int]*relay.Relay{}
		c.sessions = map[int]*harness.Session{}
	}

	for node := range c.world.Nodes() + c.world.Spares() {
		if c.relays[node] != nil || !c.isUp(ctx, node) {
			continue
		}

		options := relay.Options{Observe: c.others.observe}
		if c.firstPort != 0 {
			options.Port = c.firstPort + 2*node + 1
		}
		r, err := relay.StartWith(c.world, node, func() string { return harness.Addr(c.world, node) }, options)
		if err != nil {
			return fmt.Errorf("open an address for node %d: %w (choose other ports with --port, or use --port 0)", node, err)
		}
		c.relays[node] = r
		c.sessions[node] = new(harness.Session)
	}
	return nil
}

func (c *cluster) close() {
	for _, r := range c.relays {
		r.Stop()
	}
}

// errNoTexts means that an operation was not attempted.
var errNoTexts = errors.New("the clients of this setting cannot read and write a key's text")

// withClient calls f with a new client of a node. An error before that call is definite.
func (c *cluster) withClient(ctx context.Context, node int, f func(context.Context, harness.Client) error) error {
	if !c.isUp(ctx, node) {
		return harness.Definite(errors.New(c.absence(node)))
	}

	ctx, cancel := c.world.Timeout(ctx, c.timeout)
	defer cancel()
	client, err := c.system.Open(ctx, c.world, node)
	if err != nil {
		return harness.Definite(err)
	}
	defer client.Close()

	if _, ok := client.(workloads.KV); !ok {
		return harness.Definite(errNoTexts)
	}
	return f(harness.WithSession(ctx, c.sessions[node]), client)
}

// change is [cluster.withClient] for an operation that changes a key.
func (c *cluster) change(ctx context.Context, node int, f func(context.Context, harness.Client) error) error {
	var sent replylog.Entry
	err := c.withClient(replylog.With(ctx, &sent), node, f)
	c.writesByGET = c.writesByGET || strings.HasPrefix(sent.Request, "GET /")
	return err
}

func (c *cluster) put(ctx context.Context, node int, key, value string) error {
	return c.change(ctx, node, func(ctx context.Context, client harness.Client) error {
		return client.(workloads.KV).Put(ctx, key, value)
	})
}

// get returns "" for an absent key.
func (c *cluster) get(ctx context.Context, node int, key string) (value string, err error) {
	err = c.withClient(ctx, node, func(ctx context.Context, client harness.Client) (err error) {
		value, err = client.(workloads.KV).Get(ctx, key)
		return err
	})
	return value, err
}

func (c *cluster) delete(ctx context.Context, node int, key string) error {
	return c.change(ctx, node, func(ctx context.Context, client harness.Client) error {
		return client.Invoke(ctx, key, &history.Op{F: history.Delete, Node: int16(node)})
	})
}

// replica returns the text of what a running node itself holds of a key, or "" if it has no value.
func (c *cluster) replica(ctx context.Context, node int, key string) (text string, isReplica bool, err error) {
	if !c.holdsData(node) {
		return "", false, nil
	}

	ctx, cancel := c.world.Timeout(ctx, c.timeout)
	defer cancel()
	var raw replylog.Entry
	row, err := c.system.Inspect(replylog.With(ctx, &raw), c.world, node, []string{key})
	if err != nil {
		return "", false, err
	}
	if len(row) != 1 {
		return "", false, fmt.Errorf("the node returned %d replicas for one key", len(row))
	}

	switch r := row[0]; {
	case r.Elsewhere || !r.Present:
		return "", !r.Elsewhere, nil
	case r.Garbled() && raw.Stored != "":
		return raw.Stored, true, nil
	case r.Garbled():
		return "", false, errors.New("this setting's replicas can show only whole numbers")
	case r.Values != nil:
		return fmt.Sprint(r.Values), true, nil
	default:
		return r.Value.String(), true, nil
	}
}

func (c *cluster) describeReplica(ctx context.Context, node int, key string) string {
	if !c.isUp(ctx, node) {
		return c.absence(node)
	}

	text, isReplica, err := c.replica(ctx, node, key)
	switch {
	case err != nil:
		return "unreadable: " + err.Error()
	case !isReplica:
		return "not a replica of this key"
	}
	return quote(text)
}

// errorText replaces a node's own address in an error with the one that the user knows.
func (c *cluster) errorText(node int, err error) string {
	own := harness.Addr(c.world, node)
	if own == "" {
		return err.Error()
	}
	return strings.ReplaceAll(err.Error(), own, c.address(node))
}

const absent = "absent"

func quote(value string) string {
	if value == "" {
		return absent
	}
	return fmt.Sprintf("%.200q", value)
}
