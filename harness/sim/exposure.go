package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/stack"
)

// Replicator is a [Classifier] that reports which replicas have the versions that clients have
// seen, for [World.Exposures].
type Replicator interface {
	Classifier
	// Spread compares the replicas of a key with the version in an answer, and returns false if the
	// answer has none. The answer was passed to Host.Reply by some node, now or earlier, and the key is
	// what Classify returned for its request. The running node named by node determines the replica
	// set.
	//
	// Spread is called twice per request and must not change any state. It reads the nodes through
	// [World.Node], which returns nil for a node that is down. It may append the copies to room.
	Spread(w *World, node int, key string, answer any, room []Copy) (Spread, bool)
}

// Spread describes how far a version of a key has been replicated.
type Spread struct {
	Heard    int // the number of replicas that the answer is based on; 0 if unknown
	Replicas []Copy
}

// Copy is the state of one replica relative to a version.
type Copy struct {
	Node  int
	State CopyState
}

// CopyState describes the version that a replica would return. A replica that is down or would
// refuse counts as Synced, because it cannot return stale data.
type CopyState uint8

// The states of a copy.
const (
	Synced   CopyState = iota // that version or a newer one
	Unsynced                  // the same, but a power loss could discard it
	Stale                     // an older one
)

// Exposures returns the exposures so far in time order, or nil unless Config.Reach is set and the
// system is a [Replicator]. A key's replicas are examined when a request for it arrives and when an
// answer leaves. At most one exposure of each name is recorded per 50 ms.
func (w *World) Exposures() []harness.Exposure {
	if w.watch == nil {
		return nil
	}
	return w.watch.found
}

// exposureGap is the least time between two exposures of one name. A search can use a few only.
const exposureGap = int64(50 * time.Millisecond)

// watch looks for exposures. Its methods do nothing if it is nil.
type watch struct {
	system Replicator
	keys   map[uint32]string   // of the requests, by the slots of their calls
	told   map[string]any      // the last answer about each key that has told a version
	quiet  map[shortfall]int64 // until when one is not noted again
	found  []harness.Exposure
	room   [16]Copy
}

// shortfall is what an exposure's name is made of. Regression cases store these names, so they must not change.
type shortfall struct {
	have, of  int
	how, when string
}

const whenTold = "when told"

// newWatch returns nil for a system that does not mean to be a Replicator.
func newWatch(s System) (*watch, error) {
	if r, ok := s.(Replicator); ok {
		return &watch{system: r, keys: map[uint32]string{}, told: map[string]any{}, quiet: map[shortfall]int64{}}, nil
	}
	if _, half := s.(interface {
		Spread(*World, int, string, any, []Copy) (Spread, bool)
	}); half {
		return nil, fmt.Errorf("sim: %T has a Spread method, but does not implement sim.Replicator: add a Classify method", s)
	}
	return nil, nil
}

// spread asks the system. If that panics or answers nonsense the run fails: it is no node's fault.
func (v *watch) spread(m *machine, key string, answer any) (s Spread, ok bool) {
	defer func() {
		if p := recover(); p != nil {
			m.w.loop.Fail(fmt.Errorf("sim: Spread of %T panicked: %v%s", v.system, p, stack.Callers()))
		}
	}()
	s, ok = v.system.Spread(m.w, m.id, key, answer, v.room[:0])
	if slices.ContainsFunc(s.Replicas, func(c Copy) bool { return c.State > Stale || c.Node < 0 || c.Node >= len(m.w.machines) }) {
		m.w.loop.Fail(fmt.Errorf("sim: Spread of %T returned an unknown node or state: %v", v.system, s.Replicas))
		return Spread{}, false
	}
	return s, ok
}

// asked is told of a request that a node is about to get.
func (v *watch) asked(m *machine, slot uint32, req any) {
	if v == nil {
		return
	}
	key, _ := v.system.Classify(req)
	v.keys[slot] = key
	if answer := v.told[key]; answer != nil {
		if s, ok := v.spread(m, key, answer); ok {
			v.look(m.w, key, s.Replicas, -1)
		}
	}
}

// answered is told of an answer that leaves a node.
func (v *watch) answered(m *machine, slot uint32, answer any) {
	if v == nil {
		return
	}
	key := v.keys[slot]
	s, ok := v.spread(m, key, answer)
	if !ok {
		return
	}
	v.told[key] = answer
	if s.Heard > 0 && 2*s.Heard < len(s.Replicas) {
		v.note(m.w, key, shortfall{s.Heard, len(s.Replicas), "heard", whenTold})
	}
	v.look(m.w, key, s.Replicas, m.id)
}

// look notes an exposure if a majority of the copies is not synced. A coordinator that is no replica
// may still send what it has told, and so is a holder; -1 is none.
func (v *watch) look(w *World, key string, copies []Copy, coordinator int) {
	var count [Stale + 1]int
	for _, c := range copies {
		count[c.State]++
	}
	n := len(copies)
	if 2*count[Synced] >= n {
		return
	}
	when := whenTold
	if coordinator < 0 {
		when = "later"
	}
	short, needsPower := shortfall{count[Synced], n, "synced", when}, 2*count[Stale] <= n
	if !needsPower {
		short = shortfall{n - count[Stale], n, "written", when}
	}
	x := v.note(w, key, short)
	for node := 0; x != nil && node < len(w.machines); node++ {
		state := Stale
		if node == coordinator {
			state = Synced
		}
		if i := slices.IndexFunc(copies, func(c Copy) bool { return c.Node == node }); i >= 0 {
			state = copies[i].State
		}
		switch {
		case !w.machines[node].up:
		case state == Unsynced && needsPower:
			x.Unsynced = append(x.Unsynced, node)
		case state != Stale:
			x.Holders = append(x.Holders, node)
		default:
			x.Others = append(x.Others, node)
		}
	}
}

// note returns a new exposure, or nil if the last of its name is too recent.
func (v *watch) note(w *World, key string, s shortfall) *harness.Exposure {
	now := w.Now()
	if now < v.quiet[s] {
		return nil
	}
	v.quiet[s] = now + exposureGap
	v.found = append(v.found, harness.Exposure{At: now, Key: key, Name: fmt.Sprintf("copies:%d of %d %s %s", s.have, s.of, s.how, s.when)})
	return &v.found[len(v.found)-1]
}
