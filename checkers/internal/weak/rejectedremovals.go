package weak

import (
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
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

	needless, total := needlessRejections(in.History)
	if doubt := whyUnableToRemove(in.Account, needless); doubt != "" {
		return verdict.Result{
			Claim: res.Claim, Key: -1, Checked: res.Checked, Code: code.NotRemoving, Unexplained: true, Reason: doubt,
		}
	}

	// Like errors, occasional rejections lose no write. Unlike errors, they are counted as ok, and would go unnoticed.
	if total >= manyRejections && res.Claim == verdict.NoLostWrites {
		res.Reason += fmt.Sprintf("; at least %d removals were rejected as absent although their node served the value", total)
	}
	return res
}

// whyUnableToRemove returns the evidence that some node cannot remove, or "". The runner's probe of a node is decisive,
// and one that fails clears no rejection. Without a probe, as in an imported history, only counts remain.
func whyUnableToRemove(account *harness.Account, needless map[int16]int) string {
	if account != nil {
		for _, probe := range account.RemovalProbes {
			rejections := needless[int16(probe.Node)]
			switch {
			case probe.Inconclusive == "" && !probe.Acknowledged:
				return fmt.Sprintf("node %d may be unable to remove: for %s after the run, it served a value of key %q, "+
					"but rejected its removal as absent", probe.Node, textfmt.Span(account.Settle), probe.Key)
			case probe.Inconclusive != "" && rejections > 0:
				return fmt.Sprintf("node %d may have stopped removing: since its last acknowledged removal, it has rejected "+
					"%d as absent although it served the value, and it could not be probed after the run: %s",
					probe.Node, rejections, probe.Inconclusive)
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

// needlessRejections counts the rejected removals whose value is in both the previous and the next read at their node.
// The count of each node begins at its last acknowledged removal.
func needlessRejections(h *history.History) (needless map[int16]int, total int) {
	if !slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.FoundAbsent() }) {
		return nil, 0
	}

	views := map[keyAtNode]nodeView{}
	needless = map[int16]int{}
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
			n := seen.contradictedBy(values)
			needless[o.Node] += n
			total += n
			views[at] = nodeView{values: values}
		case o.FoundAbsent():
			seen.rejected = append(seen.rejected, o)
			views[at] = seen
		case o.F == history.Delete, o.F == history.Remove:
			delete(needless, o.Node)
		}
	}
	return needless, total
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
