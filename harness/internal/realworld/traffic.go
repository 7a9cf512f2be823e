//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
)

// Traffic implements [harness.World]. It counts the IPv4 packets that enter and leave the bridge between
// the nodes, including TCP control packets and retransmissions over a cut link.
func (w *World) Traffic(ctx context.Context, links []harness.Link) ([]harness.Traffic, error) {
	if w.countErr != nil {
		return nil, w.countErr
	}
	for _, l := range links {
		if err := w.checkEnds(l); err != nil {
			return nil, fmt.Errorf("traffic: %w", err)
		}
	}
	if w.closing.Load() {
		return nil, harness.ErrClosed
	}
	counts := make([]harness.Traffic, len(links))
	err := w.onFilters(links, func(filter *channel, own []int) error {
		var args agent.TrafficArgs
		for _, i := range own {
			args.Links = append(args.Links, agent.TrafficLink{From: w.endAddr(links[i].From).String(), To: w.endAddr(links[i].To).String()})
		}
		var r agent.TrafficResult
		if err := filter.call(ctx, agent.OpCount, args, &r); err != nil {
			return err
		}
		if len(r.Links) != len(own) {
			return fmt.Errorf("traffic: %d counts for %d links", len(r.Links), len(own))
		}
		for j, i := range own {
			counts[i] = harness.Traffic(r.Links[j])
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return counts, nil
}

func noCount(why string) error {
	return fmt.Errorf("the nodes' traffic cannot be counted here: %s: %w", why, errors.ErrUnsupported)
}
