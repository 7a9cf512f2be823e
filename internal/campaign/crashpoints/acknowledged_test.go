package crashpoints

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

func TestAllowedValues(t *testing.T) {
	h := &history.History{Keys: []string{"k"}, Ops: []history.Op{
		{F: history.Write, Arg: 1, Call: 0, Return: 10, Outcome: history.OK},
		{F: history.Write, Arg: 2, Call: 15, Return: 18, Outcome: history.Fail},
		{F: history.CAS, Arg: 1, Arg2: 3, Call: 20, Return: 30, Outcome: history.OK},
		{F: history.Write, Arg: 4, Call: 35, Return: 38, Outcome: history.Info},
		{F: history.Delete, Call: 40, Return: 50, Outcome: history.OK},
	}}
	w := writesOf(h)
	require.Empty(t, w.at(9), "nothing was acknowledged")
	for crash, allowed := range map[time.Duration][]history.Value{
		19: {1}, 25: {1, 3}, 30: {3}, 45: {3, 4, history.Nil}, 50: {4, history.Nil},
	} {
		require.Equal(t, allowed, w.at(crash)[0].allowed, crash)
	}
	require.Equal(t, 3, callsOf(h).invokedBy(20))
	require.Nil(t, writesOf(&history.History{Keys: []string{"k"}, Ops: []history.Op{{F: history.Enqueue}}}))
}
