package harness

import (
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// targetsPerNode bounds the values that each node is asked to remove. There are several, because a node may be unable
// to remove only some, such as those that another node has written or that it has loaded from its disk.
const targetsPerNode = 8

// A removalPlan has the values that a [removalProber] removes at one node.
type removalPlan struct {
	node    int
	targets []removalTarget
}

// A removalTarget is the value of a key, or one element of a set.
type removalTarget struct {
	removal history.Op
	read    *keyProbe
	// insertion stores the value first. It is nil for a value that the run has left.
	insertion *history.Op
	// lastResort means that the target is tried only if the node has served none of the others.
	lastResort bool
}

// isIn reports whether an answer has something for the removal to remove.
func (t removalTarget) isIn(seen *Replica) bool {
	if t.removal.F == history.Remove {
		return slices.Contains(seen.Values, t.removal.Arg)
	}
	return seen.Present
}

// answeringMembers omits the members that answered no final read. Other claims cover them.
func answeringMembers(members []int, final *Result) (answering []int) {
	for i, node := range members {
		if i < len(final.FinalReads) && final.FinalReads[i] != nil {
			answering = append(answering, node)
		}
	}
	return answering
}

// planRemovals divides the values that a run has left among the members that have rejected a removal as absent.
func planRemovals(h *history.History, w *Workload, members []int, final *Result) (plans []removalPlan) {
	var rejected *history.Op
	for _, node := range members {
		byNode := func(o history.Op) bool { return o.FoundAbsent() && o.Outcome == history.OK && int(o.Node) == node }
		if i := slices.IndexFunc(h.Ops, byNode); i >= 0 {
			rejected = &h.Ops[i]
			plans = append(plans, removalPlan{node: node})
		}
	}
	if rejected == nil {
		return nil
	}

	reads := removableKeys(h, w, rejected.F)
	if len(reads) == 0 {
		return nil
	}

	targets := settledTargets(rejected, reads, final)
	for i, target := range targets[:min(len(targets), targetsPerNode*len(plans))] {
		plan := &plans[i%len(plans)]
		plan.targets = append(plan.targets, target)
	}

	// A node for which no value is left gets a new one, through another member, as most of its values have come.
	value := highestValue(h)
	for i := len(targets); i < len(plans); i++ {
		value++
		writer := members[(slices.Index(members, plans[i].node)+1)%len(members)]
		plans[i].targets = []removalTarget{newTarget(rejected, reads[i%len(reads)], writer, value)}
	}

	// A store without repair may never pass a value on, so a node finally gets one that is written through itself.
	for i := range plans {
		value++
		own := newTarget(rejected, reads[i%len(reads)], plans[i].node, value)
		own.lastResort = true
		plans[i].targets = append(plans[i].targets, own)
	}
	return plans
}

// removableKeys returns the reads of the keys from which the workload has removed.
func removableKeys(h *history.History, w *Workload, removal history.F) []*keyProbe {
	removable := map[int32]bool{}
	for i := range h.Ops {
		if h.Ops[i].F == removal {
			removable[h.Ops[i].Key] = true
		}
	}
	return slices.DeleteFunc(probesOf(h, w), func(p *keyProbe) bool { return !removable[p.key] })
}

// settledTargets returns removals like the given one, for the values on which all replicas and all final reads agree.
// A replica that has never received a value is right to reject its removal.
func settledTargets(like *history.Op, reads []*keyProbe, final *Result) (targets []removalTarget) {
	for _, read := range reads {
		key := int(read.key)
		answered := func(row []Replica) bool { return row != nil && !row[key].Elsewhere }
		i := slices.IndexFunc(final.FinalReads, answered)
		if i < 0 || !agreeOn(final.FinalReads, key) || !agreeOn(final.Replicas, key) {
			continue
		}

		seen := final.FinalReads[i][key]
		removal := history.Op{F: like.F, Key: read.key, Arg: like.Arg}
		if like.F == history.Delete && seen.Present {
			targets = append(targets, removalTarget{removal: removal, read: read})
		}

		if like.F == history.Remove {
			for _, element := range seen.Values {
				removal.Arg = element
				targets = append(targets, removalTarget{removal: removal, read: read})
			}
		}
	}
	return targets
}

// newTarget returns a removal like the given one, for a value that the node writer has yet to store.
func newTarget(like *history.Op, read *keyProbe, writer int, value history.Value) removalTarget {
	target := removalTarget{
		removal:   history.Op{F: like.F, Key: read.key, Arg: like.Arg},
		read:      read,
		insertion: &history.Op{F: history.Write, Key: read.key, Arg: value, Node: int16(writer)},
	}
	if like.F == history.Remove {
		target.insertion.F = history.Add
		target.removal.Arg = value
	}
	return target
}

// highestValue returns the highest value that was written or added, or 0.
func highestValue(h *history.History) (highest history.Value) {
	for i := range h.Ops {
		if o := &h.Ops[i]; o.F == history.Write || o.F == history.Add {
			highest = max(highest, o.Arg)
		}
	}
	return highest
}
