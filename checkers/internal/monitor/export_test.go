package monitor

import (
	"math/rand/v2"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// WithSearch judges as package linear does, which imports this one. The external tests set it.
var WithSearch func(Input) verdict.Verdict

// BrokenContainer returns a long history that was spoiled until it broke.
func BrokenContainer(model string, ops int, r *rand.Rand) *history.History {
	s := containerOf(model, 0)
	in := s.input(load{ops: ops, overlap: 5, unknown: 0.02}.history(s, r))
	for in.Witness = false; monitors[model].Decide(in).Verdict != verdict.Broken; {
		s.alter(r, in.History, in.At(r.IntN(ops)))
	}
	return in.History
}
