package linear

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// What the monitors of containers leave undecided goes to the search, above all values
// that repeat.
func TestSearchAgreesWithPorcupineOnContainers(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for _, model := range verdict.Containers() {
		opts, fs := verdict.Options{Model: model}, []history.F{history.Enqueue, history.Dequeue}
		if model == verdict.ModelStack {
			fs = []history.F{history.Push, history.Pop}
		}
		seen := map[verdict.Verdict]int{}
		for range 3000 {
			h := &history.History{Ops: make([]history.Op, 4+r.IntN(5))}
			for i := range h.Ops {
				o := &h.Ops[i]
				*o = history.Op{F: fs[r.IntN(2)], Arg: history.Value(r.IntN(2)), Out: history.Nil,
					Call: int64(i), Return: int64(i + r.IntN(3)), Outcome: history.Outcome(min(1, r.IntN(3)))}
				if o.F.Removes() && o.Outcome == history.OK && r.IntN(3) > 0 {
					o.Out = o.Arg
				}
			}
			m, err := models.ModelFor(h, opts)
			require.NoError(t, err)
			steps, err := models.Prepare(h, checktest.Whole(h), m, opts)
			require.NoError(t, err)
			want := Decide(m, steps, opts, time.Time{}, 0).Verdict
			require.Equal(t, want, ordered(m, steps, m.Initial(opts), time.Time{}, 0).Verdict, "%s: %+v", model, h.Ops)
			seen[want]++
		}
		require.Greater(t, min(seen[verdict.Held], seen[verdict.Broken]), 500, model)
	}
}
