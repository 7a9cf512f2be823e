package linear

import (
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

func TestAWitnessDoesNotCopyAStructureAtEachStep(t *testing.T) {
	const n = 10_000
	for model, halves := range map[string][2]history.F{
		verdict.ModelLog:           {history.Send, history.Send},
		verdict.ModelUniqueIDs:     {history.Generate, history.Generate},
		verdict.ModelQueue:         {history.Enqueue, history.Dequeue},
		verdict.ModelPriorityQueue: {history.Enqueue, history.Dequeue},
		verdict.ModelStack:         {history.Push, history.Push},
	} {
		h := new(history.History)
		for i := range int64(n) {
			o := history.Op{F: halves[2*i/n], Call: i, Return: i, Arg: history.Value(i + n/2), Out: history.Value(i), Outcome: history.OK}
			h.Ops = append(h.Ops, o)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		order, err := Witness(h, verdict.Options{Model: model}, verdict.Budget{})
		runtime.ReadMemStats(&after)
		require.NoError(t, err, model)
		require.Len(t, order, n)
		require.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(2000*n), model)
	}
}
