package kafka

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// anomaly is a kind of violation. The first kind that occurs is reported, since the later ones
// often follow from it.
type anomaly int

const (
	invalidOffset anomaly = iota
	inconsistentOffsets
	duplicate
	abortedRead
	phantom
	precommittedRead
	circularRead
	nonmonotonicPollInside
	nonmonotonicPoll
	skipInside
	skip
	lostWrite
	nonmonotonicSendInside
	nonmonotonicSend
	anomalies // their number
)

var definitions = [anomalies]struct {
	code       code.Code
	name, rule string
}{
	invalidOffset:          {code.InvalidOffset, "invalid-offset", "an offset is a non-negative integer"},
	inconsistentOffsets:    {code.DuplicateOffset, "inconsistent-offsets", "an offset holds one record"},
	duplicate:              {code.Duplicate, "duplicate", "a send appends its record once"},
	abortedRead:            {code.G1a, "G1a", "a record whose send failed is never delivered"},
	phantom:                {code.UnwrittenValue, "phantom", "a poll returns only records that were sent"},
	precommittedRead:       {code.DirtyRead, "precommitted-read", "a record is not delivered before its transaction commits"},
	circularRead:           {code.G1c, "G1c", "a transaction commits before any other one receives its records"},
	nonmonotonicPollInside: {code.NonMonotonicRead, "int-nonmonotonic-poll", "offsets increase within the polls of one transaction"},
	nonmonotonicPoll:       {code.NonMonotonicRead, "nonmonotonic-poll", "a consumer continues where its last poll ended"},
	skipInside:             {code.SkippedRecord, "int-poll-skip", "a poll skips no record"},
	skip:                   {code.SkippedRecord, "poll-skip", "a consumer skips no record between two polls"},
	lostWrite:              {code.LostWrite, "lost-write", "consumers do not move past a committed record before one of them has received it"},
	nonmonotonicSendInside: {code.OutOfOrder, "int-nonmonotonic-send", "the sends of one transaction are appended in order"},
	nonmonotonicSend:       {code.OutOfOrder, "nonmonotonic-send", "a send gets an offset above every offset reported before it began"},
}

// finding counts the violations of one kind and keeps the first.
type finding struct {
	count int
	key   int32
	ops   []int
	why   string
}

// none stands for no operation, and for no transaction.
const none = -1

// transaction is a batch, or an operation that belongs to none.
type transaction struct {
	first int // operation
	// A transaction of unknown outcome has committed if one of its records was delivered:
	// proof is then that send and the poll.
	committed bool
	proof     []int
}

type analysis struct {
	final map[keyValue]bool // see readBack

	h     *history.History
	ties  *view.Ties
	txns  []transaction
	txnOf []int // by operation
	logs  []*partition
	found [anomalies]finding
	// unanswered are the polls of unknown outcome and result that may have read any key.
	unanswered []int

	committed, delivered int // records
	unseen               finding

	// chosen and guesses have the sends of records that several can have appended; see senders.go.
	chosen, guesses map[position]int
	next            *choice
}

// Recorded reports whether a history has operations in the form of a Kafka client's.
func Recorded(h *history.History) bool {
	return slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.Part() > 0 && o.F != history.Dequeue })
}

// Check is the checker of [verdict.ConsistentLog]. A committed record that no consumer has reached
// makes the verdict unknown: it may be lost, or the consumers may be behind.
func Check(in verdict.Input, b verdict.Budget) verdict.Result {
	return decide(verdict.ConsistentLog, in.History, readBack(in), b)
}

// CheckLost judges [verdict.NoLostElements]: whether every committed record was delivered.
func CheckLost(h *history.History, b verdict.Budget) verdict.Result {
	return decide(verdict.NoLostElements, h, nil, b)
}

// A keyValue is the value of a record in one log.
type keyValue struct {
	key   int32
	value history.Value
}

// readBack returns the records in the final reads of a run, which take the place of a last poll of each log.
func readBack(in verdict.Input) map[keyValue]bool {
	found := map[keyValue]bool{}
	for _, row := range in.FinalReads {
		for key, state := range row {
			for _, v := range state.Values {
				found[keyValue{int32(key), v}] = true
			}
		}
	}
	return found
}

func decide(claim verdict.Claim, h *history.History, final map[keyValue]bool, b verdict.Budget) verdict.Result {
	res, fit := view.Answer(claim, h)
	if !fit {
		return res
	}
	for i := range h.Ops {
		if f := h.Ops[i].F; f != history.Send && f != history.Poll {
			return view.Unsuitable(claim,
				fmt.Sprintf("operation %d is a %s, but this claim applies only to the sends and polls of logs", i, f))
		}
	}
	ties := view.TiesOf(h)
	s := senderSearch{step: view.Steps(claim, b)}
	s.judge = func(chosen map[position]int) (verdict.Result, *choice, map[position]int) {
		a := analyze(h, ties, chosen, final)
		if claim == verdict.NoLostElements {
			a.found = [anomalies]finding{lostWrite: a.found[lostWrite]}
		}
		return a.result(res), a.next, a.guesses
	}
	return s.extend(map[position]int{})
}

func analyze(h *history.History, ties *view.Ties, chosen map[position]int, final map[keyValue]bool) *analysis {
	a := &analysis{h: h, final: final, ties: ties, txnOf: make([]int, len(h.Ops)), chosen: chosen, guesses: map[position]int{}}
	for i := range h.Ops {
		o := &h.Ops[i]
		if !h.ContinuesBatch(i) {
			a.txns = append(a.txns, transaction{first: i})
		}
		a.txnOf[i] = len(a.txns) - 1
		if o.Outcome == history.OK || o.Out == history.Absent {
			a.txn(i).committed = true
		}
		if unanswered(o) && h.KeyName(o.Key) == "" {
			a.unanswered = append(a.unanswered, i)
		}
	}
	for _, k := range view.ByKey(h.Ops) {
		a.logs = append(a.logs, a.rebuild(k))
	}
	for _, l := range a.logs { // only now is it known which transactions committed
		l.complete()
		l.checkPolls()
		l.checkDelivery()
		l.checkSendOrder()
		l.noteChoices()
	}
	a.checkCommitOrder()
	return a
}

func (a *analysis) txn(op int) *transaction { return &a.txns[a.txnOf[op]] }

// add counts a violation. Only the first one is put into words.
func (f *finding) add(key int32, report func() (ops []int, why string)) {
	if f.count++; f.count == 1 {
		f.key = key
		f.ops, f.why = report()
	}
}

func (a *analysis) result(res verdict.Result) verdict.Result {
	res.Checked = a.committed
	var others []string
	for kind := range anomalies {
		f, d := &a.found[kind], definitions[kind]
		switch res.Violations += f.count; {
		case f.count == 0:
		case res.Verdict == verdict.Broken:
			others = append(others, textfmt.Count(f.count)+" "+d.name)
		default:
			res.Verdict, res.Key, res.Rule = verdict.Broken, f.key, d.rule+" ("+d.name+")"
			res.Ops = view.Sorted(slices.DeleteFunc(f.ops, func(op int) bool { return op == none })...)
			res.Code, res.Reason = d.code, fmt.Sprintf("%s on %s: %s", d.name, view.KeyText(a.h, f.key), f.why)
			if f.count > 1 {
				others = append(others, textfmt.Count(f.count-1)+" more "+d.name)
			}
		}
	}
	switch {
	case others != nil:
		res.Reason += "; also " + textfmt.List(others)
	case res.Verdict == verdict.Broken:
	case a.unseen.count > 0:
		res.Code, res.Reason = code.NoEvidence, fmt.Sprintf("unseen: no committed poll returned %s of %s, first on %s: %s", textfmt.Count(a.unseen.count),
			textfmt.Plural(a.committed, "committed record"), view.KeyText(a.h, a.unseen.key), a.unseen.why)
	case a.delivered == 0:
		res.Code, res.Reason = code.NoEvidence, "no record was committed and polled"
	default:
		res.Verdict, res.Reason = verdict.Held, textfmt.Plural(a.committed, "committed record")+", all delivered"
		if res.Claim == verdict.ConsistentLog {
			res.Reason += " in order, each at one offset"
		}
	}
	return res
}

// did says what an operation did: "client 0 sent 21 to offset 1".
func (a *analysis) did(op int) string {
	o := &a.h.Ops[op]
	return fmt.Sprintf("client %d %s", o.Process, optext.Did(a.h, o))
}

// Evidence returns the operations of a violation and what it takes to judge them by themselves:
// the sends of the records that they polled.
func Evidence(h *history.History, ops []int) []int {
	type sent struct {
		key   int32
		value history.Value
	}
	polled := make(map[sent]bool)
	for _, i := range ops {
		if o := &h.Ops[i]; o.F == history.Poll {
			seen, _ := h.Polled(o)
			for n := range seen.Len() {
				_, value := seen.At(n)
				polled[sent{o.Key, value}] = true
			}
		}
	}
	all := slices.Clone(ops)
	for i := range h.Ops {
		if o := &h.Ops[i]; o.F == history.Send && polled[sent{o.Key, o.Arg}] {
			all = append(all, i)
		}
	}
	return view.Sorted(all...)
}
