package simstore

import (
	"fmt"
	"sync"
	"weak"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/store/replica"
)

// System is the reference store with one profile, in the sim world.
type System struct {
	profile Profile
	shared  *sync.Map // a *sharedState for each weak.Pointer[sim.World]
}

var (
	_ sim.System       = (*System)(nil)
	_ sim.Describer    = (*System)(nil)
	_ sim.Replicator   = (*System)(nil)
	_ sim.Fallible     = (*System)(nil)
	_ sim.FallibleNode = (*node)(nil)
)

// sharedState is what the clients of one simulated run know together, by the workload's keys. They run
// one at a time.
type sharedState struct {
	empty    map[string]history.Value     // see [Coding]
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

// Name gives the profile and its N/R/W.
func (s *System) Name() string {
	p := s.profile
	return fmt.Sprintf("assay-store %s %d/%d/%d", p.Name, p.N, p.R, p.W)
}

// Profile gives the setting that the system runs with.
func (s *System) Profile() Profile { return s.profile }

// WholeContexts declares [harness.Account.WholeContexts]. The variation mixed-contexts marks its exceptions.
func (s *System) WholeContexts() bool { return s.profile.Causal() }

func unknownWorld(w harness.World) error {
	return fmt.Errorf("the reference store does not run in the %q world (%T)", w.Name(), w)
}

// Request gives the store's request for an operation.
func (c Coding) Request(key string, op *history.Op) (replica.Request, error) {
	q := replica.Request{Key: c.StoredKey(key)}
	q.R, q.W = c.Quorums(op)
	switch op.F {
	case history.Read:
		q.Op = replica.Get
	case history.Write:
		q.Op, q.Value = replica.Put, c.Encode(key, op.Arg)
	case history.Delete:
		q.Op = replica.Delete
	case history.CAS:
		q.Op, q.Value = replica.CAS, c.Encode(key, op.Arg2)
		if q.ExpectAbsent = op.Arg == history.Nil; !q.ExpectAbsent {
			q.Expect = c.Encode(key, op.Arg)
		}
	default:
		return q, harness.Definite(fmt.Errorf("the reference store has no %v: use read, write, delete and cas", op.F))
	}
	return q, nil
}
