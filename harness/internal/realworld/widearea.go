//go:build !wasip1

package realworld

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
)

// wideArea implements [harness.WideArea] with the link agents, which outlive the nodes' processes. A link is
// delayed at its receiver, or at its sender if it leads to the clients.
type wideArea struct {
	receiver func(harness.Link) (*channel, error)
	address  func(end int) netip.Addr

	links   map[*channel][]harness.Link // by the agent that delays them
	longest time.Duration
}

// WideArea implements [harness.ZoneWorld].
func (nw *network) WideArea() harness.WideArea { return &nw.wideArea }

func (a *wideArea) SetDelays(ctx context.Context, delays map[harness.Link]time.Duration) error {
	a.links = map[*channel][]harness.Link{}
	for l, delay := range delays {
		incoming := l
		if l.To == harness.Clients {
			incoming = harness.Link{From: l.To, To: l.From}
		}
		c, err := a.receiver(incoming)
		if err != nil {
			return err
		}
		a.links[c] = append(a.links[c], l)
		a.longest = max(a.longest, delay)
	}
	for c, links := range a.links {
		var routes []agent.Route
		for _, l := range links {
			routes = append(routes, agent.Route{From: a.address(l.From), To: a.address(l.To), Delay: delays[l]})
		}
		if err := c.call(ctx, agent.OpDelayRoutes, routes, nil); err != nil {
			return err
		}
	}
	return nil
}

func (a *wideArea) LongestDelay() time.Duration { return a.longest }

func (a *wideArea) Transits(ctx context.Context) (map[harness.Link]harness.Transit, error) {
	transits := map[harness.Link]harness.Transit{}
	for c, links := range a.links {
		var measured []harness.Transit
		if err := c.call(ctx, agent.OpTransits, nil, &measured); err != nil {
			return nil, err
		}
		if len(measured) != len(links) {
			return nil, fmt.Errorf("an agent measured %d of %d links", len(measured), len(links))
		}
		for i, l := range links {
			transits[l] = measured[i]
		}
	}
	return transits, nil
}
