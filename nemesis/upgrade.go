package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Upgrade is one step of a rolling upgrade. It stops a node gracefully, and starts it with the variant
// [harness.Upgraded]. In a world without signals the node is killed.
type Upgrade struct {
	Node int

	stop *Kill // nil: the node was not stopped
}

// upgradeGrace is the time between SIGTERM and SIGKILL. A database may write a checkpoint first.
const upgradeGrace = 20 * time.Second

var upgradeKind = Kind{
	Name:   upgrades,
	Doc:    "restart every node with the subject's next version, one at a time",
	Needs:  harness.CanKill,
	Traits: harness.Upgrades | briefKillTraits,
	On:     Process,
	Stops:  true,
	Once:   true,
	Draw: func(d Draw) harness.Fault {
		if d.among = d.outdated; d.outdated == nil {
			return nil
		}
		if node := d.Pick(1); node != nil {
			return &Upgrade{Node: node[0]}
		}
		return nil
	},
	New: func() harness.Fault { return &Upgrade{} },
}

const upgrades = "upgrade"

// toUpgrade returns the nodes that an upgrade has to reach: those that have a next version and stay.
func (l *plan) toUpgrade() []int {
	nodes := l.cluster.Upgradable
	for i := range l.out {
		nodes = allBut(nodes, l.out[i].change().Remove)
	}
	return nodes
}

// outdated returns the nodes that have no step of the upgrade yet.
func (l *plan) outdated() []int {
	nodes := l.toUpgrade()
	for i := range l.out {
		if u, ok := l.out[i].fault.(*Upgrade); ok {
			nodes = allBut(nodes, u.Nodes())
		}
	}
	return nodes
}

// upgradeSlots spreads the steps over the entry's fixed times, or over a third to two thirds of the
// phase, which leaves room for faults that need all nodes. The steps are short, because the run
// delays its plan until an upgraded node is ready.
func (l *plan) upgradeSlots(t Timing, rng *rand.Rand) (all []slot) {
	if !t.fixed() {
		d := Draw{Rand: rng}
		length := d.Between(l.length/3, l.length*2/3+1)
		t.From = d.Between(0, l.length-length+1)
		t.To = t.From + length
	}
	for i := range l.cluster.Upgradable {
		step := (t.To - t.From) / time.Duration(len(l.cluster.Upgradable))
		all = append(all, slot{t.From + time.Duration(i)*step, max(step/8, 1), min(l.margin, step/4)})
	}
	return all
}

// Kind implements harness.Fault.
func (u *Upgrade) Kind() string { return upgrades }

func (u *Upgrade) String() string { return nodeList(u.Nodes()) }

// Nodes implements harness.Fault.
func (u *Upgrade) Nodes() []int { return []int{u.Node} }

// MayRestart implements harness.Procedure.
func (u *Upgrade) MayRestart() []int { return nil }

// Apply stops the node.
func (u *Upgrade) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	u.stop = nil
	if err := u.checkWorld(w); err != nil {
		return err
	}
	u.stop = &Kill{Targets: u.Nodes()}
	if w.Supports(harness.CanTerminate) == nil {
		u.stop.Grace = upgradeGrace
	}
	return u.stop.Apply(ctx, w, lease+u.stop.Grace)
}

// ProveApplied verifies that the old process has exited.
func (u *Upgrade) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	return u.stop.ProveApplied(ctx, w)
}

// ProveInForce verifies that no process has started since.
func (u *Upgrade) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	return u.stop.ProveInForce(ctx, w)
}

// Heal starts the next version.
func (u *Upgrade) Heal(ctx context.Context, w harness.World) error {
	if u.stop == nil {
		return nil
	}
	return w.(harness.VariantStarter).StartVariant(ctx, u.Node, harness.Upgraded)
}

// ProveHealed verifies that a new process is running. The run then waits until it is ready.
func (u *Upgrade) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	if u.stop == nil {
		return "", errors.New("the node was never stopped")
	}
	evidence, _, err := u.stop.restarted(ctx, w)
	return proved(err, evidence+", with the variant "+harness.Upgraded)
}

// checkWorld returns an error if the node has no next version.
func (u *Upgrade) checkWorld(w harness.World) error {
	if starter, ok := w.(harness.VariantStarter); !ok || !starter.HasVariant(u.Node, harness.Upgraded) {
		return fmt.Errorf("node %d has no variant %q in the %s world", u.Node, harness.Upgraded, w.Name())
	}
	return nil
}

func isUpgrade(e harness.Episode) bool { return builtin(e.Fault.Kind()) == upgrades }
