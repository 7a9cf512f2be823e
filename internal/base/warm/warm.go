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

type cache struct {
	mu       sync.Mutex
	idle     []Resource
	released bool
}

type cacheKey struct{}

// With returns a context that keeps resources until release is called. If ctx already does, release has no effect.
func With(ctx context.Context) (_ context.Context, release func()) {
	if ctx.Value(cacheKey{}) != nil {
		return ctx, func() {}
	}

	c := new(cache)
	return context.WithValue(ctx, cacheKey{}, c), c.release
}

func (c *cache) release() {
	c.mu.Lock()
	defer c.mu.Unlock()

	var discards sync.WaitGroup
	for _, r := range c.idle {
		discards.Go(r.Discard)
	}
	discards.Wait()

	c.idle = nil
	c.released = true
}

// Keep offers a resource to later runs. If it returns false, the caller still owns the resource.
func Keep(ctx context.Context, r Resource) bool {
	c, ok := ctx.Value(cacheKey{}).(*cache)
	if !ok {
		return false
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.released {
		c.idle = append(c.idle, r)
	}
	return !c.released
}

// Take returns an idle resource that fits, or nil.
func Take(ctx context.Context, fits func(Resource) bool) Resource {
	c, ok := ctx.Value(cacheKey{}).(*cache)
	if !ok {
		return nil
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.idle, fits)
	if i < 0 {
		return nil
	}

	r := c.idle[i]
	c.idle = slices.Delete(c.idle, i, i+1)
	return r
}
