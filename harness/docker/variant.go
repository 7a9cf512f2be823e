//go:build !wasip1

package docker

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/harness"
)

var _ harness.VariantStarter = (*World)(nil)

// HasVariant implements [harness.VariantStarter].
func (w *World) HasVariant(node int, variant string) bool {
	if w.check(node) != nil {
		return false
	}
	_, ok := w.nodes[node].run.Variants[variant]
	return ok
}

// StartVariant implements [harness.VariantStarter]. It replaces the node's container.
func (w *World) StartVariant(ctx context.Context, number int, variant string) error {
	n, unlock, err := w.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	if !w.HasVariant(number, variant) {
		return fmt.Errorf("start node %d: it has no variant %q (Container.Variants has %q)", number, variant, slices.Sorted(maps.Keys(n.run.Variants)))
	}
	switch s, _, err := w.inspect(ctx, n); {
	case err != nil:
		return err
	case s.Up:
		return fmt.Errorf("start node %d with the variant %q: it is running: stop it first", number, variant)
	}
	return w.startWith(ctx, n, variant)
}

// nextVariants returns the variants of a node's next start, in the order in which they apply. The
// requested one may be empty.
func (n *node) nextVariants(requested string) (names []string) {
	add := func(name string, applies bool) {
		if _, defined := n.run.Variants[name]; defined && applies && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	add(harness.Upgraded, n.upgraded || requested == harness.Upgraded)
	add(harness.FirstStart, !n.started)
	add(requested, true)
	return names
}

// with returns the container with these variants applied in order.
func (c Container) with(variants ...string) Container {
	for _, name := range variants {
		v := c.Variants[name]
		c.Image = cmp.Or(v.Image, c.Image)
		if len(v.Entrypoint) > 0 {
			c.Entrypoint = v.Entrypoint
		}
		if len(v.Cmd) > 0 {
			c.Cmd = v.Cmd
		}
		env := map[string]string{}
		maps.Copy(env, c.Env)
		maps.Copy(env, v.Env)
		c.Env = env
	}
	return c
}
