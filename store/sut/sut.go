package sut

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/simstore"
	"github.com/assay-chaos/assay/subject"
)

// Name is what the reference store is called as a subject.
const Name = simstore.Name

// Subject returns the reference store, with its profiles as settings. If self are given,
// the running program is a node when it is called with them; see [System.RunSelf].
func Subject(self ...string) *subject.Subject {
	return simstore.SubjectOf(func(p simstore.Profile) harness.System {
		return &System{sim: *simstore.New(p), self: self}
	})
}

// System is the reference store with one profile. It can be run in any world
// that Open knows.
type System struct {
	sim  simstore.System // not embedded, because go doc would hide its methods
	self []string        // see RunSelf
}

// New makes a system of a profile. That the profile fits the cluster is checked
// when a node boots; [Profile.Validate] tells earlier.
func New(p Profile) *System { return &System{sim: *simstore.New(p.simulated())} }

// RunSelf says that the running program is a node when it is called with the
// arguments, followed by the flags of node.Config, so that containers can be
// made of it.
func (s *System) RunSelf(args ...string) { s.self = args }

// Name gives the profile and its N/R/W.
func (s *System) Name() string { return s.sim.Name() }

// Profile gives the setting that the system runs with.
func (s *System) Profile() Profile { return profileOf(s.sim.Profile()) }

// WholeContexts declares [harness.Account.WholeContexts].
func (s *System) WholeContexts() bool { return s.sim.WholeContexts() }

// Open connects a client to a node.
func (s *System) Open(ctx context.Context, world harness.World, node int) (harness.Client, error) {
	if w, ok := world.(*docker.World); ok {
		return openHTTP(w.Addr(node), s.sim.Profile()), nil
	}
	return s.sim.Open(ctx, world, node)
}

// Inspect reads what a node itself holds for the keys that it is a replica of.
func (s *System) Inspect(ctx context.Context, world harness.World, node int, keys []string) ([]harness.Replica, error) {
	if w, ok := world.(*docker.World); ok {
		return inspectHTTP(ctx, w.Addr(node), keys, s.sim.Profile())
	}
	return s.sim.Inspect(ctx, world, node, keys)
}

// Classify implements [sim.Classifier]. Gossip and the comparison of trees are left out.
func (s *System) Classify(msg any) (key, kind string) { return s.sim.Classify(msg) }

// Describe implements [sim.Describer].
func (s *System) Describe(msg any) (key, label, version string) { return s.sim.Describe(msg) }

// Spread implements [sim.Replicator], except for causal stamps and uneven quorums.
func (s *System) Spread(w *sim.World, id int, key string, answer any, copies []sim.Copy) (sim.Spread, bool) {
	return s.sim.Spread(w, id, key, answer, copies)
}

// AtRest implements [sim.Recorder].
func (s *System) AtRest(disk *sim.Disk) []sim.Extent { return s.sim.AtRest(disk) }

// HandlesDiskErrors implements [sim.Fallible].
func (*System) HandlesDiskErrors() {}
