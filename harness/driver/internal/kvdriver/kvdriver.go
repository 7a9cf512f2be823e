// Package kvdriver has what the drivers of key-value stores share.
package kvdriver

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/driver"
)

// Workloads lists the built-in workloads that run on gets and puts, with those that need
// compare-and-set or one-shot transactions if the client has them.
func Workloads(cas, transactions bool) []string {
	names := []string{"register"}
	if cas {
		names = append(names, "cas-register", "lock", "lock-fenced")
	}
	names = append(names, "set", "counter", "append", "bank", "feed", "balance",
		"queue", "stack", "priority-queue", "multiset", "log", "unique-ids", "semaphore", "max-register")
	if transactions {
		names = append(names, "txn-append", "txn-wr", "txn-mixed", "long-fork", "write-skew")
	}
	return names
}

// Permanent marks an error that waiting cannot resolve. The result matches
// [errors.ErrUnsupported], which ends a run at its start, and has the text of err.
func Permanent(err error) error { return permanent{err} }

type permanent struct{ error }

func (p permanent) Unwrap() []error { return []error{p.error, errors.ErrUnsupported} }

// CheckEnum returns an error if an option is neither empty nor one of its values.
func CheckEnum(option, value string, values ...string) error {
	if value == "" || slices.Contains(values, value) {
		return nil
	}
	return fmt.Errorf("%s is %q: use one of %q", option, value, values)
}

// Listens is the readiness check for a node whose protocol the driver does not speak. It passes if
// the node accepts a connection, or has no port.
func Listens(ctx context.Context, node driver.Node) error {
	if node.Addr == "" {
		return nil
	}
	return node.Network.Accepts(ctx, node.Addr)
}

// CheckUsable returns the permanent error of a driver's readiness check, if there is one. A cluster
// stops waiting for a node with such an error, and relies on Setup to report it.
func CheckUsable(ctx context.Context, d driver.Driver, c driver.Cluster) error {
	for _, node := range c.Serving() {
		if err := d.Ready(ctx, c, node); errors.Is(err, errors.ErrUnsupported) {
			return err
		}
	}
	return nil
}
