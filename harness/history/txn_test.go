package history

import (
	"bytes"
	"math"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTransactionsOnListsAreStored(t *testing.T) {
	done := Txn{{F: Append, Value: 3}, {F: ReadAll, Value: Nil, List: List{math.MaxInt64, Garbage, 3}}, {F: Write, Key: 1, Value: 4}}
	asked := done.Clone()
	asked[1].List = nil
	var file bytes.Buffer
	r := NewRecorder(&file)
	r.SetKeys([]string{"list", "register"})
	id := r.Invoke(Op{F: Transact, Arg: r.Txn(asked)})
	r.Complete(id, r.Txn(done), OK, 1, "")
	require.NoError(t, r.Close(2))
	h := r.History()
	require.Equal(t, []Txn{asked, done}, h.Txns)

	var streamed []Txn
	cut, err := Stream(&file, Sink{Txns: true, Event: func(e *Event) error {
		streamed = append(streamed, e.Txn.Clone())
		return nil
	}})
	require.NoError(t, err)
	require.NoError(t, cut)
	require.Equal(t, h.Txns, streamed)

	sum := h.Hash()
	h.Txns[1][1].List[0]--
	require.NotEqual(t, sum, h.Hash())
	h.Txns[1][1].F = Read
	require.ErrorContains(t, h.Validate(), "a read cannot have a list")
}
