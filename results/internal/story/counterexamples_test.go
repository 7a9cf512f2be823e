package story

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestCounterexamplesShowTheContradiction(t *testing.T) {
	const others = "1 2 3 4 5 6 7 8 9 10"
	adds := "0 add 77; 0 add " + strings.ReplaceAll(others, " ", "; 0 add ") + "; "
	for _, c := range []struct {
		model            string
		claim            checkers.Claim
		operations, want string
	}{
		{"register", checkers.MonotonicWrites, "0 write 1 :key 1; 0 write 1 :key 2; 1 read 1 :key 2; 1 read nil :key 1",
			"client 1 read 1 on key 2"},
		{"queue", checkers.NoLostElements, "0 enqueue 2; 0 enqueue 2; 0 enqueue 2; 1 dequeue 2; 2 drain [2]",
			"2 had been inserted 3 times and removed at most 2 times"},
		{"queue", checkers.NoLostElements, "0 enqueue 1; 0 enqueue 2; 0 enqueue 3; 1 drain [2 3]",
			"dequeued nothing after draining [2 3]"},
		{"set", checkers.NoLostElements, adds + "1 read [" + others + "]", "although 77 had been added"},
		{"set", checkers.Linearizable, adds + "1 read [" + others + "]", "although 77 had been added"},
		{"set", checkers.NoLostElements, adds + "1 read [" + others + " 77]; 1 read [" + others + "]", "including 77"},
		{"queue", checkers.NoLostElements, strings.Repeat("0 enqueue 7; ", 9) + "1 drain [7 7 7 7 7 7 7 7]", "7 had been inserted 9 times"},
		{"counter", checkers.Counted, "0 add 1; 1 read 1; 1 read nil", "client 0 added 1"},
	} {
		var edn strings.Builder
		for operation := range strings.SplitSeq(c.operations, "; ") {
			w := strings.SplitN(operation, " ", 3)
			for _, typ := range []string{"invoke", "ok"} {
				fmt.Fprintf(&edn, "{:process %s :type :%s :f :%s :value %s}\n", w[0], typ, w[1], w[2])
			}
		}
		h, err := exchange.Import(strings.NewReader(edn.String()), "h")
		require.NoError(t, err)
		in := checkers.Input{History: h}
		options := checkers.JudgeOptions{Values: checkers.Options{Model: c.model}}
		results := checkers.Check(in, []checkers.Claim{c.claim}, checkers.Budget{}, options)
		options.Minimize(in, results, checkers.MinimizeOptions{Time: time.Hour})
		report := ViolationStory(&rundir.Run{History: h, Reading: options.Values}, &results[0], 200)
		assert.Contains(t, report, c.want)
		assert.NotContains(t, report, "as did")
		assert.NotContains(t, report, "no operation had added")
	}
}
