package optext

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

func TestDid(t *testing.T) {
	h := &history.History{Keys: []string{"x", "y"}, Txns: []history.Txn{{{F: history.Read, Key: 0, Value: 3}, {F: history.Write, Key: 1, Value: 4}}}}
	for want, o := range map[string]history.Op{
		"changed from 1 to 2":                          {F: history.CAS, Arg: 1, Arg2: 2, Outcome: history.OK},
		"failed to change from 1 to 2":                 {F: history.CAS, Arg: 1, Arg2: 2, Out: history.Nil, Outcome: history.Fail},
		"tried to change from 1 to 2 and saw 7":        {F: history.CAS, Arg: 1, Arg2: 2, Out: 7, Outcome: history.Fail},
		"tried to change from 1 to 2, outcome unknown": {F: history.CAS, Arg: 1, Arg2: 2},
		"failed to delete":                             {F: history.Delete, Outcome: history.Fail},
		"did [r x 3, w y 4]":                           {F: history.Transact, Outcome: history.OK},
		"acquired":                                     {F: history.Acquire, Outcome: history.OK},
		"tried to do [r x 3, w y 4], outcome unknown":  {F: history.Transact},
		"tried to append text 9, outcome unknown":      {F: history.Append, Arg: 9},
		"failed to read":                               {F: history.Read, Outcome: history.Fail},
	} {
		texts := *h
		if o.F == history.Append {
			texts.Texts = []string{"a"}
		}
		require.Equal(t, want, Did(&texts, &o))
	}
	require.Equal(t, "tried to write 9 through node 1, outcome unknown", DidAt(h, &history.Op{F: history.Write, Arg: 9}, " through node 1"))
	h.Texts = []string{"hello\n"}
	require.Equal(t, `wrote "hello\n"`, Did(h, &history.Op{F: history.Write, Outcome: history.OK}))
}
