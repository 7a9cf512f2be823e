package system

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// clientOf numbers the clients of a run. A process whose operation had an unknown
// outcome is retired, and its client goes on as another one. What that is, only the
// run's account tells; elsewhere every process counts as a client.
func clientOf(in verdict.Input, process int32) int32 {
	if in.Account == nil || in.Account.Clients <= 0 || process < 0 {
		return process
	}
	return int32(int(process) % in.Account.Clients)
}

// activity is when clients had operations in flight: intervals apart from each other,
// ascending.
type activity []interval

type interval struct{ from, to int64 }

// endsOf returns when each operation was no longer in flight. One of unknown outcome
// was until its client called the next one, where the account tells which process that
// is.
func endsOf(in verdict.Input) []int64 {
	ops, end := in.History.Ops, in.History.End()
	ends := make([]int64, len(ops))
	open := make(map[int32]int)
	for i := range ops {
		o := &ops[i]
		client := clientOf(in, o.Process)
		if last, ok := open[client]; ok {
			ends[last] = o.Call
			delete(open, client)
		}
		switch {
		case o.Return != history.Never:
			ends[i] = o.Return
		case in.Account == nil:
			ends[i] = o.Call
		default:
			ends[i], open[client] = end, i
		}
	}
	return ends
}

// activityOf finds it.
func activityOf(in verdict.Input) activity {
	ops, ends := in.History.Ops, endsOf(in)
	var all activity
	for i := range ops {
		if n := len(all); n > 0 && ops[i].Call <= all[n-1].to {
			all[n-1].to = max(all[n-1].to, ends[i])
			continue
		}
		all = append(all, interval{ops[i].Call, ends[i]})
	}
	return all
}

// pausesOf returns when quiet checks stopped the load.
func pausesOf(in verdict.Input) (pauses activity) {
	for _, w := range in.Account.QuietWaits {
		if !w.Loaded {
			pauses = append(pauses, interval{w.From, w.To})
		}
	}
	return pauses
}

// union returns the times that are in either activity.
func (l activity) union(other activity) (all activity) {
	if len(other) == 0 {
		return l
	}
	both := slices.Concat(l, other)
	slices.SortFunc(both, func(a, b interval) int { return cmp.Compare(a.from, b.from) })
	for _, v := range both {
		if n := len(all); n > 0 && v.from <= all[n-1].to {
			all[n-1].to = max(all[n-1].to, v.to)
		} else {
			all = append(all, v)
		}
	}
	return all
}

// overlap returns how much of an interval the activity covers.
func (l activity) overlap(from, to int64) (sum int64) {
	for _, v := range l {
		sum += max(0, min(v.to, to)-max(v.from, from))
	}
	return sum
}

// during reports whether anything was in flight at some time of an interval.
func (l activity) during(from, to int64) bool {
	n := sort.Search(len(l), func(i int) bool { return l[i].to >= from })
	return n < len(l) && l[n].from <= to
}

// silence adds up the parts of an interval, each at least so long, in which nothing
// was in flight.
func (l activity) silence(from, to, least int64) int64 {
	sum, last := int64(0), from
	quiet := func(until int64) {
		if until-last >= least {
			sum += until - last
		}
	}
	for n := sort.Search(len(l), func(i int) bool { return l[i].to >= from }); n < len(l) && l[n].from < to; n++ {
		quiet(l[n].from)
		last = l[n].to
	}
	quiet(to)
	return sum
}

// Overlaps counts the operations that were in flight together with an earlier one of
// another client on the same key, where one of the two was no read: what nobody does
// at the same time as others cannot go wrong by it. Failed operations and those of
// unknown outcome do not count; the latter end never, and would overlap everything.
func Overlaps(in verdict.Input) int {
	n := txnOverlaps(in)
	for _, k := range view.ByKey(in.History.Ops) {
		var ops []int32
		for i := range k.Len() {
			if o := k.At(i); o.Outcome == history.OK && o.F != history.Transact {
				ops = append(ops, int32(i))
			}
		}
		byCall := func(a, b int32) int { return cmp.Compare(k.At(int(a)).Call, k.At(int(b)).Call) }
		if !slices.IsSortedFunc(ops, byCall) {
			slices.SortStableFunc(ops, byCall)
		}
		var key uses
		for _, i := range ops {
			if o := k.At(int(i)); key.add(clientOf(in, o.Process), o, o.F) {
				n++
			}
		}
	}
	return n
}

// txnOverlaps is Overlaps for transactions, which can meet on any of their keys.
func txnOverlaps(in verdict.Input) (n int) {
	h := in.History
	if len(h.Txns) == 0 {
		return 0
	}
	keys := make(map[int32]uses)
	for i := range h.Ops {
		o, met := &h.Ops[i], false
		if o.Outcome != history.OK {
			continue
		}
		for _, m := range h.TxnOf(o) {
			key := keys[m.Key]
			met = key.add(clientOf(in, o.Process), o, m.F) || met
			keys[m.Key] = key
		}
		if met {
			n++
		}
	}
	return n
}

// uses is until when a key was used, and written.
type uses struct{ all, writes latest }

// add takes the next operation, which does f to the key, and reports whether it met a rival.
func (u *uses) add(client int32, o *history.Op, f history.F) bool {
	u.all.add(client, o.Return)
	if f.ReadOnly() {
		return u.writes.ofOthers(client) > o.Call
	}
	u.writes.add(client, o.Return)
	return u.all.ofOthers(client) > o.Call
}

// latest is the latest end of an operation so far, and the latest of other clients
// than that one.
type latest struct{ first, second ended }

type ended struct {
	any    bool
	client int32
	at     int64
}

func (l *latest) add(client int32, at int64) {
	switch e := (ended{true, client, at}); {
	case !l.first.any:
		l.first = e
	case client == l.first.client:
		l.first.at = max(l.first.at, at)
	case at > l.first.at:
		l.first, l.second = e, l.first
	case !l.second.any || at > l.second.at:
		l.second = e
	}
}

func (l *latest) ofOthers(client int32) int64 {
	e := l.first
	if e.any && e.client == client {
		e = l.second
	}
	if !e.any {
		return view.Beginning
	}
	return e.at
}

// atOnce finds a process that did two things at a time: its history is none of a
// client, and nothing that is said of sessions or of orders would hold of it. What has an
// unknown outcome may still happen, so its process can do nothing more.
func atOnce(h *history.History) string {
	number := view.SessionNumbers(h)
	last := make([]int, number.N) // operation + 1; 0: none
	for i := range h.Ops {
		o := &h.Ops[i]
		p := &last[number.Of(o.Process)]
		if *p > 0 && o.Call < h.Ops[*p-1].End() {
			return fmt.Sprintf("client %d has overlapping operations: %s began before %s had ended", o.Process, view.Describe(h, i), view.Describe(h, *p-1))
		}
		*p = i + 1
	}
	return ""
}
