//go:build !wasip1

package realworld

import (
	"context"
	"net/netip"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
)

// linkAgent impairs the links to one node. It keeps their impairments, so that its container can be replaced.
type linkAgent struct {
	mu      sync.Mutex
	channel *channel                        // nil while an adopted node has been down since the agents started
	latest  map[netip.Addr]agent.ImpairArgs // by sender
	earlier map[netip.Addr]harness.Carried  // what replaced containers have counted under those impairments
}

// replace starts a container with the given name, unless that is the current one, and applies the active impairments
// to it.
func (a *linkAgent) replace(ctx context.Context, name string, start func() (*channel, error), now func() int64) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.channel != nil && a.channel.name == name {
		return nil
	}
	for from := range a.latest {
		counted, err := a.total(ctx, from)
		if err != nil {
			return err
		}
		a.earlier[from] = counted
	}
	started, err := start()
	if err != nil {
		return err
	}
	if a.channel != nil {
		a.channel.close()
	}
	a.channel = started
	for _, args := range a.latest {
		args.Lease -= time.Duration(now() - args.Now)
		if args.Lease <= 0 {
			args.Impairment = harness.Impairment{}
		}
		if err := started.call(ctx, agent.OpImpair, args, nil); err != nil {
			return err
		}
	}
	return nil
}

func (a *linkAgent) impair(ctx context.Context, args agent.ImpairArgs) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.latest == nil {
		a.latest = map[netip.Addr]agent.ImpairArgs{}
		a.earlier = map[netip.Addr]harness.Carried{}
	}
	a.latest[args.From] = args
	delete(a.earlier, args.From)
	if a.channel == nil {
		return nil
	}
	return a.channel.call(ctx, agent.OpImpair, args, nil)
}

func (a *linkAgent) carried(ctx context.Context, from netip.Addr) (harness.Carried, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.total(ctx, from)
}

// total adds the counts of the replaced containers to those of the current one. The caller holds the lock.
func (a *linkAgent) total(ctx context.Context, from netip.Addr) (c harness.Carried, err error) {
	if a.channel == nil {
		return harness.Carried{Impairment: a.latest[from].Impairment, Since: a.latest[from].Now}, nil
	}
	err = a.channel.call(ctx, agent.OpCarried, from, &c)
	earlier := a.earlier[from]
	if err != nil || earlier.Impairment != c.Impairment { // the lease may have expired
		return c, err
	}
	c.Sent += earlier.Sent
	c.Arrived += earlier.Arrived
	c.Lost += earlier.Lost
	c.Late += earlier.Late
	c.Overtaken += earlier.Overtaken
	c.Copies += earlier.Copies
	c.Resets += earlier.Resets
	c.Rejected += earlier.Rejected
	c.Bytes += earlier.Bytes
	c.Bypassed += earlier.Bypassed
	c.Transit += earlier.Transit
	return c, nil
}

func (a *linkAgent) close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.channel != nil {
		a.channel.close()
	}
}
