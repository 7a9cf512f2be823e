package weak

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// A session has seen a write if it made that write, which was acknowledged, or observed a value of which the write is the
// only source. Every session has seen the initial value. An acknowledged write supersedes all that its session had seen
// at the same node, or at any node if the store has session tokens. No rule compares the times of two sessions' writes,
// so a store with hybrid or vector clocks keeps the claim under any skew.

// ReplacesSeenWith checks replaces-seen: no session observes a value whose sources it has all superseded at that node,
// and the nodes do not all end with a value whose writes are all superseded. With caches, the replicas of the input are
// no evidence.
func ReplacesSeenWith(opts verdict.Options, caches bool) verdict.Checker {
	return func(in verdict.Input, _ verdict.Budget) verdict.Result {
		if why := unfitForSessions(in.History); why != "" {
			return view.Unsuitable(verdict.ReplacesSeen, why)
		}

		end := evidence{replicas: in.Replicas, reads: in.FinalReads}
		if caches {
			end.replicas = nil
		}
		if end.source(in.History) != atReplicas && end.reads == nil && hasMarks(in.History) {
			end.marked, _ = markedEnding(withoutUnrecordedValues(in.History, opts), false)
		}
		if in.Account != nil && in.Account.Aborted != nil { // The nodes had no time to catch up.
			end = evidence{}
		}

		tokens := in.Account != nil && in.Account.SessionTokens
		found := registersOf(in, opts).tally(func(r *register) tally {
			s := supersession{register: r, tokens: tokens, anywhere: make(map[int32]replacement)}
			s.checkSessions()
			s.checkEnding(end.of(r.Key, nil))
			return s.tally
		})
		return together(in.History, verdict.ReplacesSeen, found, "observation",
			"none of a value that a session had seen and then replaced",
			"no session replaced a value that it had seen at the same node, on a key that was read again")
	}
}

// withoutUnrecordedValues returns a history in which the reads whose output was not recorded have failed.
func withoutUnrecordedValues(h *history.History, opts verdict.Options) *history.History {
	changed := *h
	changed.Ops = slices.Clone(h.Ops)
	for i := range changed.Ops {
		o := &changed.Ops[i]
		if _, saw := opts.Observes(o); o.F == history.Read && !saw {
			o.Outcome = history.Fail
		}
	}
	return &changed
}

// replacement says how a write was superseded. Both fields are places.
type replacement struct {
	seenIn int32 // the operation in which the session saw the write; none for the initial value
	by     int32
}

// standpoint is a session at one node, or at all nodes if it carries a token.
type standpoint struct {
	session int32
	node    [2]int32
}

// sight is what a session knows from one standpoint. The keys of its maps are the places of writes.
type sight struct {
	current    map[int32]int32 // seen since its last write, with the operation that saw it
	superseded map[int32]replacement
}

// supersession checks one register.
type supersession struct {
	*register
	tally
	tokens   bool
	anywhere map[int32]replacement // the writes that some session has superseded
}

func (s *supersession) checkSessions() {
	sights := make(map[standpoint]*sight)
	for i := range s.places() {
		at := standpoint{session: s.session(i)}
		if !s.tokens {
			at.node = view.FinalReader(s.op(i))
		}
		known := sights[at]
		if known == nil {
			known = &sight{current: map[int32]int32{none: none}, superseded: make(map[int32]replacement)}
			sights[at] = known
		}

		from := s.observed(i)
		s.checkObservation(from, known.superseded, i, func() string { return s.describe(i) + " saw" })
		if len(from) == 1 && !from[0].initial() {
			known.current[from[0].place] = i
		}

		if s.acknowledged(i) {
			s.supersede(known, i)
		}
	}
}

// supersede records that a write replaces all that is known from its standpoint.
func (s *supersession) supersede(known *sight, write int32) {
	for old, seenIn := range known.current {
		if _, already := known.superseded[old]; !already {
			known.superseded[old] = replacement{seenIn, write}
		}
		if _, already := s.anywhere[old]; !already {
			s.anywhere[old] = replacement{seenIn, write}
		}
	}

	clear(known.current)
	known.current[write] = write
}

// checkEnding checks the value with which all nodes end. Where they differ, one that has a superseded value may lag.
func (s *supersession) checkEnding(end ending) {
	if !end.conclusive {
		return
	}

	final := valueOf(end.states[0])
	if slices.ContainsFunc(end.values(), func(v history.Value) bool { return v != final }) {
		return // These are siblings.
	}
	for _, state := range end.states {
		if valueOf(state) != final {
			return
		}
	}

	s.checkObservation(s.of(s.number(final)), s.anywhere, none, func() string { return "every node ends with" })
}

// checkObservation counts a value as a violation if all of its sources are superseded. The observer is a place, or none.
func (s *supersession) checkObservation(
	from sources, superseded map[int32]replacement, observer int32, subject func() string,
) {
	if len(from) == 0 {
		return
	}

	survives := func(w write) bool {
		_, gone := superseded[w.place]
		return !gone
	}
	if slices.ContainsFunc(from, survives) {
		// The initial value is superseded first, and shows nothing about the order of two writes.
		if len(superseded) > 1 {
			s.checked++
		}
		return
	}

	s.checked++
	s.add(s.Key, func() (code.Code, []int, string) {
		places := []int32{observer}
		for _, w := range from {
			places = append(places, w.place, superseded[w.place].seenIn, superseded[w.place].by)
		}

		old := from[len(from)-1]
		how := superseded[old.place]
		why := fmt.Sprintf("%s the initial value, although %s had replaced it", subject(), s.describe(how.by))
		if !old.initial() {
			why = fmt.Sprintf("%s the value of %s, although %s had replaced it: that session had seen the value in %s",
				subject(), s.describe(old.place), s.describe(how.by), s.describe(how.seenIn))
		}
		return code.RevertedWrite, s.register.proof(places...), why
	})
}
