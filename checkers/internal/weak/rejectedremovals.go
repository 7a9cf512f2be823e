package weak

import (
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// A removal that was rejected as absent promises nothing. This file keeps a node that has stopped removing from
// passing for that reason.

// manyRejections is how many needless rejections in a row a stale replica is unlikely to explain.
const manyRejections = 10

// DoubtRejectedRemovals makes a held result unknown if some node ends the run by rejecting removals of values that it
// serves itself. A rejection promises nothing, so it never breaks the claim.
func DoubtRejectedRemovals(in verdict.Input, res verdict.Result) verdict.Result {
	if res.Verdict != verdict.Held {
		return res
	}

	doubt := whyUnableToRemove(in)
	if doubt == "" {
		return res
	}
	return verdict.Result{
		Claim: res.Claim, Key: -1, Checked: res.Checked, Code: code.NoEvidence, Unexplained: true, Reason: doubt,
	}
}

// whyUnableToRemove returns the evidence that some node cannot remove, or "". The runner's probe of a node is decisive.
// Without one, as in an imported history, only counts remain.
func whyUnableToRemove(in verdict.Input) string {
	needless := needlessRejections(in.History)
	if in.Account != nil {
		for _, probe := range in.Account.RemovalProbes {
			if !probe.Acknowledged {
				return fmt.Sprintf("node %d has stopped removing: after the run, it kept serving a new value, and "+
					"rejected every removal of it as absent", probe.Node)
			}
			delete(needless, int16(probe.Node))
		}
	}

	for _, node := range slices.Sorted(maps.Keys(needless)) {
		if needless[node] >= manyRejections {
			return fmt.Sprintf("node %d may have stopped removing: since its last acknowledged removal, it has rejected "+
				"%d as absent although it returned the value before and after each", node, needless[node])
		}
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
	rejected []*history.Op
}

// needlessRejections counts, for each node and since its last acknowledged removal, the rejected removals whose value
// is in both the previous and the next read at that node.
func needlessRejections(h *history.History) map[int16]int {
	if !slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.FoundAbsent() }) {
		return nil
	}

	views := map[keyAtNode]nodeView{}
	needless := map[int16]int{}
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
			needless[o.Node] += seen.contradictedBy(values)
			views[at] = nodeView{values: values}
		case o.FoundAbsent():
			seen.rejected = append(seen.rejected, o)
			views[at] = seen
		case o.F == history.Delete, o.F == history.Remove:
			delete(needless, o.Node)
		}
	}
	return needless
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

func valuesRead(h *history.History, read *history.Op) history.List {
	if list, isList := seenList(h, read); isList || read.Out == history.Nil {
		return list
	}
	return history.List{read.Out}
}
