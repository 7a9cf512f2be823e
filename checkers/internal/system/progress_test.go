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

func TestACutLinkBelongsToBothEnds(t *testing.T) {
	between := func(a, b []int) (links []history.Link) {
		for _, from := range a {
			for _, to := range b {
				links = append(links, history.Link{From: from, To: to})
			}
		}
		return links
	}
	for _, c := range []struct {
		name         string
		links        []history.Link
		down, faulty []int
	}{
		{name: "none"},
		{name: "one link", links: between([]int{3}, []int{1}), faulty: []int{1, 3}},
		{name: "an isolated node", links: between([]int{0}, []int{1, 2, 3, 4}), faulty: []int{0}},
		{name: "a minority", links: between([]int{2, 3, 4}, []int{0, 1}), faulty: []int{0, 1}},
		{name: "a bridge", links: between([]int{0, 1}, []int{3, 4}), faulty: []int{0, 1, 3, 4}},
		{name: "a link to a node that is down", links: between([]int{3}, []int{1}), down: []int{1}},
		{name: "a link to the clients", links: between([]int{-1}, []int{2}), faulty: []int{2}},
	} {
		require.Equal(t, c.faulty, cutOff(c.links, c.down, []int{0, 1, 2, 3, 4}), c.name)
	}
}

func TestProgresses(t *testing.T) {
	const s = int64(time.Second)
	kill := func(end int64, nodes ...int) history.Fault { return history.Fault{Nodes: nodes, Start: s, End: end} }
	cut := history.Fault{Nodes: []int{0, 1, 2}, Start: s, End: 10 * s, Partition: &history.Partition{Links: []history.Link{{From: 0, To: 2}, {From: 1, To: 2}}}}
	bridge := cut
	bridge.Partition = &history.Partition{Links: []history.Link{{From: 0, To: 2}, {From: 2, To: 0}}}
	type op = history.Op
	cases := map[string]struct {
		fault  history.Fault
		fails  func(op) bool
		want   verdict.Verdict
		reason string
	}{
		"the minority fails":     {cut, func(o op) bool { return o.Node == 2 && o.Call < 10*s }, verdict.Held, "remained unchanged for 9"},
		"an election":            {kill(10*s, 2), func(o op) bool { return o.Call < 3*s }, verdict.Held, ""},
		"waits for healing":      {cut, func(o op) bool { return o.Call < 10*s }, verdict.Broken, "no node except n2"},
		"serves, then hangs":     {cut, func(o op) bool { return o.Node == 1 && o.Call > 12*s }, verdict.Broken, "node 1 stalled"},
		"one key takes no write": {cut, func(o op) bool { return o.Key == 4 && o.F == history.Write }, verdict.Broken, "writes was served"},
		"one end of a bridge":    {bridge, func(o op) bool { return o.Node == 0 && o.Call < 10*s }, verdict.Unknown, "tolerated faults"},
		"its other end":          {bridge, func(o op) bool { return o.Node == 2 && o.Call < 10*s }, verdict.Unknown, "tolerated faults"},
		"no majority":            {kill(10*s, 1, 2), func(o op) bool { return o.Call < 10*s }, verdict.Unknown, "tolerated faults"},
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

func TestProgressIsWeighedAgainstChance(t *testing.T) {
	// A row is the calls at one node, one a second: "." is served, "x" fails, and "o" is a failure
	// of the other kind of call.
	const eighth = ".x......x......."
	for _, c := range []struct {
		name string
		rows []string
		want verdict.Verdict
	}{
		{"contention", []string{eighth, "xxx."}, verdict.Held},
		{"bad luck", []string{eighth, "xxxxxxxxx"}, verdict.Unknown},
		{"more than bad luck", []string{eighth, "xxxxxxxxxx"}, verdict.Broken},
		{"both", []string{eighth, "xxxxxxxxx", "xxxxxxxxxx"}, verdict.Broken},
		{"the other kind is unlucky", []string{eighth, "oooo"}, verdict.Broken},
		{"an outage does not excuse itself", []string{"........", ".xxxx..."}, verdict.Broken},
		{"nor do calls that are never served again", []string{"........", "xxxx", "xx"}, verdict.Broken},
	} {
		for _, kinds := range [][2]history.F{{history.Read, history.Write}, {history.Write, history.Read}} {
			h := &history.History{Keys: []string{"a", "b", "c"}}
			for second := range len(eighth) {
				for node, row := range c.rows {
					if second >= len(row) {
						continue
					}
					at := int64(second) * int64(time.Second)
					o := history.Op{F: kinds[0], Node: int16(node), Key: int32(node), Call: at, Return: at + 1000, Outcome: history.Fail}
					switch row[second] {
					case '.':
						o.Outcome = history.OK
					case 'o':
						o.F = kinds[1]
					}
					h.Ops = append(h.Ops, o)
				}
			}
			res := ProgressesWith(ProgressOptions{})(verdict.Input{History: h, Account: &harness.Account{OpTimeout: time.Second}}, verdict.Budget{})
			require.Equal(t, c.want, res.Verdict, "%s: %s", c.name, res.Reason)
			require.Positive(t, res.Checked, "%s: a run would leave the claim out unless it was named", c.name)
		}
	}
}

// However long a fault stands, and whenever a client comes upon it.
func TestAStuckNodeIsNeverHeld(t *testing.T) {
	const timeout, tick = int64(time.Second), int64(time.Second / 10)
	for _, hangs := range []int64{timeout, timeout / 2, tick} {
		for stands := 2 * timeout; stands <= 6*timeout; stands += tick {
			for late := int64(0); late < hangs; late += tick {
				// Node 0 serves reads all the time; node 1 takes no write while node 2 is down.
				h := &history.History{Keys: []string{"a", "b"}, Faults: []history.Fault{{Nodes: []int{2}, End: stands}}}
				for at := int64(0); at < stands+timeout; at += tick {
					h.Ops = append(h.Ops, history.Op{F: history.Read, Call: at, Return: at + 1000, Outcome: history.OK})
					if at < stands && at%hangs == late {
						h.Ops = append(h.Ops, history.Op{F: history.Write, Node: 1, Key: 1, Call: at, Return: at + hangs, Outcome: history.Fail})
					}
				}
				res := ProgressesWith(ProgressOptions{Survives: 1})(verdict.Input{History: h, Account: &harness.Account{OpTimeout: time.Second}}, verdict.Budget{})
				require.NotEqual(t, verdict.Held, res.Verdict, "stuck for %v: %s", time.Duration(stands), res.Reason)
				if stands >= 5*timeout {
					require.Equal(t, verdict.Broken, res.Verdict, res.Reason)
				}
			}
		}
	}
}

func TestASlowElectionIsNoViolation(t *testing.T) {
	const s = int64(time.Second)
	for _, c := range []struct {
		name           string
		outage, healed int64
		want           verdict.Verdict
	}{
		{"service resumes within the bound", 7 * s, 30 * s, verdict.Held},
		{"the fault ends first", 30 * s, 8 * s, verdict.Unknown},
		{"the bound passes", 25 * s, 30 * s, verdict.Broken},
	} {
		h := &history.History{Faults: []history.Fault{{Nodes: []int{2}, Start: s, End: c.healed}}}
		for i := range int64(2000) {
			o := history.Op{F: []history.F{history.Read, history.Write}[i%2], Node: int16(i % 3), Key: int32(i / 340), Call: i * s / 50, Return: i*s/50 + 1000, Outcome: history.OK}
			if o.Call > s && o.Call < min(c.outage, c.healed) {
				o.Outcome = history.Fail
			}
			h.Ops, h.Keys = append(h.Ops, o), append(h.Keys, "k")
		}
		in := verdict.Input{History: h, Account: &harness.Account{OpTimeout: time.Second}}
		res := ProgressesWith(ProgressOptions{Survives: 1, Recovery: 20 * time.Second})(in, verdict.Budget{})
		require.Equal(t, c.want, res.Verdict, "%s: %s", c.name, res.Reason)
	}
}
