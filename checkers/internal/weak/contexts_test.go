package weak

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// deleteCounts describes a history in which each delete has its own key, with one value.
type deleteCounts struct {
	ignored   int // the value remains
	marked    int // likewise, but the client has recorded a partial context
	effective int // another client sees that the value is gone
	unread    int // nobody reads the key again
}

func (n deleteCounts) input(whole bool) verdict.Input {
	h := &history.History{Lists: []history.List{{1}}}
	var replicas []harness.Replica
	read := history.Op{F: history.ReadAll}
	add := func(keys int, final history.List, ops ...history.Op) {
		for range keys {
			for _, o := range append([]history.Op{{F: history.Write, Arg: 1}, read}, ops...) {
				o.Key = int32(len(h.Keys))
				o.Outcome = history.OK
				o.Call = int64(2 * len(h.Ops))
				o.Return = o.Call + 1
				h.Ops = append(h.Ops, o)
			}
			h.Keys = append(h.Keys, "k")
			replicas = append(replicas, harness.Replica{Present: final != nil, Values: final})
		}
	}

	del := history.Op{F: history.Delete}
	partial := del
	partial.SetPartialContext()
	add(n.ignored, history.List{1}, del, read)
	add(n.marked, history.List{1}, partial, read)
	add(n.effective, nil, del, history.Op{F: history.ReadAll, Process: 1, Out: history.Nil})
	add(n.unread, nil, del)
	return verdict.Input{History: h, Account: &harness.Account{WholeContexts: whole}, Replicas: [][]harness.Replica{replicas}}
}

func TestOnlyADeclaredContextProvesThatADeleteWasIgnored(t *testing.T) {
	for name, c := range map[string]struct {
		deletes deleteCounts
		whole   bool
		want    verdict.Verdict
	}{
		"declared":                  {deleteCounts{ignored: 1}, true, verdict.Broken},
		"declared, with exceptions": {deleteCounts{marked: 100}, true, verdict.Held},
		"not among the exceptions":  {deleteCounts{marked: 100, ignored: 1}, true, verdict.Broken},
		"undeclared":                {deleteCounts{ignored: 1}, false, verdict.Held},
		"undeclared, many keys":     {deleteCounts{ignored: 1, unread: 100}, false, verdict.Held},
		"undeclared, some work":     {deleteCounts{ignored: 50, effective: 50}, false, verdict.Held},
		"undeclared, none works":    {deleteCounts{ignored: 50}, false, verdict.Unknown},
		"undeclared, a stale read":  {deleteCounts{ignored: 50, effective: 1}, false, verdict.Unknown},
	} {
		for _, check := range []verdict.Checker{FreshReadsWith(verdict.Options{}), NoLostWritesWith(DurabilityOptions{})} {
			res := check(c.deletes.input(c.whole), verdict.Budget{})
			require.Equal(t, c.want, res.Verdict, "%s, %s: %s", name, res.Claim, res.Reason)
			require.Equal(t, c.want == verdict.Unknown, res.Unexplained, name)
		}
	}
}

func TestARedirectedDeleteMayLackItsContextDuringAFault(t *testing.T) {
	for name, c := range map[string]struct {
		server     int
		faultStart int64
		lacks      bool
	}{
		"redirected, during a fault": {server: 1, faultStart: 15, lacks: true},
		"redirected, before a fault": {server: 1, faultStart: 50},
		"direct, during a fault":     {server: 0, faultStart: 15},
	} {
		h := &history.History{
			Ops: []history.Op{
				{F: history.ReadAll, Outcome: history.OK, Call: 0, Return: 10},
				{F: history.Delete, Outcome: history.OK, Call: 20, Return: 30},
			},
			Faults: []history.Fault{{Nodes: []int{1}, Start: c.faultStart, End: 100}},
		}
		for i := range h.Ops {
			h.Ops[i].ServedBy(c.server)
		}

		require.Equal(t, c.lacks, lackingContext(h)[1], name)
	}
}
