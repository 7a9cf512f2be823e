package timeline

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The limit keeps the earliest calls, also if one node reports its calls after the other.
func TestCallsKeepTheEarliest(t *testing.T) {
	calls := NewCalls(Filter{Window: Window{From: 10, To: 80}, Nodes: []int{0, 1}}, 4)
	site := CallSite{Function: "main.secret", File: "a/b.go", Line: 7}
	for node := range 3 {
		for at := range int64(50) {
			calls.Add(node, 2*at+int64(node), site, strings.NewReplacer("secret", "x").Replace)
		}
		calls.Lose(node, 20, 3)
	}
	var timeline Timeline
	notes := timeline.AddCalls(calls)
	var got []string
	for e, err := range timeline.Entries(Filter{Window: All}) {
		require.NoError(t, err)
		got = append(got, fmt.Sprint(e.At, " ", e.Text))
	}
	require.Equal(t, []string{"10 n0 main.x b.go:7", "11 n1 main.x b.go:7", "12 n0 main.x b.go:7", "13 n1 main.x b.go:7"}, got)
	require.Len(t, notes, 3)
	require.Equal(t, "4 calls shown, of 159 in the whole run.", notes[0])
	require.Contains(t, notes[1], "67 more are omitted")
	require.Contains(t, notes[2], "6 calls could not be recorded")
}

func TestCallFollowsTheLogLineOfItsTime(t *testing.T) {
	tl := open(t, runWith(t, t.TempDir(), stamped(sec, "before")+stamped(sec+1, "after")))
	calls := NewCalls(Filter{Window: All}, 1)
	calls.Add(0, sec, CallSite{Function: "main.f", File: "b.go", Line: 7}, strings.Clone)
	tl.AddCalls(calls)
	require.Regexp(t, `before\n.*main.f.*\n.*after`, printed(t, tl, Filter{Window: All}))
}
