//go:build !wasip1

package docker

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker/agent"
)

// Traffic implements [harness.World]. What it counts are IPv4 packets, as the bridge
// between the nodes takes them in and gives them out: those of the connections' own
// upkeep too, such as what TCP sends again over a link that is cut.
func (w *World) Traffic(ctx context.Context, links []harness.Link) ([]harness.Traffic, error) {
	if w.countErr != nil {
		return nil, w.countErr
	}
	args := agent.TrafficArgs{Links: make([]agent.TrafficLink, len(links))}
	for i, l := range links {
		if err := w.checkEnds(l); err != nil {
			return nil, fmt.Errorf("traffic: %w", err)
		}
		args.Links[i] = agent.TrafficLink{From: w.endAddr(l.From).String(), To: w.endAddr(l.To).String()}
	}
	if w.closing.Load() {
		return nil, harness.ErrClosed
	}
	var r agent.TrafficResult
	if err := w.host.call(ctx, agent.OpCount, args, &r); err != nil {
		return nil, err
	}
	if len(r.Links) != len(links) {
		return nil, fmt.Errorf("traffic: %d counts for %d links", len(r.Links), len(links))
	}
	counts := make([]harness.Traffic, len(links))
	for i, t := range r.Links {
		counts[i] = harness.Traffic(t)
	}
	return counts, nil
}

// noCount is why packets cannot be counted.
func noCount(why string) error {
	return fmt.Errorf("the nodes' own messages cannot be counted here: %s: %w", why, errors.ErrUnsupported)
}
