package checkers

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/harness/history"
)

// Linearizability is never unknown where something that it implies is broken.
func TestWhatIsImpliedSettlesIt(t *testing.T) {
	h := checktest.InTurn(history.Op{F: history.Write, Arg: 0, Out: history.Nil}, history.Op{F: history.Read, Out: 1})
	h.Texts = []string{"a", "b"}
	in, opts := Input{History: h}, ofModel(Options{Model: ModelKV})
	results := Check(in, []Claim{Linearizable}, Budget{Memory: 1}, opts) // too little for any search
	require.Equal(t, Broken, results[0].Verdict, results[0].Reason)
	require.Contains(t, results[0].Reason, "linearizability implies")
	opts.Minimize(in, results, MinimizeOptions{})
	require.NotEmpty(t, results[0].Minimal)
}
