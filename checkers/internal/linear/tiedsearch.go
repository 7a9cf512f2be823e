package linear

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// tiedSearch is a complete depth-first search for one order of several parts that keeps real time
// and the chains of [view.Ties] (Wing and Gong 1993, with Lowe's cache). The sweep cannot do this:
// its shortcuts assume that intervals alone order the operations.
type tiedSearch struct {
	ties   *view.Ties
	budget *allowance
	steps  []tiedStep
	parts  []tiedPart
	// The events of the steps that are not placed form a ring, whose head is len(events).
	events     []event
	prev, next []int32

	path []tiedMove
	owed int // steps that must take effect and are not placed
	// position is a 128-bit hash of the placed steps and of all states.
	position [2]uint64
	seen     map[[2]uint64]struct{}
	spaces   uint64 // bytes that the states of all parts take

	scratch []int32
	barrier map[int32]int32 // by chain: the first cut that an unplaced step precedes
}

type tiedStep struct {
	*models.Step
	part, kind int32
	events     []int32
}

// tiedPart is the state of one part.
type tiedPart struct {
	space *space
	state int32
	// Of a register: its value, and how many unplaced steps must see each value or may write it.
	value            history.Value
	readers, writers map[history.Value]int
}

// tiedMove is a placed step, with its rank among the candidates and the state before it.
type tiedMove struct {
	step, choice, state int32
	value               history.Value
}

func (j *judgement) newTiedSearch(h *history.History, ties *view.Ties, parts []part) (*tiedSearch, error) {
	s := &tiedSearch{ties: ties, budget: &allowance{deadline: j.deadline, memory: j.budget.Memory, most: j.budget.Work},
		parts: make([]tiedPart, len(parts)), seen: make(map[[2]uint64]struct{}), barrier: make(map[int32]int32)}
	m := *j.m
	m.Blank = nil
	for i, p := range parts {
		steps, err := models.Prepare(h, p.View, j.m, j.opts)
		if err != nil {
			return nil, err
		}
		if m.Registers {
			steps = models.Tighten(steps, j.opts.Begins())
		}
		s.parts[i] = tiedPart{space: newSpace(&m, steps, steps, m.Initial(j.opts)), value: j.opts.Begins()}
		if m.Registers && m.PerKey {
			s.parts[i].readers, s.parts[i].writers = make(map[history.Value]int), make(map[history.Value]int)
		}
		for kind := range steps {
			step := tiedStep{Step: &steps[kind], part: int32(i), kind: int32(kind)}
			s.events = append(s.events, event{at: step.Call, step: int32(len(s.steps))})
			if step.End != history.Never {
				s.events = append(s.events, event{at: step.End, ret: true, step: int32(len(s.steps))})
			}
			s.steps = append(s.steps, step)
			s.count(&step, 1)
		}
	}
	slices.SortStableFunc(s.events, func(a, b event) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(models.Truth(a.ret), models.Truth(b.ret)))
	})
	n := int32(len(s.events)) + 1
	s.prev, s.next = make([]int32, n), make([]int32, n)
	for i := range n {
		s.prev[i], s.next[i] = (i+n-1)%n, (i+1)%n
	}
	for i, e := range s.events {
		s.steps[e.step].events = append(s.steps[e.step].events, int32(i))
	}
	return s, nil
}

// count adds a step to the unplaced ones, or with -1 removes it.
func (s *tiedSearch) count(step *tiedStep, n int) {
	if step.End != history.Never {
		s.owed += n
	}
	if p := &s.parts[step.part]; p.readers != nil {
		step.Touched(func(at view.ValueAt, wrote, sure bool) {
			if wrote {
				p.writers[at.Value] += n
			} else if sure {
				p.readers[at.Value] += n
			}
		})
	}
}

// run searches. If it holds, s.path is the order. If it is broken, the step of the outcome is the
// latest one whose return stopped an order.
func (s *tiedSearch) run() outcome {
	const heapPerPosition = 48
	furthest := int32(0) // an event
	for from := int32(0); s.owed > 0; {
		if why := s.budget.spend(0, 0, 0, s.spaces+heapPerPosition*uint64(len(s.seen))+heapPerStep*uint64(len(s.steps))); why != "" {
			return outcome{Why: why, noMemory: s.budget.full}
		}
		candidates, stop := s.candidates()
		furthest = max(furthest, stop)
		for int(from) < len(candidates) && !s.try(candidates[from], from) {
			from++
		}
		switch {
		case int(from) < len(candidates):
			from = 0
		case len(s.path) == 0:
			return outcome{Verdict: verdict.Broken, step: int(s.events[furthest].step)}
		default:
			from = s.undo() + 1
		}
	}
	return outcome{Verdict: verdict.Held}
}

// candidates returns the steps that no unplaced step precedes, and the first return of an unplaced
// step. A step that only observes the present state is the only one that needs to be tried.
func (s *tiedSearch) candidates() (steps []int32, stop int32) {
	steps = s.scratch[:0]
	clear(s.barrier)
	for stop = s.next[len(s.events)]; !s.events[stop].ret; stop = s.next[stop] {
		steps = append(steps, s.events[stop].step)
		if _, cut := s.ties.Cuts(s.steps[s.events[stop].step].Op); cut != view.NoCut {
			chain, _ := s.ties.Chain(cut)
			if first, ok := s.barrier[chain]; !ok || cut < first {
				s.barrier[chain] = cut
			}
		}
	}
	s.scratch = steps
	steps = slices.DeleteFunc(steps, func(i int32) bool {
		cut, _ := s.ties.Cuts(s.steps[i].Op)
		if cut == view.NoCut {
			return false
		}
		chain, _ := s.ties.Chain(cut)
		first, ok := s.barrier[chain]
		return ok && first <= cut
	})
	for i, n := range steps {
		if step := &s.steps[n]; step.Observes() && step.End != history.Never && s.stateAfter(step) == s.parts[step.part].state {
			return steps[i : i+1], stop
		}
	}
	slices.SortFunc(steps, func(a, b int32) int {
		return cmp.Or(cmp.Compare(s.steps[a].End, s.steps[b].End), cmp.Compare(s.steps[a].Op, s.steps[b].Op))
	})
	return steps, stop
}

func (s *tiedSearch) stateAfter(step *tiedStep) int32 {
	p := &s.parts[step.part]
	s.spaces -= p.space.size
	state := p.space.next(p.state, step.kind)
	s.spaces += p.space.size
	return state
}

// try places a step if it is legal and leads to a new position that is not hopeless.
func (s *tiedSearch) try(n, choice int32) bool {
	step := &s.steps[n]
	p, to := &s.parts[step.part], s.stateAfter(step)
	if to == impossible || to == p.state && step.End == history.Never {
		return false
	}
	move := tiedMove{n, choice, p.state, p.value}
	s.path = append(s.path, move)
	s.count(step, -1)
	s.toggle(move, to)
	for _, e := range step.events {
		s.next[s.prev[e]], s.prev[s.next[e]] = s.next[e], s.prev[e]
	}
	if p.state = to; to != move.state {
		if p.value = step.Arg; step.F == history.CAS {
			p.value = step.Arg2
		}
	}
	lost := to != move.state && p.readers[move.value] > 0 && p.writers[move.value] == 0
	if _, seen := s.seen[s.position]; seen || lost {
		s.undo()
		return false
	}
	s.seen[s.position] = struct{}{}
	return true
}

// undo takes back the last move, and returns its rank among the candidates.
func (s *tiedSearch) undo() int32 {
	move := s.path[len(s.path)-1]
	step := &s.steps[move.step]
	p := &s.parts[step.part]
	s.path = s.path[:len(s.path)-1]
	s.count(step, 1)
	s.toggle(move, p.state)
	for _, e := range slices.Backward(step.events) {
		s.next[s.prev[e]], s.prev[s.next[e]] = e, e
	}
	p.state, p.value = move.state, move.value
	return move.choice
}

// toggle adds a move that leads to a state to the position, or removes it.
func (s *tiedSearch) toggle(move tiedMove, to int32) {
	part := uint64(s.steps[move.step].part+1) << 32
	for i := range s.position {
		seed := gen.Derive(0, uint64(i))
		s.position[i] ^= gen.Derive(seed, uint64(move.step)) ^ gen.Derive(seed, part|uint64(move.state)) ^ gen.Derive(seed, part|uint64(to))
	}
}
