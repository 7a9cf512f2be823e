// Package clientcheck tests a client on a healthy cluster, so that its mistakes are not attributed to the store.
//
// The check performs one operation at a time, on keys that the workload does not use. It rejects only replies of the
// wrong form, and only if they recur on a second key. Errors, stale values and wrong values may be the store's, so
// they are left to the run and its checkers. The exceptions are a node that refuses all changes while another serves
// (nodes.go), and a request of a driver's options that never has an effect (requests.go).
package clientcheck

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

const (
	// patience is the time after which no further attempt begins.
	patience = 5 * time.Second
	// visibility is how long an attempt waits for a change to show.
	visibility = time.Second
	// confirmAfter separates a wrong reply from the attempt that confirms it, because a cluster may still be starting.
	confirmAfter = 500 * time.Millisecond
	poll         = 100 * time.Millisecond
	// leastWarmUp is the shortest warm-up that runs wait for. A shorter one ends before their first fault.
	leastWarmUp = time.Second
)

// Check is the check of one client.
type Check struct {
	Plan
	// System is the store, without a workload's layer.
	System harness.System
	// Keys are those of the workload.
	Keys      []string
	OpTimeout time.Duration
	// MustServe means that every node has to accept changes, or to refer to the leader. ServeWithin is the time for that.
	MustServe   bool
	ServeWithin time.Duration
	// Disposable means that the cluster is discarded afterwards, so the check may kill a node.
	Disposable bool
	// Compares means that the run compares the replicas.
	Compares bool

	// Doubt is set by Run if no attempt could write a value and read it back.
	Doubt error
	// ConnectionLimit is set by Run if a node serves only that many open connections, and is otherwise 0.
	ConnectionLimit int
	// WarmUp is set by Run if the cluster refused requests for that long after it had reported that it was ready.
	WarmUp time.Duration

	passed *attempt // the one that ended Run
}

// Run performs the check as a task of a world. It returns an [ErrClient], the error of ctx, or nil.
func (c *Check) Run(ctx context.Context, w harness.World, nodes []int) error {
	suspected := false
	start := w.Now()
	end := start + int64(patience)
	for i := 0; w.Now() < end; i++ {
		key, ok := c.unusedKey(i)
		if !ok {
			return nil
		}
		// Attempts rotate over the nodes, of which only one may accept changes.
		a := attempt{Check: c, world: w, nodes: nodes, node: nodes[i%len(nodes)], key: key}
		waited := time.Duration(w.Now() - start)
		err := a.run(ctx)
		c.Doubt = a.doubt()
		if err == nil {
			// After a wrong reply, the time was spent on its confirmation.
			if waited >= leastWarmUp && !suspected {
				c.WarmUp = waited.Round(poll)
			}
			if err := a.checkOthers(ctx); err != nil {
				return err
			}
			c.ConnectionLimit = a.connectionLimit(ctx)
		}

		pause := poll
		switch {
		case err == nil:
			c.passed = &a
			return ctx.Err()
		case errors.Is(err, ErrClient) && (suspected || errors.As(err, new(final))):
			return err
		case errors.Is(err, ErrClient):
			suspected, pause = true, confirmAfter
			end = w.Now() + int64(patience)
		}
		if err := w.Sleep(ctx, pause); err != nil {
			return err
		}
	}
	return nil
}

// Finish completes a check that has passed, with the steps after which the cluster may not serve any more. A crash in
// them is not the check's to report, because runs repeat the same requests.
func (c *Check) Finish(ctx context.Context) error {
	a := c.passed
	if a == nil {
		return nil
	}

	if err := a.checkRemoval(ctx); err != nil || !c.Disposable || !c.inspects() {
		return err
	}
	if c.Removal != 0 && a.last.described() { // The last step needs a value.
		a.invokeAt(ctx, a.node, history.Op{F: c.Change, Arg: a.value()})
	}
	return a.inspectKilled(ctx)
}

// unusedKey returns the key of an attempt. It has the form of the workload's keys, which a client may parse. There is
// none unless those are numbered, because the client may then ignore the key.
func (c *Check) unusedKey(attempt int) (key string, ok bool) {
	const firstNumber = 9_000_000
	if len(c.Keys) < 2 {
		return "", false
	}
	prefix := strings.TrimRight(c.Keys[0], "0123456789")
	key = prefix + strconv.Itoa(firstNumber+attempt)
	return key, prefix != c.Keys[0] && !slices.Contains(c.Keys, key)
}
