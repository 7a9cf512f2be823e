package weak

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// The search for an order of one key that suits all sessions, for registers whose
// values were written more than once, or deleted: then it is not known which write
// a read saw, and to decide is NP-complete (Gibbons and Korach 1997; Cantin, Lipasti
// and Smith, "The complexity of verifying memory coherence and consistency", 2005).
// It goes depth first through what each session may do next, knows states in which
// it failed before, and gives up after so many of them, or when the time is over.
//
// A read that fits the current value is taken at once: it changes nothing, so
// taking it later could not help. So it branches on writes alone, in the order of
// their calls.
const mostSeqStates = 50_000

// seqStep is an operation that must be placed.
type seqStep struct {
	op   *history.Op
	at   int32 // in the view
	need int   // of those of unknown outcome: how many of its session's come before
	own  int32 // the session
}

type seqSearch struct {
	opts     verdict.Options
	sessions [][]seqStep
	free     []seqStep // writes of unknown outcome: any time later, or never
	dead     map[string]bool
	deadline time.Time
	next     []int // by session
	used     uint64
	stop     string // why it gave up
	key      []byte
	deepest  int
	stuck    []int32 // the reads that no value fitted when it had come furthest
}

// searchSequential decides one key by search.
func searchSequential(r *register, opts verdict.Options, deadline time.Time) linear.Ruling {
	s := &seqSearch{opts: opts, deadline: deadline, sessions: make([][]seqStep, r.sessions), dead: make(map[string]bool)}
	seen, blind := make(map[history.Value]bool), false
	for i, n := 0, r.Len(); i < n; i++ {
		o := r.At(i)
		if saw, ok := opts.Observes(o); ok {
			seen[saw] = true
		}
		if o.F == history.CAS {
			seen[o.Arg] = true
		}
		blind = blind || opts.Differs(o)
	}
	for i, n := 0, r.Len(); i < n; i++ {
		o := r.At(i)
		session := r.session(int32(i))
		step := seqStep{op: o, at: int32(i), own: session, need: len(s.sessions[session])}
		value, wrote := view.Writes(o)
		_, saw := opts.Observes(o)
		switch {
		case wrote && o.Outcome == history.Info:
			if seen[value] || blind {
				s.free = append(s.free, step)
			}
		case wrote, saw, opts.Differs(o):
			s.sessions[step.own] = append(s.sessions[step.own], step)
		}
	}
	if len(s.free) > 64 {
		return linear.NotApplicable("%s of unknown outcome are too many to search", textfmt.Plural(len(s.free), "write"))
	}
	s.next = make([]int, len(s.sessions))
	switch {
	case s.from(seqState{opts.Begins(), view.Beginning}, 0):
		return linear.Ruling{Verdict: verdict.Held}
	case s.stop != "":
		return linear.NotApplicable("%s", s.stop)
	}
	why := "no order of its operations is consistent with all sessions"
	if len(s.stuck) > 0 {
		why += "; the longest partial order cannot continue with " + r.describe(s.stuck[0])
	}
	return *violation(code.NotSequential, r.proof(s.stuck...), why)
}

// seqState is the content of the register at some point of an order.
type seqState struct {
	value history.Value
	since int64 // an operation that returned before this time cannot have observed it
}

// after returns the state after a write, and whether the write can take effect.
func (s seqState) after(o *history.Op) (seqState, bool) {
	value, _ := view.Writes(o)
	next := seqState{value, o.Call}
	if o.F != history.CAS {
		return next, true
	}
	if o.Outcome == history.Info {
		next.since = max(s.since, o.Call)
	}
	return next, o.Arg == s.value && s.since <= o.End()
}

// from reports whether what is left can be placed, with the register at a value.
func (s *seqSearch) from(state seqState, placed int) bool {
	// What fits is taken, and given back if that leads nowhere.
	before := slices.Clone(s.next)
	for again := true; again; {
		again = false
		for p := range s.sessions {
			for s.next[p] < len(s.sessions[p]) && s.fits(s.sessions[p][s.next[p]].op, state) {
				s.next[p]++
				placed++
				again = true
			}
		}
	}
	if s.done() {
		return true
	}
	key := s.state(state)
	if s.dead[key] || s.over() {
		copy(s.next, before)
		return false
	}
	s.note(placed)
	for _, step := range s.ready() {
		next, possible := state.after(step.op)
		if !possible {
			continue
		}
		free := step.op.Outcome == history.Info
		if free {
			s.used |= s.bit(step)
		} else {
			s.next[step.own]++
		}
		if s.from(next, placed+1) {
			return true
		}
		if free {
			s.used &^= s.bit(step)
		} else {
			s.next[step.own]--
		}
		if s.stop != "" {
			return false
		}
	}
	s.dead[key] = true
	copy(s.next, before)
	return false
}

// fits reports whether an operation that changes nothing may stand here.
func (s *seqSearch) fits(o *history.Op, state seqState) bool {
	if _, wrote := view.Writes(o); wrote || o.Return < state.since {
		return false
	}
	if saw, ok := s.opts.Observes(o); ok {
		return saw == state.value
	}
	return o.Arg != state.value // a failed compare-and-set that says only that
}

func (s *seqSearch) done() bool {
	for p := range s.sessions {
		if s.next[p] < len(s.sessions[p]) {
			return false
		}
	}
	return true
}

// ready lists the writes that may come next, those of known outcome first.
func (s *seqSearch) ready() []seqStep {
	var all []seqStep
	for p := range s.sessions {
		if s.next[p] < len(s.sessions[p]) {
			if step := s.sessions[p][s.next[p]]; !step.op.F.ReadOnly() && step.op.Outcome == history.OK {
				all = append(all, step)
			}
		}
	}
	slices.SortFunc(all, func(a, b seqStep) int { return cmp.Or(cmp.Compare(a.op.Call, b.op.Call), int(a.at-b.at)) })
	for _, step := range s.free {
		if s.used&s.bit(step) == 0 && s.next[step.own] >= step.need {
			all = append(all, step)
		}
	}
	return all
}

func (s *seqSearch) bit(step seqStep) uint64 {
	return 1 << slices.IndexFunc(s.free, func(x seqStep) bool { return x.at == step.at })
}

// state names where the search is.
func (s *seqSearch) state(state seqState) string {
	s.key = binary.AppendVarint(s.key[:0], int64(state.value))
	s.key = binary.AppendVarint(s.key, state.since)
	s.key = binary.AppendUvarint(s.key, s.used)
	for _, n := range s.next {
		s.key = binary.AppendUvarint(s.key, uint64(n))
	}
	return string(s.key)
}

// over reports whether the search has to end, and notes why.
func (s *seqSearch) over() bool {
	switch {
	case s.stop != "":
	case len(s.dead) >= mostSeqStates:
		s.stop = fmt.Sprintf("no order was found in %s states, and the search is incomplete", textfmt.Count(mostSeqStates))
	case len(s.dead)%1024 == 0 && !s.deadline.IsZero() && time.Now().After(s.deadline):
		s.stop = "no order was found within the time limit"
	}
	return s.stop != ""
}

// note remembers what could not be placed when most was.
func (s *seqSearch) note(placed int) {
	if placed < s.deepest {
		return
	}
	s.deepest, s.stuck = placed, s.stuck[:0]
	for p := range s.sessions {
		if s.next[p] < len(s.sessions[p]) && len(s.stuck) < 8 {
			s.stuck = append(s.stuck, s.sessions[p][s.next[p]].at)
		}
	}
}
