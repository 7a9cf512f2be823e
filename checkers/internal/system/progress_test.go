package system

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func TestProgresses(t *testing.T) {
	const s = int64(time.Second)
	kill := func(end int64, nodes ...int) history.Fault { return history.Fault{Nodes: nodes, Start: s, End: end} }
	cut := history.Fault{Nodes: []int{0, 1, 2}, Start: s, End: 10 * s, Partition: &history.Partition{Links: []history.Link{{From: 0, To: 2}, {From: 1, To: 2}}}}
	type op = history.Op
	cases := map[string]struct {
		fault  history.Fault
		fails  func(op) bool
		want   verdict.Verdict
		reason string
	}{
		"the minority fails":     {cut, func(o op) bool { return o.Node == 2 && o.Call < 10*s }, verdict.Held, "stood still for 9"},
		"an election":            {kill(10*s, 2), func(o op) bool { return o.Call < 3*s }, verdict.Held, ""},
		"waits for healing":      {cut, func(o op) bool { return o.Call < 10*s }, verdict.Broken, "no node but n2"},
		"serves, then hangs":     {cut, func(o op) bool { return o.Node == 1 && o.Call > 12*s }, verdict.Broken, "node 1 was stuck"},
		"one key takes no write": {cut, func(o op) bool { return o.Key == 4 && o.F == history.Write }, verdict.Broken, "writes was served"},
		"no majority":            {kill(10*s, 1, 2), func(o op) bool { return o.Call < 10*s }, verdict.Unknown, "survivable"},
		"healed too soon":        {kill(3*s, 2), func(op) bool { return false }, verdict.Unknown, "--freeze"},
	}
	for _, name := range slices.Sorted(maps.Keys(cases)) {
		c := cases[name]
		h := &history.History{Keys: []string{"a", "b", "c", "d", "e"}, Faults: []history.Fault{c.fault}}
		for i := range int64(1000) {
			o := op{F: []history.F{history.Read, history.Write}[i%2], Node: int16(i % 3), Key: int32(i % 5), Call: i * s / 50, Return: i*s/50 + 1000, Outcome: history.OK}
			if c.fails(o) {
				o.Outcome = history.Fail
			}
			h.Ops = append(h.Ops, o)
		}
		res := ProgressesWith(ProgressOptions{Survives: 1})(verdict.Input{History: h, Account: &harness.Account{OpTimeout: time.Second}}, verdict.Budget{})
		require.Equal(t, c.want, res.Verdict, "%s: %s", name, res.Reason)
		require.Contains(t, res.Reason, c.reason, name)
	}
}
