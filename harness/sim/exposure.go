package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Replicator is a [Classifier] that shows how far what it has told its clients has spread, for
// [World.Exposures].
type Replicator interface {
	Classifier
	// Spread compares the replicas of a key, as a node that runs places them, with an answer that some
	// node has given about it. It reports false if the answer tells no version. It is called twice
	// for each request, may use [World.Node], and must change nothing. It may append the copies to room.
	Spread(w *World, node int, key string, answer any, room []Copy) (Spread, bool)
}

// Spread is how far a version of a key has come.
type Spread struct {
	Heard    int // how many replicas the answer rests on
	Replicas []Copy
}

// Copy is how one replica stands to a version.
type Copy struct {
	Node  int
	State CopyState
}

// CopyState says what a replica would answer with.
type CopyState uint8

// The states of a copy.
const (
	Synced   CopyState = iota // that version or a newer one; or it would not answer at all
	Unsynced                  // the same, until it loses its power
	Stale                     // an older one
)

// Exposures returns those of the run so far, by time; nil without Config.Reach, and of a system that
// is no [Replicator]. The replicas of a key are looked at when an answer about it leaves a node, and
// when a request about it arrives. Of one name there is at most one in 50 ms.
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

// shortfall is what an exposure's name is made of.
type shortfall struct {
	have, of  int
	how, when string
}

const whenTold = "when told"

func newWatch(s System) *watch {
	r, ok := s.(Replicator)
	if !ok {
		return nil
	}
	return &watch{system: r, keys: map[uint32]string{}, told: map[string]any{}, quiet: map[shortfall]int64{}}
}

// asked is told of a request that a node is about to get.
func (v *watch) asked(m *machine, slot uint32, req any) {
	if v == nil {
		return
	}
	key, _ := v.system.Classify(req)
	v.keys[slot] = key
	if answer := v.told[key]; answer != nil {
		s, _ := v.system.Spread(m.w, m.id, key, answer, v.room[:0])
		v.look(m.w, key, s.Replicas, -1)
	}
}

// answered is told of an answer that leaves a node.
func (v *watch) answered(m *machine, slot uint32, answer any) {
	if v == nil {
		return
	}
	key := v.keys[slot]
	s, ok := v.system.Spread(m.w, m.id, key, answer, v.room[:0])
	if !ok {
		return
	}
	v.told[key] = answer
	if 2*s.Heard < len(s.Replicas) {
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
