package faultfs

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/sites"
)

// A trap freezes the first of some disks whose node passes a site; see [harness.SiteHolder].
type trap struct {
	harness.SiteTrap
	offset int64 // from sinceOrigin to the clock of the world

	end    sync.Once // by the first pass that triggers the trap, or by Disarm
	ended  chan struct{}
	caught *harness.SitePass
}

// armedTrap is one disk's part of a trap.
type armedTrap struct {
	*trap
	node   int
	rarity *sites.Rarity
}

func (t *armedTrap) accepts(site *sites.Counter) bool {
	return t.Site.Match(site.Name) && (!t.Rare || rand.Float64() < t.rarity.Chance(site, sinceOrigin()))
}

// Arm replaces the traps of the nodes that spec lists. The pass gets its time from the clock that shows now.
func Arm(byNode []*Disk, spec harness.SiteTrap, now int64) {
	t := &trap{SiteTrap: spec, offset: now - sinceOrigin(), ended: make(chan struct{})}
	rng := rand.NewPCG(rand.Uint64(), 0)
	for _, node := range spec.Nodes {
		byNode[node].trap.Store(&armedTrap{t, node, sites.NewRarity(rng, 1, sinceOrigin(), spec.Patience)})
	}
}

// AwaitTrap waits until the disk's trap is triggered, by any node, or is disarmed. It must follow [Arm].
func (d *Disk) AwaitTrap(ctx context.Context) {
	select {
	case <-d.trap.Load().ended:
	case <-ctx.Done():
	}
}

// Disarm ends the disk's trap for all its nodes, and returns the pass that has triggered it, or nil.
// A frozen disk stays frozen until the next Mount or the end of the lease. Disarm must follow [Arm].
func (d *Disk) Disarm() *harness.SitePass {
	t := d.trap.Load()
	t.end.Do(func() { close(t.ended) })
	return t.caught
}

// tryTrap lets the latest pass of a site trigger the trap.
func (d *Disk) tryTrap(site *sites.Counter) {
	t, own := d.trap.Load(), site.ByNode[0]
	if t == nil || !t.accepts(site) || (t.Loss != harness.LoseAny && !d.exposed(t.Loss)) {
		return
	}

	t.end.Do(func() {
		t.caught = &harness.SitePass{Node: t.node, Site: site.Name, Count: own.Count, At: own.Last + t.offset}
		if t.Lag <= 0 {
			d.age() // An idle disk has not yet written back its old changes.
			d.frozenUntil = time.Now().Add(t.Lease)
		}
		close(t.ended)
	})
}
