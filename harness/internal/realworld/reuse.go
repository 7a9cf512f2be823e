//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/testcache"
	"github.com/assay-chaos/assay/internal/base/warm"
)

// clusterKind is what worlds must have in common to share a warm cluster, as far as their Config shows it.
type clusterKind struct {
	addresses int
	disks     node.DiskMechanism
}

// errUnfit means that a world needs a new cluster. No node has started.
var errUnfit = errors.New("the cluster of an earlier run cannot be reused")

// StartWarm is [Start] for a context of [warm.With]. It uses the network and the agents of a closed world if it can,
// and [World.Close] offers them to the next. All calls must open the same [backend.Daemon].
func StartWarm(ctx context.Context, name string, cfg Config, open backend.Open) (*World, error) {
	testcache.Disable()
	if err := cfg.validate(name); err != nil {
		return nil, err
	}

	kind := clusterKind{cfg.Nodes + cfg.Spares, cfg.DiskMechanism}
	if wc := takeCluster(ctx, kind, cfg); wc != nil {
		if w, err := wc.startWorld(ctx, name, cfg); !errors.Is(err, errUnfit) {
			return w, err
		}
	}

	runtime, err := open(ctx)
	if err != nil {
		return nil, err
	}
	wc := &warmCluster{scope: ctx, daemon: runtime.(backend.Daemon), run: newRunID(), kind: kind}
	return wc.startWorld(ctx, name, cfg)
}

// takeCluster returns an intact idle cluster, or nil. It prefers one that has a disk agent only if the world needs it.
func takeCluster(ctx context.Context, kind clusterKind, cfg Config) *warmCluster {
	ctx, cancel := context.WithTimeout(ctx, cfg.StartTimeout)
	defer cancel()

	for _, hasDisks := range []bool{cfg.FaultyDisks, !cfg.FaultyDisks} {
		wc, found := warm.Take(ctx, func(wc *warmCluster) bool { return wc.kind == kind && wc.hasDisks == hasDisks })
		if !found {
			continue
		}
		if wc.check(ctx) == nil {
			return wc
		}
		wc.Discard()
	}
	return nil
}

func (wc *warmCluster) startWorld(ctx context.Context, name string, cfg Config) (*World, error) {
	wc.uses++
	wc.hasDisks = wc.hasDisks || cfg.FaultyDisks

	w := compose(name, wc.run, cfg, wc.daemon)
	w.warm = wc
	w.use = fmt.Sprintf("%s-%d", wc.run, wc.uses)
	w.prefix = cfg.Name + "-" + w.use
	w.shared = "assay-" + wc.run
	w.bridge = wc.bridge
	w.events.follow(ctx)
	return w.launch(ctx)
}

// reused reports whether an earlier world has created the network and the holders.
func (cl *cluster) reused() bool { return cl.warm != nil && cl.warm.uses > 1 }

// layout describes the properties of the nodes that are built into the containers of lasting agents.
func (cl *cluster) layout() (text string) {
	for _, n := range cl.nodes {
		text += fmt.Sprintf("%q %q %d %q\n", n.run.Hostname, n.run.Aliases, n.run.Ports, n.run.DataDirs())
	}
	return text
}

// reusable reports whether the world has a warm cluster whose state the agents can restore.
func (w *World) reusable() bool {
	// With further capabilities, a process may have changed the routes or rules of its holder's namespace.
	privileged := slices.ContainsFunc(w.nodes, func(n *member) bool { return len(n.run.Capabilities) > 0 }) ||
		slices.ContainsFunc(w.jobs, func(j node.Job) bool { return len(j.Container.Capabilities) > 0 })
	return w.warm != nil && !w.warm.damaged.Load() && !privileged && len(w.Losses()) == 0
}

// recycle removes the nodes of a closing world, resets the agents, and offers the cluster to later worlds. If it
// returns false, the caller must remove the cluster.
func (w *World) recycle(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, closeTimeout/2) // The removal needs the other half.
	defer cancel()

	// The first sweep ends pending changes, and the second removes what they have created.
	if w.daemon.SweepUse(ctx, w.use) != nil {
		return false
	}
	w.endChanges()
	w.closeChannels()
	if !w.reusable() || w.daemon.SweepUse(ctx, w.use) != nil {
		return false
	}

	if err := w.warm.each(func(a *lastingAgent) error { return a.reset(ctx) }); err != nil {
		w.cfg.Logf("the cluster is not reused: %v", err)
		return false
	}

	w.warm.bridge = w.bridge
	w.warm.layout = w.layout()
	return warm.Keep(w.warm.scope, w.warm)
}
