package uptime

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

func TestLimitOnSiblingsExcusesOnlyFurtherSiblings(t *testing.T) {
	type step struct {
		history.Op
		values int
	}
	read := func(process, key int32, values int) step {
		return step{history.Op{F: history.ReadAll, Outcome: history.OK, Process: process, Key: key}, values}
	}
	added := step{Op: history.Op{F: history.Add, Outcome: history.OK, Process: 1}}
	failedElsewhere := step{Op: history.Op{F: history.Delete, Outcome: history.Fail, Key: 1}}
	const write, add = history.Write, history.Add

	// Key 0 has worked. After the steps, process 0 fails to change it.
	for name, c := range map[string]struct {
		steps         []step
		fails         history.F
		ofNode, ofKey bool
	}{
		"a write without a context":       {[]step{read(1, 0, 1)}, write, false, false},
		"a further sibling":               {[]step{read(0, 0, 1)}, add, false, false},
		"a write of an empty key":         {[]step{read(1, 0, 0)}, write, true, true},
		"an addition to an empty key":     {[]step{read(1, 0, 0)}, add, true, true},
		"a key that is no longer empty":   {[]step{read(1, 0, 0), added}, add, false, false},
		"a key that only seemed empty":    {[]step{read(1, 0, 9), read(2, 0, 0)}, add, false, false},
		"the only value":                  {[]step{read(0, 0, 1), read(0, 1, 1)}, write, true, true},
		"the only value, after a failure": {[]step{read(0, 0, 1), failedElsewhere}, write, true, true},
		"no longer the only value":        {[]step{read(0, 0, 1), added, read(0, 1, 1)}, write, false, false},
		"all of several values":           {[]step{read(0, 0, 9), read(0, 1, 1)}, write, true, false},
		"a context that may be lost":      {[]step{read(0, 0, 9), failedElsewhere}, write, false, false},
		"directly after a read":           {[]step{read(0, 0, 9), added}, write, true, false},
	} {
		tracker := NewTracker(100)
		steps := append([]step{{Op: history.Op{F: write, Outcome: history.OK}}, added}, c.steps...)
		steps = append(steps, step{Op: history.Op{F: c.fails, Outcome: history.Fail}})
		for i, s := range steps {
			s.Call = int64(2 * i)
			s.Return = s.Call + 1
			tracker.Note(i, &s.Op, nil, false)
			tracker.NoteValues(&s.Op, s.values)
		}

		require.Equal(t, c.ofNode, tracker.Failing(Service{F: c.fails, Key: AnyKey}), name)
		require.Equal(t, c.ofKey, tracker.Failing(Service{F: c.fails}), name)
	}
}
