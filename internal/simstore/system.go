package simstore

import (
	"context"
	"fmt"
	"sync"
	"weak"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/store/replica"
)

// System is the reference store with one profile. It can be run in any world
// that Open knows.
type System struct {
	profile Profile
	self    []string  // see RunSelf
	shared  *sync.Map // a *sharedState for each weak.Pointer[sim.World]
}

// sharedState is what the clients of one simulated run know together, by the workload's keys. They run
// one at a time.
type sharedState struct {
	empty    map[string]history.Value     // see [coding]
	contexts map[string][]replica.Context // the latest that any of them has received
}

// sharedIn returns the state of the clients in a world. It is empty unless a variation needs it.
func (s *System) sharedIn(w *sim.World) *sharedState {
	state := new(sharedState)
	if !s.profile.emptyValues && !s.profile.mixedContexts {
		return state
	}
	if state.contexts = map[string][]replica.Context{}; s.profile.emptyValues {
		state.empty = map[string]history.Value{}
	}
	first, _ := s.shared.LoadOrStore(weak.Make(w), state)
	return first.(*sharedState)
}

// New makes a system of a profile. That the profile fits the cluster is checked
// when a node boots; [Profile.Validate] tells earlier.
func New(p Profile) *System { return &System{profile: p, shared: new(sync.Map)} }

// RunSelf says that the running program is a node when it is called with the
// arguments, followed by the flags of node.Config, so that containers can be
// made of it.
func (s *System) RunSelf(args ...string) { s.self = args }

// Name gives the profile and its N/R/W.
func (s *System) Name() string {
	p := s.profile
	return fmt.Sprintf("assay-store %s %d/%d/%d", p.Name, p.N, p.R, p.W)
}

// Profile gives the setting that the system runs with.
func (s *System) Profile() Profile { return s.profile }

// Open connects a client to a node.
func (s *System) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	switch w := w.(type) {
	case *sim.World:
		return openSim(w, node, &s.profile, s.sharedIn(w))
	case *docker.World:
		return openHTTP(w.Addr(node), &s.profile), nil
	}
	return nil, unknownWorld(w)
}

// Inspect reads what a node itself holds for the keys that it is a replica of.
func (s *System) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	switch w := w.(type) {
	case *sim.World:
		return inspectSim(w, node, keys, coding{&s.profile, s.sharedIn(w).empty})
	case *docker.World:
		return inspectHTTP(ctx, w.Addr(node), keys, &s.profile)
	}
	return nil, unknownWorld(w)
}

func unknownWorld(w harness.World) error {
	return fmt.Errorf("the reference store does not run in the %q world (%T)", w.Name(), w)
}

// request gives the store's request for an operation.
func (c coding) request(key string, op *history.Op) (replica.Request, error) {
	q := replica.Request{Key: c.storedKey(key)}
	q.R, q.W = c.quorums(op)
	switch op.F {
	case history.Read:
		q.Op = replica.Get
	case history.Write:
		q.Op, q.Value = replica.Put, c.encode(key, op.Arg)
	case history.Delete:
		q.Op = replica.Delete
	case history.CAS:
		q.Op, q.Value = replica.CAS, c.encode(key, op.Arg2)
		if q.ExpectAbsent = op.Arg == history.Nil; !q.ExpectAbsent {
			q.Expect = c.encode(key, op.Arg)
		}
	default:
		return q, harness.Definite(fmt.Errorf("the reference store has no %v: use read, write, delete and cas", op.F))
	}
	return q, nil
}
