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
// the nodes, including TCP control packets and retransmissions over a cut link. On the clients' links it
// counts only the packets that open a connection or end a message.
func (nw *network) Traffic(ctx context.Context, links []harness.Link) ([]harness.Traffic, error) {
	if nw.countErr != nil {
		return nil, nw.countErr
	}
	for _, l := range links {
		if err := nw.checkEnds(l); err != nil {
			return nil, fmt.Errorf("traffic: %w", err)
		}
	}
	if nw.closing.Load() {
		return nil, harness.ErrClosed
	}
	counts := make([]harness.Traffic, len(links))
	err := nw.onFilters(links, func(filter *channel, own []int) error {
		var args agent.TrafficArgs
		for _, i := range own {
			from := nw.endAddr(links[i].From).String()
			to := nw.endAddr(links[i].To).String()
			args.Links = append(args.Links, agent.TrafficLink{From: from, To: to})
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
