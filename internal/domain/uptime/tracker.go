package uptime

import (
	"math"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// An Outage is a series of consecutive failed calls of one service.
type Outage struct {
	Service
	Calls int
	// From and To are when the first and the last of them began, and Until is when the last one returned.
	From, To, Until int64
	// Last is the index of the last one.
	Last int
	// Relapse means that the service had worked since the latest [Tracker.Reset].
	Relapse bool
	// Ended is when a call was served again, or history.Never.
	Ended int64
}

// Tracker finds outages in the operations of a run, which it receives in the order of their completion.
type Tracker struct {
	// Open are the outages that have not ended, and Long those that ended after the limit. The oldest come first.
	Open, Long []*Outage

	limit    int64
	since    int64
	services map[Service]*state
	classes  map[Service]*counts

	present    map[int32]bool // the keys that may have a value
	responsive map[int16]bool // the nodes that have served since the latest fault

	elements     map[int32]int // by key: how many a container certainly holds
	reportsEmpty bool          // a removal has found a container empty, so removals do not wait

	siblings siblings
}

type state struct {
	counts
	class      *counts
	lastServed int64 // the call of the latest served operation, or -1
	outage     *Outage
}

// counts describe a working service. Its failures are those between two served calls, unless they reach the limit.
type counts struct{ served, failed int }

func (c *counts) rate(assumedFailures int) float64 {
	failed := c.failed + assumedFailures
	return float64(failed) / float64(max(failed+c.served, 1))
}

// NewTracker returns a tracker for a system whose outages must be shorter than limit nanoseconds.
func NewTracker(limit int64) *Tracker {
	return &Tracker{
		limit: limit, services: map[Service]*state{}, classes: map[Service]*counts{},
		elements: map[int32]int{}, siblings: newSiblings(),
		present: map[int32]bool{}, responsive: map[int16]bool{},
	}
}

// Reset forgets the outages before a time, but not which services have worked, and how reliably.
func (t *Tracker) Reset(at int64) {
	for _, o := range t.Open {
		t.services[o.Service].outage = nil
	}
	t.Open, t.Long = nil, nil
	t.since = at
	clear(t.responsive)
}

// Note adds an operation. If a fault may have affected it, only its success counts.
func (t *Tracker) Note(index int, op *history.Op, txn history.Txn, faulty bool) {
	crowded := t.siblings.mayBeCrowded(op)
	excused := faulty || t.mayWait(op) || (crowded && !t.siblings.resolves(op))
	t.countElements(op)
	t.siblings.note(op)
	t.notePresence(op)
	t.responsive[op.Node] = !faulty && (t.responsive[op.Node] || op.Served())
	if excused && !op.Served() {
		return
	}

	for _, id := range servicesOf(op, txn) {
		switch op.F {
		case history.Read:
			t.noteAbsentRead(id, index, op, faulty)
		case history.Write, history.Add, history.Enqueue, history.Push, history.Send:
			t.noteFirstWrite(id, op.Key, index, op)
		case history.Delete, history.CAS:
			t.noteFirstChange(id, index, op)
		}

		// A failure is attributed to a key only if the key has worked, and its node serves other keys.
		nodeServes := t.serves(id)
		t.record(id, index, op, faulty)
		if id.F == history.Transact && id.Access == Any { // Its failures may depend on the access instead of the key.
			continue
		}
		for _, id.Key = range keysOf(op, txn) {
			if op.F == history.CAS && op.Outcome == history.Fail && !op.Served() {
				// The key may have another value, or none. Not every client can report that as a mismatch.
				t.endOutage(t.state(id), op.Return)
			} else if op.Served() || (nodeServes && !crowded && t.Worked(id)) {
				t.record(id, index, op, faulty)
			}
		}
	}
}

// mayWait reports whether a healthy system may leave an operation unserved for any length of time.
func (t *Tracker) mayWait(op *history.Op) bool {
	if op.F.Removes() {
		return !t.reportsEmpty && t.elements[op.Key] == 0
	}
	return op.F.MayBlock()
}

func (t *Tracker) countElements(op *history.Op) {
	if op.F.Inserts() && op.Served() {
		t.elements[op.Key]++
	}
	if op.F.Removes() && op.Outcome != history.Fail {
		t.elements[op.Key] = max(t.elements[op.Key]-1, 0)
		t.reportsEmpty = t.reportsEmpty || (op.Served() && op.Out == history.Nil)
	}
}

func (t *Tracker) state(id Service) *state {
	if s := t.services[id]; s != nil {
		return s
	}
	if t.classes[id.class()] == nil {
		t.classes[id.class()] = new(counts)
	}
	t.services[id] = &state{class: t.classes[id.class()], lastServed: -1}
	return t.services[id]
}

func (t *Tracker) record(id Service, index int, op *history.Op, faulty bool) {
	s := t.state(id)
	if op.Served() {
		t.endOutage(s, op.Return)
		s.lastServed = max(s.lastServed, op.Call)
		if !faulty {
			s.count(1, 0)
		}
		return
	}
	if op.Call < s.lastServed { // A later call has been served meanwhile.
		s.count(0, 1)
		return
	}

	if s.outage == nil {
		s.outage = &Outage{Service: id, From: op.Call, Relapse: s.lastServed >= t.since, Ended: history.Never}
		t.Open = append(t.Open, s.outage)
	}
	o := s.outage
	o.Calls++
	o.From = min(o.From, op.Call)
	o.To = max(o.To, op.Call)
	o.Until = op.Return
	o.Last = index
}

func (s *state) count(served, failed int) {
	for _, c := range []*counts{&s.counts, s.class} {
		c.served += served
		c.failed += failed
	}
}

func (t *Tracker) endOutage(s *state, at int64) {
	o := s.outage
	if o == nil {
		return
	}
	o.Ended = at
	s.outage = nil
	t.Open = slices.DeleteFunc(t.Open, func(other *Outage) bool { return other == o })

	if t.ReachesLimit(o) {
		t.Long = append(t.Long, o)
	} else if o.Relapse || !o.NeverWaits() { // Conflicts may also precede the first success.
		s.count(0, o.Calls)
	}
}

// Worked reports whether a call of a service was ever served.
func (t *Tracker) Worked(id Service) bool {
	return t.services[id] != nil && t.services[id].lastServed >= 0
}

// serves reports whether a service has worked since the latest [Tracker.Reset], and still does.
func (t *Tracker) serves(id Service) bool { return t.state(id).lastServed >= t.since && !t.Failing(id) }

// Failing reports whether a service has an open outage.
func (t *Tracker) Failing(id Service) bool {
	return t.services[id] != nil && t.services[id].outage != nil
}

// FailureRate estimates the share of the calls that fail while a service works, as under contention.
func (t *Tracker) FailureRate(id Service) float64 {
	s := t.state(id)
	if id.NeverWaits() {
		return max(s.rate(0), s.class.rate(0))
	}
	return max(s.rate(0), s.class.rate(1)) // Few calls do not show that none conflicts.
}

// Chance estimates the probability that a working service fails as many calls in a row.
func (t *Tracker) Chance(o *Outage) float64 {
	return math.Pow(t.FailureRate(o.Service), float64(o.Calls))
}

// ReachesLimit reports whether the calls of an outage span the limit. If a node has not served since the latest
// [Tracker.Reset], they need only span its end, because its clients may have been waiting for older calls.
func (t *Tracker) ReachesLimit(o *Outage) bool {
	end := t.since + t.limit
	neverRecovered := t.since > 0 && o.Key == AnyKey && !o.Relapse
	return o.To-o.From >= t.limit || (neverRecovered && o.From < end && end <= o.To)
}

// Persistent reports whether an outage is more than an isolated failure. Calls that hang are few, so their length
// counts too.
func (t *Tracker) Persistent(o *Outage) bool {
	return o.Calls >= 3 || (o.Key == AnyKey && o.Until-o.From >= t.limit/4)
}
