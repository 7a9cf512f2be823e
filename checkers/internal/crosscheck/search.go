package crosscheck

import (
	"cmp"
	"math"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/deadline"
)

// Porcupine's costs. It caches each state with a set of one bit per operation, so a step counts as
// several if the key is long or the state is large.
const (
	setupSteps   = 3   // per operation, before the search
	setupBytes   = 700 // likewise
	entryBytes   = 200 // per cached state, besides the set and the state
	bytesPerStep = 512
)

const stepLimit verdict.Limit = "step"

// budget is what remains for one key. Steps and bytes are counted, so they run out at the same point on
// every machine.
type budget struct {
	steps, bytes int
	deadline     time.Time
	ranOut       verdict.Limit
}

func (c Checker) work() int { return cmp.Or(c.Budget.Work, math.MaxInt) }

func (c Checker) budget(steps int) *budget {
	bytes := cmp.Or(int(min(c.Budget.Memory, math.MaxInt)), math.MaxInt)
	return &budget{steps: steps, bytes: bytes, deadline: c.Budget.Deadline}
}

// admit charges for the preparation of a key. It refuses one that exceeds the budget even without
// backtracking.
func (b *budget) admit(ops int) bool {
	switch {
	case deadline.Passed(b.deadline):
		b.ranOut = verdict.TimeLimit
	case ops*(setupBytes+entryBytes+ops/8) > b.bytes:
		b.ranOut = verdict.MemoryLimit
	case ops*(setupSteps+1+ops/8/bytesPerStep) > b.steps:
		b.ranOut = stepLimit
	default:
		b.steps -= ops * setupSteps
	}
	return b.ranOut == ""
}

// step charges for one step of a search that holds so many bytes, and reports whether it may be taken.
func (b *budget) step(bytes int) bool {
	switch {
	case b.ranOut != "":
	case b.steps <= 0:
		b.ranOut = stepLimit
	case bytes > b.bytes:
		b.ranOut = verdict.MemoryLimit
	case deadline.Passed(b.deadline):
		b.ranOut = verdict.TimeLimit
	default:
		b.steps--
	}
	return b.ranOut == ""
}

// spec is a sequential specification with states S and inputs I.
type spec[S, I any] struct {
	initial S
	apply   func(S, *I) (legal bool, next S)
	equal   func(a, b S) bool
	hash    func(S) uint64
	size    func(*I, S) uint64 // in bytes, of the state that the input created
}

// operation returns o as Porcupine takes it. The output says whether o must take effect.
func operation[I any](o *history.Op, input *I) porcupine.Operation {
	if o.Outcome == history.Info {
		return porcupine.Operation{Input: input, Output: false, Call: o.Call, Return: math.MaxInt64}
	}
	return porcupine.Operation{Input: input, Output: true, Call: o.Call, Return: o.Return}
}

// position is a state, and the number of operations that must still take effect.
type position[S any] struct {
	state    S
	required int
}

// search runs Porcupine. An operation of unknown outcome either changes the state, or is placed after all
// required ones, which means that it never happened. When the budget runs out, every step is refused, so
// Porcupine returns at once.
func (s spec[S, I]) search(ops []porcupine.Operation, b *budget) verdict.Verdict {
	start := position[S]{state: s.initial}
	for i := range ops {
		if ops[i].Output.(bool) {
			start.required++
		}
	}
	bytes, latest := len(ops)*setupBytes, 0
	legal := porcupine.CheckOperations(porcupine.Model{
		Init: func() any { return start },
		Step: func(state, input, required any) (bool, any) {
			if !b.step(bytes) {
				return false, nil
			}
			p, size := state.(position[S]), len(ops)/8
			if p.required > 0 {
				legal, next := s.apply(p.state, input.(*I))
				if !legal || !required.(bool) && s.equal(p.state, next) {
					return false, nil
				}
				if p.state = next; required.(bool) {
					p.required--
				}
				size += int(s.size(input.(*I), next))
			}
			b.steps -= size / bytesPerStep
			latest = entryBytes + size
			bytes += latest
			return true, p
		},
		Equal: func(x, y any) bool {
			same := s.equal(x.(position[S]).state, y.(position[S]).state)
			if same { // the state is already cached
				bytes, latest = bytes-latest, 0
			}
			return same
		},
		Hash: func(state any) uint64 { return s.hash(state.(position[S]).state) },
	}, ops)
	switch {
	case legal:
		return verdict.Held
	case b.ranOut != "":
		return verdict.Unknown
	}
	return verdict.Broken
}
