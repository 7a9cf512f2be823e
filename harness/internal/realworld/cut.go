//go:build !wasip1

package realworld

import (
	"context"
	"fmt"
	"sort"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
)

// cuts holds the active cuts. They may overlap; a link stays cut until the last of them expires.
type cuts struct {
	mu   sync.Mutex // held over the agent's call too, so that sets arrive in order
	byID map[string]cut
}

type cut struct {
	links []harness.Link
	until int64 // on the executor's clock
}

// union returns the links that are cut at a time, sorted, with their remaining leases. It deletes expired
// cuts.
func (c *cuts) union(now int64) ([]harness.Link, []time.Duration) {
	until := map[harness.Link]int64{}
	for id, one := range c.byID {
		if one.until <= now {
			delete(c.byID, id)
			continue
		}
		for _, l := range one.links {
			until[l] = max(until[l], one.until)
		}
	}
	links := make([]harness.Link, 0, len(until))
	for l := range until {
		links = append(links, l)
	}
	sort.Slice(links, func(i, j int) bool {
		a, b := links[i], links[j]
		return a.From < b.From || a.From == b.From && a.To < b.To
	})
	left := make([]time.Duration, len(links))
	for i, l := range links {
		left[i] = time.Duration(until[l] - now)
	}
	return links, left
}

// Cut implements [harness.World].
func (nw *network) Cut(ctx context.Context, id string, links []harness.Link, lease time.Duration) error {
	if nw.cutErr != nil {
		return nw.cutErr
	}
	if err := checkLease(lease); err != nil {
		return fmt.Errorf("cut %s: %w", id, err)
	}
	for _, l := range links {
		if err := nw.checkEnds(l); err != nil {
			return fmt.Errorf("cut %s: %w", id, err)
		}
	}
	nw.cuts.mu.Lock()
	defer nw.cuts.mu.Unlock()
	before, had := nw.cuts.byID[id]
	nw.cuts.byID[id] = cut{append([]harness.Link(nil), links...), nw.exec.Now() + int64(lease)}
	if err := nw.applyCuts(ctx); err != nil {
		// A cut that failed must not come back with the next one.
		delete(nw.cuts.byID, id)
		if had {
			nw.cuts.byID[id] = before
		}
		if nw.filters != nil {
			_ = nw.applyCuts(ctx) // some of them may have succeeded; if this fails too, the lease ends the cut
		}
		return fmt.Errorf("cut %s: %w", id, err)
	}
	return nil
}

// Restore implements [harness.World].
func (nw *network) Restore(ctx context.Context, id string) error {
	nw.cuts.mu.Lock()
	defer nw.cuts.mu.Unlock()
	if _, known := nw.cuts.byID[id]; !known {
		return nil
	}
	delete(nw.cuts.byID, id)
	if err := nw.applyCuts(ctx); err != nil {
		return fmt.Errorf("restore %s: %w", id, err)
	}
	return nil
}

func (nw *network) applyCuts(ctx context.Context) error {
	links, left := nw.cuts.union(nw.exec.Now())
	return nw.onFilters(links, func(filter *channel, own []int) error {
		var args agent.CutArgs
		for _, i := range own {
			ms := int64((left[i] + time.Millisecond - 1) / time.Millisecond) // rounded up, so that it is not 0
			for _, pair := range nw.addressPairs(links[i]) {
				args.Links = append(args.Links, agent.CutLink{From: pair[0].String(), To: pair[1].String(), MS: ms})
			}
		}
		return filter.call(ctx, agent.OpCut, args, nil)
	})
}
