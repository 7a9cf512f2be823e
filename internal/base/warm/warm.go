// Package warm keeps resources that are expensive to create between the runs of a campaign.
package warm

import (
	"context"
	"slices"
	"sync"
)

// A Resource is idle between [Keep] and [Take].
type Resource interface {
	// Discard removes the resource.
	Discard()
}

// maxIdle bounds the idle resources of a context, because each cluster occupies memory and a subnet.
const maxIdle = 16

type cache struct {
	mu       sync.Mutex
	idle     []Resource
	released bool
	discards sync.WaitGroup
}

type cacheKey struct{}

// With returns a context that keeps resources until release is called. If ctx already does, release has no effect.
func With(ctx context.Context) (_ context.Context, release func()) {
	if Enabled(ctx) {
		return ctx, func() {}
	}

	c := new(cache)
	return context.WithValue(ctx, cacheKey{}, c), c.release
}

func (c *cache) release() {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, r := range c.idle {
		c.discards.Go(r.Discard)
	}
	c.discards.Wait()

	c.idle = nil
	c.released = true
}

// Enabled reports whether ctx derives from a result of [With].
func Enabled(ctx context.Context) bool { return ctx.Value(cacheKey{}) != nil }

// Keep offers a resource to later runs, and discards the oldest one if too many are idle. If it returns false, the
// caller still owns the resource. The context must be [Enabled].
func Keep(ctx context.Context, r Resource) bool {
	c := ctx.Value(cacheKey{}).(*cache)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.released {
		return false
	}

	c.idle = append(c.idle, r)
	if len(c.idle) > maxIdle {
		c.discards.Go(c.idle[0].Discard)
		c.idle = slices.Delete(c.idle, 0, 1)
	}
	return true
}

// Take returns the most recently used idle resource that fits. The context must be [Enabled].
func Take[R Resource](ctx context.Context, fits func(R) bool) (none R, found bool) {
	c := ctx.Value(cacheKey{}).(*cache)
	c.mu.Lock()
	defer c.mu.Unlock()

	for i, idle := range slices.Backward(c.idle) {
		if r, ok := idle.(R); ok && fits(r) {
			c.idle = slices.Delete(c.idle, i, i+1)
			return r, true
		}
	}
	return none, false
}
