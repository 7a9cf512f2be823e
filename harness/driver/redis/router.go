package redis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	redigo "github.com/gomodule/redigo/redis"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
)

// maxRedirects ends an operation that nodes with different slot maps redirect to each other.
const maxRedirects = 5

// router sends one client's commands to the nodes of a Redis Cluster. Like the common client libraries,
// it keeps its slot map until a command fails or is redirected. It therefore stays with an isolated
// primary for as long as that node accepts changes.
type router struct {
	driver    Driver
	cluster   driver.Cluster
	own       int // the client's node
	informant int // the first node to ask for the next slot map
	slots     slotMap
	conns     map[route]*conn
	trusting  bool // see keepalive.Trust
}

// A route identifies a connection. On a read-only one, a replica serves the slots of its primary.
type route struct {
	node     int
	readOnly bool
}

func (r *router) close() {
	for node := range r.cluster { // in a fixed order, which keeps a simulated run deterministic
		r.conns[route{node: node}].close()
		r.conns[route{node: node, readOnly: true}].close()
	}
}

// use calls f with a connection to the key's primary, or to the client's own node. It calls f again
// only to follow a redirection, which means that no command has run.
func (r *router) use(ctx context.Context, key string, primary bool, f func(*conn) error) (err error) {
	to := route{node: r.own, readOnly: !primary}
	if primary {
		if to.node, err = r.primaryOf(ctx, key); err != nil {
			return harness.Definite(err)
		}
	}
	asking := false
	for range 1 + maxRedirects {
		if err = r.send(ctx, to, asking, f); err == nil || errors.Is(err, errConflict) {
			return err
		}
		host, redirected := redirection(err)
		if !redirected {
			break
		}
		next, unknown := findEndpoint(r.cluster, to.node, host)
		if unknown != nil {
			err = fmt.Errorf("%w: %w", err, unknown)
			break
		}
		if asking = hasPrefix(err, "ASK"); !asking && !to.readOnly {
			r.slots, r.informant = nil, next
		}
		to = route{node: next}
	}
	r.slots = nil
	r.nextInformant()
	if hasPrefix(err, "CROSSSLOT") {
		return fmt.Errorf("%w: give the keys of a transaction one hash tag, such as %s", err, homeTag)
	}
	return err
}

// send calls f once, connecting first if necessary.
func (r *router) send(ctx context.Context, to route, asking bool, f func(*conn) error) (err error) {
	if !r.trusting && r.conns[to].closeIfStale() {
		delete(r.conns, to)
	}

	cn := r.conns[to]
	if cn == nil {
		dial := r.driver.dial
		if to.readOnly {
			dial = r.driver.dialReadOnly
		}
		if cn, err = dial(ctx, r.cluster, to.node); err != nil {
			return harness.Definite(err)
		}
		r.conns[to] = cn
	}
	cn.asking = asking
	err = f(cn)
	// A redirected read leaves no state on the connection, whereas a change may leave a WATCH.
	usable := err == nil || errors.Is(err, errConflict) || to.readOnly && hasPrefix(err, "MOVED")
	if !usable || ctx.Err() != nil {
		cn.close()
		delete(r.conns, to)
	}
	return err
}

// primaryOf returns the node that serves a key. If the slot map has none, it asks the nodes in turn.
func (r *router) primaryOf(ctx context.Context, key string) (int, error) {
	if node := r.slots.primaryOf(key); node >= 0 {
		return node, nil
	}
	var firstErr error
	for left := len(r.cluster.Serving()); left > 0; left-- {
		attempt, cancel := share(ctx, r.cluster[r.own].Network, left)
		slots, err := r.driver.slots(attempt, r.cluster, r.informant)
		cancel()
		if node := slots.primaryOf(key); node >= 0 {
			r.slots = slots
			return node, nil
		}
		firstErr = cmp.Or(firstErr, err, fmt.Errorf("n%d knows of none", r.informant))
		r.nextInformant()
	}
	return -1, fmt.Errorf("found no primary for slot %d: %w", slotOf(key), firstErr)
}

func (r *router) nextInformant() {
	nodes := r.cluster.Serving()
	r.informant = nodes[(slices.Index(nodes, r.informant)+1)%len(nodes)]
}

// redirection returns the host in a definite error of the form "MOVED slot host:port" or "ASK slot host:port".
func redirection(err error) (host string, ok bool) {
	if !harness.IsDefinite(err) || !hasPrefix(err, "MOVED", "ASK") {
		return "", false
	}
	reply, _ := errors.AsType[redigo.Error](err)
	words := strings.Fields(string(reply))
	if len(words) != 3 {
		return "", false
	}

	host, _, ok = strings.CutLast(words[2], ":") // an IPv6 address has no brackets here
	if !ok {
		return "", false
	}

	return host, true
}
