package harness

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// The timing of bursts; see [Test.Burst].
const (
	BurstLength = 200 * time.Millisecond
	// burstLead is how long a burst precedes its fault, so that the fault meets operations in flight.
	burstLead = 50 * time.Millisecond
	// burstPoll is the interval at which the load checks whether a fault's task has started a burst.
	burstPoll = int64(10 * time.Millisecond)
)

// bursts is the state of Test.Burst.
type bursts struct {
	factor float64
	until  atomic.Int64 // the end of the latest burst
}

func (b *bursts) enabled() bool { return b.factor > 1 }

// begin starts a burst, or extends the current one.
func (b *bursts) begin(now int64) { b.until.Store(now + int64(BurstLength)) }

// at returns the factor of the rate at a time, or 0 outside a burst.
func (b *bursts) at(now int64) float64 {
	if b.enabled() && now < b.until.Load() {
		return b.factor
	}
	return 0
}

// largeAttempts bounds the attempts per large write, which is repeated if it failed or none has succeeded.
const largeAttempts = 3

// largeWrites counts the writes of Test.Large by outcome.
type largeWrites struct {
	LargeWrites
	invoked, failed int
}

// streamOptions is the random stream of [OpOptions], which differs from those of the generators.
const streamOptions = 1 << 40

// drawOptions returns the options of the operation that is being invoked.
func (l *load) drawOptions(f history.F, now int64) (o OpOptions) {
	t := &l.test
	if t.Large.Count == 0 && len(t.Modes) == 0 {
		return o
	}
	rand := l.genContext(now).Rand(streamOptions)
	o.Modes = make(map[string]string, len(t.Modes))
	for _, name := range slices.Sorted(maps.Keys(t.Modes)) {
		if values := t.Modes[name]; len(values) > 0 {
			o.Modes[name] = values[rand.IntN(len(values))]
		}
	}
	if f == history.Write {
		o.Size = l.drawSize(now, &rand)
	}
	return o
}

// drawSize returns the size of the next write if a large one is due, and otherwise 0.
func (l *load) drawSize(now int64, rand *gen.Rand) int {
	t, n := &l.test, l.large.invoked-l.large.failed
	if n >= t.Large.Count || l.large.invoked >= largeAttempts*t.Large.Count {
		return 0
	}
	due, size := time.Duration(0), t.Large.Limit
	if n > 0 {
		due, size = t.Before+t.During*time.Duration(n)/time.Duration(t.Large.Count), size-rand.IntN(size/2+1)
	}
	if now < int64(due) {
		return 0
	}
	l.large.invoked++
	return size
}

// completed counts the outcome of an operation. served means that the store has served any operation so far.
func (l *largeWrites) completed(s *slot, timeout time.Duration, served bool) {
	if s.options.Size == 0 {
		return
	}
	if s.op.Outcome == history.Fail && !served { // A store that is still electing a leader must not use up the attempts.
		l.invoked--
		return
	}
	if s.op.Outcome == history.OK {
		l.Acknowledged++
		return
	}

	if s.op.Outcome == history.Fail || l.Acknowledged == 0 {
		l.failed++
	}
	if time.Duration(s.op.Return-s.op.Call) >= timeout {
		l.Unanswered++
	}
}

// checkLargeWrites warns, and returns false, if the size limit was to be tested but was not.
func (l *load) checkLargeWrites() bool {
	if l.test.Large.Count == 0 || l.large.Acknowledged > 0 {
		return true
	}

	l.warn("no large value was acknowledged (%d sent): check that the system accepts %d bytes within --op-timeout",
		l.large.invoked, l.test.Large.Limit)
	return false
}

const (
	// mostReadBack is how many of the latest written keys [ReadBack] reads.
	mostReadBack = 200
	// echoedWrites is how many writes after each step are read at every node as soon as they are acknowledged.
	echoedWrites = 2
)

// traffic observes the load for the steps of a run, and adds reads to it where a fault is most likely to show. It adds
// none unless the workload reads and writes registers. It is safe for concurrent use.
type traffic struct {
	roster  *roster
	enabled bool

	mu      sync.Mutex
	since   int64   // writes count from this time
	writes  int     // that were acknowledged
	reads   bool    // the workload has read a register
	written []int32 // keys that were not read back since, the latest last
	echoes  int     // writes that are still to be echoed
	queue   []extraRead

	readers          []int // nil unless keys are being read back
	inFlight, served int   // reads of those keys
}

// extraRead is a read that the generator has not asked for.
type extraRead struct {
	key  int32
	node int // or anyReader
}

const anyReader = -1

func (t *traffic) locked(f func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f()
}

// count begins to count the writes that are invoked from a time on.
func (t *traffic) count(since int64) { t.locked(func() { t.since, t.writes = since, 0 }) }

func (t *traffic) acknowledged() (writes int) {
	t.locked(func() { writes = t.writes })
	return writes
}

func (t *traffic) echo() { t.locked(func() { t.echoes = echoedWrites }) }

// readBack suspends the generator, and queues a read of each recently written key at any of some nodes.
func (t *traffic) readBack(nodes []int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.readers, t.served, t.queue = nodes, 0, nil
	for _, key := range slices.Backward(t.written) {
		if t.reads {
			t.queue = append(t.queue, extraRead{key, anyReader})
		}
	}
	t.written = nil
}

func (t *traffic) unread() (keys int) {
	t.locked(func() { keys = len(t.queue) + t.inFlight })
	return keys
}

// endReadBack resumes the generator. It returns false if there were keys to read, and none was read.
func (t *traffic) endReadBack() (ok bool) {
	t.locked(func() {
		ok = t.served > 0 || len(t.queue)+t.inFlight == 0
		t.readers, t.queue = nil, nil
	})
	return ok
}

// state reports whether reads are queued, and whether the generator is suspended.
func (t *traffic) state() (queued, suspended bool) {
	t.locked(func() { queued, suspended = len(t.queue) > 0, t.readers != nil })
	return queued, suspended
}

// take returns the next read for a client at a node, or nil.
func (t *traffic) take(node int) *extraRead {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i, r := range t.queue {
		if r.node == anyReader && slices.Contains(t.readers, node) {
			t.inFlight++
		} else if r.node != node {
			continue
		}
		t.queue = slices.Delete(t.queue, i, i+1)
		return &r
	}
	return nil
}

// completed notes the result of an operation.
func (t *traffic) completed(s *slot) {
	t.mu.Lock()
	defer t.mu.Unlock()
	op := &s.op
	t.reads = t.reads || op.F == history.Read
	if s.extra != nil && s.extra.node == anyReader {
		t.inFlight--
		if op.Served() {
			t.served++
		} else if t.readers != nil {
			t.queue = append(t.queue, *s.extra)
		}
	}
	if !s.writes() || op.Outcome == history.Fail {
		return
	}
	if op.Outcome == history.OK && op.Call >= t.since {
		t.writes++
	}
	if op.F != history.Write && op.F != history.CAS && op.F != history.Delete {
		return
	}
	others := slices.DeleteFunc(t.written, func(key int32) bool { return key == op.Key })
	t.written = append(others[max(0, len(others)-mostReadBack+1):], op.Key)
	if op.Outcome == history.OK && t.reads && t.echoes > 0 && t.readers == nil {
		t.echoes--
		for _, node := range t.roster.serving() {
			t.queue = append(t.queue, extraRead{op.Key, node})
		}
	}
}

// offerReads gives the queued reads to idle workers. It reports whether the generator is suspended.
func (l *load) offerReads() bool {
	queued, suspended := l.traffic.state()
	for worker := 0; queued && worker < l.test.Clients; worker++ {
		if !l.idle.Has(worker) {
			continue
		}
		s := &l.clients.slots[worker]
		s.extra = l.traffic.take(s.node)
		if s.extra != nil {
			l.idle.Remove(worker)
			op := gen.Op{Worker: worker, F: history.Read, Key: s.extra.key, Arg: history.Nil, Arg2: history.Nil}
			l.clients.invoke(op, l.drawOptions(op.F, l.now()), l.now())
		}
	}
	return suspended
}
