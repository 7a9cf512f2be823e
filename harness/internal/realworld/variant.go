//go:build !wasip1

package realworld

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/harness"
)

var _ harness.VariantStarter = (*World)(nil)

// HasVariant implements [harness.VariantStarter].
func (ps *processes) HasVariant(node int, variant string) bool {
	if ps.check(node) != nil {
		return false
	}
	_, ok := ps.nodes[node].run.Variants[variant]
	return ok
}

// StartVariant implements [harness.VariantStarter]. It replaces the node's container.
func (ps *processes) StartVariant(ctx context.Context, number int, variant string) error {
	n, unlock, err := ps.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	if !n.run.HasVariant(variant) {
		return fmt.Errorf("start node %d: it has no variant %q (its variants are %q)",
			number, variant, slices.Sorted(maps.Keys(n.run.Variants)))
	}
	switch s, _, err := ps.inspect(ctx, n); {
	case err != nil:
		return err
	case s.Up:
		return fmt.Errorf("start node %d with the variant %q: it is running: stop it first", number, variant)
	}
	return ps.startWith(ctx, n, variant)
}

// nextVariants returns the variants of a node's next start. The requested one may be empty.
func (n *member) nextVariants(requested string) []string {
	return n.run.VariantsFor(requested, !n.started, n.upgraded)
}
