package weak

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func hasMarks(h *history.History) bool {
	return slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.Final() })
}

// markedEnding returns, by key, each reader's last answer among the reads that are marked as final, and those reads.
// Only an answer that follows all acknowledged writes counts. ordered means that the order of a read's elements matters.
func markedEnding(h *history.History, ordered bool) (answers map[int32][]harness.Replica, reads map[int32][]int) {
	written := make(map[int32]int64)
	for _, o := range h.Ops {
		for _, m := range view.Accesses(h, &o) {
			if o.Outcome == history.OK && !m.F.ReadOnly() {
				written[m.Key] = max(written[m.Key], o.Return)
			}
		}
	}

	// An imported history can have many readers and many keys, so only the pairs that occur are stored.
	type pair struct {
		reader [2]int32
		key    int32
	}
	position := make(map[pair]int) // in answers[key]
	answers = make(map[int32][]harness.Replica)
	reads = make(map[int32][]int)

	for i, o := range slices.Backward(h.Ops) {
		if !o.Final() || o.F == history.Poll {
			continue
		}
		for _, m := range view.Accesses(h, &o) {
			if !m.F.ReadOnly() || m.Key < 0 {
				continue
			}

			p := pair{view.FinalReader(&o), m.Key}
			if _, seen := position[p]; !seen {
				position[p] = len(answers[m.Key])
				answers[m.Key] = append(answers[m.Key], harness.Replica{Elsewhere: true})
			}
			answer := &answers[m.Key][position[p]]
			if !answer.Elsewhere { // A later read has answered.
				continue
			}
			if o.Outcome != history.OK || o.Call <= written[m.Key] {
				answer.Unanswered = true
				continue
			}

			present := len(m.List) > 0 || (m.F == history.Read && m.Value != history.Nil)
			*answer = harness.Replica{Present: present, Value: m.Value, Values: m.List}
			if !ordered && o.F == history.ReadAll && present {
				answer.Values = slices.Sorted(slices.Values(m.List))
			}
			reads[m.Key] = append(reads[m.Key], i)
		}
	}
	return answers, reads
}

// markedLog: a send is lost if the final polls of every reader cover its offset, and none returns it.
func (d *durability) markedLog(k view.KeyView, sends []int, l *keyLoss) {
	logs := view.FinalLogs(d.h, k)
	l.acknowledged = len(sends)
	l.end.conclusive = true
	claimed := make(map[record]bool) // one record accounts for one send
	for _, send := range sends {
		r := record{d.h.Ops[send].Out, d.h.Ops[send].Arg}
		proof := []int{send}
		survived := false
		for _, log := range logs {
			poll, found := log.Find(r.offset, r.value)
			proof = append(proof, poll)
			survived = survived || found
		}

		switch {
		case survived && !claimed[r]:
			claimed[r] = true
		case len(logs) == 0 || slices.Contains(proof, -1):
			l.lacking = "some reader has no final poll that reaches " + view.Describe(d.h, send) +
				": poll until the result is empty"
		default:
			l.miss(send, func() string { return offsetLost })
			if l.missing == 1 {
				l.proof = view.Sorted(proof...)
			}
		}
	}
}
