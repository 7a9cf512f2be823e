package weak

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// A record is an entry of a log.
type record struct{ offset, value history.Value }

func (r record) compare(other record) int {
	if r.offset != other.offset {
		return cmp.Compare(r.offset, other.offset)
	}
	return cmp.Compare(r.value, other.value)
}

// knownRecord is a record that was acknowledged or polled. Operations are indices into History.Ops.
type knownRecord struct {
	record
	send     int32
	witness  int32 // the send or poll that returned it first
	lastPoll int32 // the last poll that returned it, or -1
}

// lostRecords checks no-lost-element on a log. A record is lost if the last poll that covers its offset
// lacks it, and began after the record was acknowledged or polled. Polls before healed show no loss.
// O((n + m) log n) for m polled records.
func lostRecords(h *history.History, k view.KeyView, healed int64) (t tally) {
	polls := opsOf(k, history.OK, history.Poll)
	records := knownRecords(h, k, polls)
	judged := make(skips, len(records)+1)
	for _, op := range slices.Backward(polls) {
		poll := &h.Ops[op]
		if poll.Call < healed {
			break
		}
		reach := reachOf(h, poll)
		at := sort.Search(len(records), func(n int) bool { return records[n].offset >= poll.Arg })
		for at = judged.next(at); at < len(records) && records[at].offset <= reach; at = judged.next(at) {
			judged[at] = 1
			r := &records[at]
			present := int(r.lastPoll) >= op
			switch {
			case present && h.Ops[r.send].Outcome == history.OK:
				t.checked++
			case !present && h.Ops[r.witness].Return < poll.Call:
				t.checked++
				t.add(k.Key, func() (code.Code, []int, string) { return describeLostRecord(h, records, at, op) })
			}
		}
	}
	return t
}

func describeLostRecord(h *history.History, records []knownRecord, at, poll int) (code.Code, []int, string) {
	send, witness := int(records[at].send), int(records[at].witness)
	ops := []int{send, witness, poll}
	why := fmt.Sprintf("%s is missing from the last poll of its offset, %s",
		view.Describe(h, send), view.Describe(h, poll))
	if witness != send {
		why += ", but was returned by " + view.Describe(h, witness)
	}
	if at > 0 && records[at-1].record == records[at].record {
		other := int(records[at-1].send)
		ops = append(ops, other)
		why += "; the offset can hold only this send or " + view.Describe(h, other)
	}
	return code.LostWrite, view.Sorted(ops...), why
}

// knownRecords returns the known records in ascending order. If several sends were acknowledged with
// the same record, polls count only for the first.
func knownRecords(h *history.History, k view.KeyView, polls []int) []knownRecord {
	sends := opsOf(k, history.OK, history.Send)
	records := make([]knownRecord, len(sends))
	for i, op := range sends {
		records[i] = knownRecord{record{h.Ops[op].Out, h.Ops[op].Arg}, int32(op), int32(op), -1}
	}
	order := func(a, b knownRecord) int {
		if a.record != b.record {
			return a.compare(b.record)
		}
		return cmp.Or(cmp.Compare(h.Ops[a.witness].Return, h.Ops[b.witness].Return), cmp.Compare(a.send, b.send))
	}
	slices.SortFunc(records, order)

	indeterminate := make(map[history.Value]int) // the first such send of each value
	for _, op := range slices.Backward(opsOf(k, history.Info, history.Send)) {
		if h.Ops[op].Part() == 0 { // a transaction may abort after its records were polled
			indeterminate[h.Ops[op].Arg] = op
		}
	}
	unacknowledged := make(map[record]*knownRecord)
	for _, op := range polls {
		seen, _ := h.Polled(&h.Ops[op])
		at := 0
		for n := range seen.Len() {
			offset, value := seen.At(n)
			r := record{offset, value}
			at = searchRecords(records, r, at+1)
			if at < len(records) && records[at].record == r {
				records[at].polledBy(h, op)
				continue
			}
			send, sent := indeterminate[value]
			if !sent || completedBefore(h.Ops, op, send) {
				continue // a phantom or a duplicate
			}
			if unacknowledged[r] == nil {
				unacknowledged[r] = &knownRecord{record: r, send: int32(send), witness: int32(op)}
			}
			unacknowledged[r].polledBy(h, op)
		}
	}
	for _, r := range unacknowledged {
		records = append(records, *r)
	}
	slices.SortFunc(records, order)
	return records
}

// searchRecords returns the index of the first record that is not less than r. It tries guess first.
func searchRecords(records []knownRecord, r record, guess int) int {
	if guess < len(records) && records[guess].record == r && records[guess-1].record != r {
		return guess
	}
	return sort.Search(len(records), func(n int) bool { return records[n].compare(r) >= 0 })
}

func (r *knownRecord) polledBy(h *history.History, poll int) {
	r.lastPoll = int32(poll)
	if h.Ops[poll].Return < h.Ops[r.witness].Return {
		r.witness = int32(poll)
	}
}

// reachOf returns the highest offset that a poll covers.
func reachOf(h *history.History, poll *history.Op) history.Value {
	seen, end := h.Polled(poll)
	if end || (poll.Final() && seen.Len() == 0) {
		return math.MaxInt64
	}
	reach := history.Nil
	for n := range seen.Len() {
		offset, _ := seen.At(n)
		reach = max(reach, offset)
	}
	return reach
}

// skips says of each place how many may be skipped from it on; the last is 0.
type skips []int

// next returns the first place from i on that is not skipped, and halves the path to it.
func (s skips) next(i int) int {
	for s[i] > 0 {
		s[i] += s[i+s[i]]
		i += s[i]
	}
	return i
}
