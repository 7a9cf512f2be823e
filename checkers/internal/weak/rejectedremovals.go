package weak

import (
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// A removal that was rejected as absent promises nothing. This file keeps a node that has stopped removing from
// passing for that reason.

// manyRejections is how many needless rejections in a row a stale replica is unlikely to explain.
const manyRejections = 10

// DoubtRejectedRemovals makes a held result unknown if some node ends the history by rejecting removals of values that
// it serves itself. Counts are no proof, so they never break the claim.
func DoubtRejectedRemovals(h *history.History, res verdict.Result) verdict.Result {
	if res.Verdict != verdict.Held {
		return res
	}

	records := removalsByNode(h)
	for _, node := range slices.Sorted(maps.Keys(records)) {
		if doubt := records[node].doubt(node); doubt != "" {
			return verdict.Result{
				Claim: res.Claim, Key: -1, Checked: res.Checked, Code: code.NoEvidence, Unexplained: true, Reason: doubt,
			}
		}
	}
	return res
}

// A removalRecord says how a node has answered removals.
type removalRecord struct {
	acknowledged bool
	// needless counts, since the last acknowledged removal, the rejected ones whose value is in both the previous and
	// the next read at the node.
	needless int
	// certain counts those of them that no single copy could have rejected; see [nodeView.certainlyNeedless].
	certain int
}

// doubt returns why the node may be unable to remove, or "". If it has never removed anything, a single certain
// rejection is all the evidence that there is, so a short run cannot pass for lack of more.
func (r removalRecord) doubt(node int16) string {
	switch {
	case !r.acknowledged && r.certain > 0:
		return fmt.Sprintf("node %d may be unable to remove: it has acknowledged no removal, and has rejected %d "+
			"as absent although it returned the value before and after each", node, r.certain)
	case r.needless >= manyRejections:
		return fmt.Sprintf("node %d may have stopped removing: since its last acknowledged removal, it has rejected %d "+
			"as absent although it returned the value before and after each", node, r.needless)
	}
	return ""
}

// A keyAtNode is what one node serves of a key.
type keyAtNode struct {
	node int16
	key  int32
}

// A nodeView has the last read of a key at a node, and the removals that the node has rejected since.
type nodeView struct {
	values   history.List
	readEnd  int64
	rejected []*history.Op
}

// removalsByNode returns nil if no removal was rejected as absent.
func removalsByNode(h *history.History) map[int16]removalRecord {
	if !slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.FoundAbsent() }) {
		return nil
	}

	writes := countWrites(h)
	views := map[keyAtNode]nodeView{}
	records := map[int16]removalRecord{}
	for i := range h.Ops {
		o := &h.Ops[i]
		if o.Outcome != history.OK || o.Node < 0 {
			continue
		}

		at := keyAtNode{o.Node, o.Key}
		seen := views[at]
		switch {
		case o.F == history.Read, o.F == history.ReadAll:
			values := valuesRead(h, o)
			record := records[o.Node]
			record.needless += seen.contradictedBy(values)
			record.certain += seen.certainlyNeedless(o, values, writes)
			records[o.Node] = record
			views[at] = nodeView{values: values, readEnd: o.Return}
		case o.FoundAbsent():
			seen.rejected = append(seen.rejected, o)
			views[at] = seen
		case o.F == history.Delete, o.F == history.Remove:
			records[o.Node] = removalRecord{acknowledged: true}
		}
	}
	return records
}

// contradictedBy counts the rejected removals whose value the next read has too.
func (v nodeView) contradictedBy(next history.List) (n int) {
	for _, removal := range v.rejected {
		remains := func(value history.Value) bool {
			return (removal.F == history.Delete || removal.Arg == value) && slices.Contains(next, value)
		}
		if slices.ContainsFunc(v.values, remains) {
			n++
		}
	}
	return n
}

// certainlyNeedless is [nodeView.contradictedBy] without the rejections that a linearizable store may give: those that
// overlap either read, and those of a value that may have been removed and written again.
func (v nodeView) certainlyNeedless(next *history.Op, values history.List, writes map[valueOfKey]int) int {
	if len(v.rejected) == 0 {
		return 0
	}

	between := func(removal *history.Op) bool { return v.readEnd < removal.Call && removal.Return < next.Call }
	writtenOnce := func(value history.Value) bool { return writes[valueOfKey{next.Key, value}] == 1 }

	v.rejected = xslices.Filter(v.rejected, between)
	return v.contradictedBy(xslices.Filter(values, writtenOnce))
}

type valueOfKey struct {
	key   int32
	value history.Value
}

// countWrites counts the operations that may have stored each value.
func countWrites(h *history.History) map[valueOfKey]int {
	writes := map[valueOfKey]int{}
	for i := range h.Ops {
		o := &h.Ops[i]
		if o.Outcome == history.Fail {
			continue
		}

		switch o.F {
		case history.Write, history.Add, history.Append:
			writes[valueOfKey{o.Key, o.Arg}]++
		case history.CAS:
			writes[valueOfKey{o.Key, o.Arg2}]++
		}
	}
	return writes
}

func valuesRead(h *history.History, read *history.Op) history.List {
	if list, isList := seenList(h, read); isList || read.Out == history.Nil {
		return list
	}
	return history.List{read.Out}
}
