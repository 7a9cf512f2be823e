package monitor

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// The semaphore with p permits, which anybody may release.
//
// The monitor is lazy. An operation takes effect at its return, unless it has already. If it
// is impossible there, one of the other kind goes right before it: among those that were
// called, the one that returns first, and those of unknown outcome last. If there is none,
// the history is broken.
//
// Proof. If the monitor gets through, it has built a linearization. Conversely, take any
// linearization, and let A(t) and R(t) count its acquires and releases up to the time t, and
// a(t) and r(t) the monitor's. By induction over the monitor's steps, a ≤ A and r ≤ R:
//
//   - An acquire x takes effect at its return t. Let s be the last time at which an acquire
//     that returns after t, or never, took effect (−∞ if none did). Those that return first
//     are preferred, so x and all acquires that took effect since were called after s and
//     return by t. Every linearization has them in (s, t], so A(t) − A(s) ≥ a(t) − a(s).
//     The same holds of releases.
//   - A release goes before x only if a would exceed r + p, and R ≥ A − p ≥ a − p. An
//     acquire goes before a release only if r would exceed a, and A ≥ R ≥ r.
//
// So where the monitor needs more operations of a kind than were called, every
// linearization does, and there is none.
//
// O(n log c) time with c operations in flight, 4 bytes an operation. Nothing is left to the
// search.

type semaphore struct {
	Input
	acquires, releases waiting
	held               int
	order              []int32 // what has taken effect
	// order[:settled] took effect by a time at which all of them that return had returned.
	settled int
	latest  int64 // the last return among order
}

// waiting are the operations of one kind that were called and have not taken effect.
type waiting struct {
	inFlight
	unknown []int32
}

// take removes the one that returns first.
func (w *waiting) take() (op int32, ok bool) {
	switch {
	case len(w.inFlight) > 0:
		return w.pop(), true
	case len(w.unknown) > 0:
		op, w.unknown = w.unknown[0], w.unknown[1:]
		return op, true
	}
	return 0, false
}

func decideSemaphore(in Input) Ruling {
	if _, ok := in.madeOf(history.Acquire, history.Release); !ok {
		return undecided(notOfModel)
	}
	s := &semaphore{Input: in, order: make([]int32, 0, in.Len()), latest: view.Beginning}
	for i := range int32(in.Len()) {
		o := in.op(i)
		if stuck, ok := s.advance(o.Call); !ok {
			return s.violation(stuck)
		}
		w := &s.acquires
		if o.F == history.Release {
			w = &s.releases
		}
		switch o.Outcome {
		case history.OK:
			w.push(o.Return, i)
		case history.Info:
			w.unknown = append(w.unknown, i)
		}
	}
	if stuck, ok := s.advance(history.Never); !ok {
		return s.violation(stuck)
	}
	return in.heldAt(func() (all []instant) {
		for k, i := range s.order {
			all = append(all, instant{rank: k, op: i})
		}
		return all
	})
}

// advance lets what returns before a time take effect, up to an operation that cannot.
func (s *semaphore) advance(to int64) (stuck int32, ok bool) {
	for {
		due, other, held := &s.acquires, &s.releases, s.held+1
		if other.next() <= due.next() {
			due, other, held = other, due, s.held-1
		}
		now := due.next()
		if now >= to {
			return 0, true
		}
		x := due.pop()
		if held < 0 || held > s.Options.Capacity() {
			first, ok := other.take()
			if !ok {
				return x, false
			}
			if o := s.op(first); o.Outcome == history.OK {
				s.latest = max(s.latest, o.Return)
			}
			s.order, held = append(s.order, first), s.held
		}
		s.order, s.held = append(s.order, x), held
		if s.latest <= now {
			s.settled = len(s.order)
		}
	}
}

// violation tells of an operation that cannot take effect. In what is settled each release
// cancels an acquire, of its own process if possible. The acquires that are left put the
// monitor into the same state, so with the rest of the order they fail in the same way.
func (s *semaphore) violation(x int32) Ruling {
	var holders []int32
	for _, i := range s.order[:s.settled] {
		if s.op(i).F == history.Acquire {
			holders = append(holders, i)
			continue
		}
		k := max(0, slices.IndexFunc(holders, func(a int32) bool { return s.op(a).Process == s.op(i).Process }))
		holders = slices.Delete(holders, k, k+1)
	}
	proof := slices.Concat(holders, s.order[s.settled:], []int32{x})
	releases := (len(s.order) - s.held) / 2
	if s.op(x).F == history.Release {
		return s.broken(code.UnheldRelease, proof, "no permit was held for %s: %s must have happened by its end, but at most %s can have",
			s.describe(x), textfmt.Plural(releases+1, "release"), textfmt.Plural(releases, "acquire"))
	}
	return s.broken(code.PermitsExceeded, proof, "%s exceeds %s: %s must have happened by its end, but at most %s can have",
		s.describe(x), textfmt.Plural(s.held, "permit"), textfmt.Plural(releases+s.held+1, "acquire"), textfmt.Plural(releases, "release"))
}

// semaphoreNeeds keeps the monitor's proof together. Permits have no names, so to leave out
// any more would make up a violation: p+1 acquires without their releases always are one.
func semaphoreNeeds(in Input) Needs {
	var whole []int32
	if r := decideSemaphore(in); r.Verdict == verdict.Broken {
		for _, i := range r.Proof {
			whole = append(whole, int32(i))
		}
	} else {
		for i := range in.Len() {
			whole = append(whole, int32(in.Index(i)))
		}
	}
	return func(op int32, _ []int32) []int32 {
		if op == whole[0] {
			return whole
		}
		return whole[:1]
	}
}
