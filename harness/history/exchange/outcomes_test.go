package exchange

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

func TestWhatMayHaveHappenedIsUnknown(t *testing.T) {
	const put = `{"Call":0,"Input":{"Op":1,"Key":"x","Value":"a"},`
	const revoke = `{"Call":0,"Return":1,"Input":{"Type":"leaseRevoke","LeaseRevoke":{"LeaseID":1}},`
	for _, in := range []string{
		put + `"Return":1,"Output":{"Error":"timeout"}}`,
		put + `"Return":1,"Output":{"Unknown":true}}`,
		put + `"Return":-1}`,
		revoke + `"Output":{"Error":"timeout"}}`,
		revoke + `"Output":{"Persisted":true,"Revision":2}}`,
		events("0 invoke send [[:send 1 2]]", "0 ok send [[:send 1 [nil 2]]]"),
		events("0 invoke send [[:send 1 2]]", "0 info send nil"),
	} {
		h := importText(t, in)
		require.Len(t, h.Ops, 1, in)
		require.Equal(t, history.Info, h.Ops[0].Outcome, "it may have happened: %s", in)
	}
}

func TestAnswersFitWhatWasAsked(t *testing.T) {
	const txn = "0 invoke txn [[:append 1 1] [:r 2 nil]]"
	for in, says := range map[string]string{
		events(txn, "0 ok txn [[:append 1 1]]"):            "differs from the one invoked on line 1",
		events(txn, "0 ok txn [[:append 1 2] [:r 2 nil]]"): "differs from the one invoked on line 1",
		events(txn, "0 ok txn [[:append 1 1] [:r 3 nil]]"): "differs from the one invoked on line 1",
		events(txn, "0 ok txn nil"):                        "what it read is unknown",
		events("0 invoke send 7", "0 ok send [0 8]"):       "[offset 7]",
		events("0 invoke poll 0", "0 ok poll [[0 7] 8]"):   "[[offset value] …]",
	} {
		_, err := Import(strings.NewReader(in), "h")
		require.ErrorContains(t, err, says, in)
	}
}

func TestAnAssignmentKeepsThePosition(t *testing.T) {
	h := importText(t, events("0 invoke poll [[:poll]]", "0 ok poll [[:poll {1 [[1 8]]}]]",
		"0 invoke assign [1]", "0 ok assign [1]", "0 invoke poll [[:poll]]", "0 ok poll [[:poll {1 [[5 9]]}]]"))
	require.Equal(t, history.Value(2), h.Ops[1].Arg)
}
