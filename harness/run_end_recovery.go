package harness

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/uptime"
)

// recovery decides when the recovery phase ends. It follows what the claim "recovers" asks for: every
// member serves every kind of operation, and transactions that write commit.
type recovery struct {
	*env
	roster   *roster
	delay    *planDelay
	bursts   *bursts
	ready    *readiness
	activity *faultActivity

	services   *uptime.Tracker
	confirming bool // see run.confirmService

	kinds    []history.F   // that were invoked in the run
	writers  []int         // nodes that committed a writing transaction before the faults
	patience time.Duration // for a kind that a responsive node has not received
	sent     []probeKey    // the kinds that each node has received in the run

	probes     map[probeKey]*probe // nil outside the phase, and where it is not extended
	answered   map[int]bool        // nodes that have served anything
	hangs      map[probeKey]*hang
	begin, end int64 // end grows when a node serves late
	waiting    bool  // the phase is past its end, and a call is still unserved
	unserved   bool  // the phase has ended although a call was unserved
	retired    []int // nodes that stay down because their files are damaged
}

type probeKey struct {
	node int
	f    history.F
}

// commitsAt returns the key of the probe for the transactions that write, at a node or at anyNode.
func commitsAt(node int) probeKey { return probeKey{node: node} }

const anyNode = uptime.AnyNode

// probe tracks the calls of one function at one node since the recovery phase began.
type probe struct {
	firstCall   int64
	lastFailure int64
	served      bool
}

// hang is the calls of one function that have failed at a node since it last served one.
type hang struct {
	firstCall, lastCall, lastReturn int64
	calls                           int
	sinceTimeout                    int // the calls from the first that timed out
}

// A brief run cuts its recovery phase to briefRecovery, and extends it as usual until the system serves. A phase
// longer than timersRecovery stays, because it was planned for the system's timers to fire.
const briefRecovery, timersRecovery = time.Second, 10 * time.Second

// shortestRecovery returns the length of the recovery phase if the system serves at once.
func (t *Test) shortestRecovery() time.Duration {
	if t.Brief && t.RecoverWithin > 0 && t.Recovery <= timersRecovery {
		return min(t.Recovery, briefRecovery)
	}
	return t.Recovery
}

// open starts to follow a recovery phase that begins at the given time.
func (v *recovery) open(begin int64) {
	v.begin, v.end = begin, begin+int64(v.test.Recovery)
	for _, o := range v.services.Open { // These stay open, but a fault may have intervened.
		o.From = history.Never
	}
	if v.test.RecoverWithin > 0 {
		v.probes, v.answered, v.hangs = map[probeKey]*probe{}, map[int]bool{}, map[probeKey]*hang{}
	}
}

func (v *recovery) close() { v.probes, v.waiting = nil, false }

// retireDamaged stops waiting for the nodes that have rejected their damaged files.
func (v *recovery) retireDamaged(ctx context.Context) {
	crashes, _ := v.world.Crashes(ctx) // the run manifest reports the error
	for _, c := range crashes {
		if c.Damaged {
			v.retired = append(v.retired, c.Node)
		}
	}
}

// noteUnserved records, at the end of an extended phase, whether some call was never served.
func (v *recovery) noteUnserved() {
	for _, p := range v.probes {
		v.unserved = v.unserved || !p.served
	}
}

func (v *recovery) invoked(op *history.Op, txn history.Txn) {
	if !slices.Contains(v.kinds, op.F) {
		v.kinds = append(v.kinds, op.F)
	}
	k := probeKey{int(op.Node), op.F}
	if !slices.Contains(v.sent, k) {
		v.sent = append(v.sent, k)
	}
	if v.probes != nil && v.probes[k] == nil {
		v.probes[k] = &probe{firstCall: op.Call}
	}
	if v.probes == nil || !txn.Writes() {
		return
	}
	for _, node := range []int{anyNode, int(op.Node)} {
		required := node == anyNode || (len(v.writers) > 1 && slices.Contains(v.writers, node))
		if required && v.probes[commitsAt(node)] == nil {
			v.probes[commitsAt(node)] = &probe{firstCall: op.Call}
		}
	}
}

// completed notes the outcome of a call. After an outage the load goes on for half of the planned
// phase, because other claims need operations on the recovered system.
func (v *recovery) completed(op *history.Op, txn history.Txn, listed int, planned time.Duration) {
	if v.test.Script == nil || v.probes != nil { // The load cannot repeat a script's operations.
		faulty := v.activity.inForce.Load() > 0 || op.Call < v.activity.lastHealed.Load()
		v.services.Note(0, op, txn, faulty)
		v.services.NoteValues(op, listed)
	}
	if op.Return < int64(v.test.Before) && op.Served() && txn.Writes() && !slices.Contains(v.writers, int(op.Node)) {
		v.writers = append(v.writers, int(op.Node))
	}
	if v.probes == nil || op.Call < v.begin {
		return
	}
	v.noteHang(op)
	if txn.Writes() {
		v.noteCommit(anyNode, op, planned)
		v.noteCommit(int(op.Node), op, planned)
	}
	switch p := v.probes[probeKey{int(op.Node), op.F}]; {
	case p == nil || p.served:
	case op.Served():
		since := p.firstCall
		if !v.answered[int(op.Node)] { // its clients may have been blocked in earlier calls
			since = v.begin
		}
		p.served, v.answered[int(op.Node)] = true, true
		if op.Return-since > int64(planned/2) {
			v.end = max(v.end, op.Return+int64(planned/2))
		}
	default:
		p.lastFailure = op.Return
	}
}

// noteCommit notes the outcome of a transaction that writes. If the phase was extended for it, the load goes on so
// that others can read what it wrote.
func (v *recovery) noteCommit(node int, op *history.Op, planned time.Duration) {
	switch p := v.probes[commitsAt(node)]; {
	case p == nil || p.served:
	case op.Served():
		p.served = true
		if op.Return > v.end {
			v.end = op.Return + int64(planned/2)
		}
	default:
		p.lastFailure = op.Return
	}
}

// noteHang follows a function that a node has served after healing, and may then have stopped serving for good.
func (v *recovery) noteHang(op *history.Op) {
	k := probeKey{int(op.Node), op.F}
	if op.Served() || op.F.MayBlock() || v.probes[k] == nil || !v.probes[k].served {
		delete(v.hangs, k)
		return
	}
	h := cmp.Or(v.hangs[k], &hang{firstCall: op.Call})
	v.hangs[k] = h
	h.lastCall, h.lastReturn = op.Call, op.Return
	h.calls++
	if h.sinceTimeout > 0 || op.Return-op.Call >= int64(v.test.OpTimeout) {
		h.sinceTimeout++
	}
}

// awaitsHang reports whether a function may hang at a node, and its calls do not yet show that for the whole bound.
// The histories of stored runs depend on these thresholds. [run.confirmService] waits for the outages that they miss.
func (v *recovery) awaitsHang(k probeKey) bool {
	h := v.hangs[k]
	const refusals = 10 // more than conflicts usually cause
	timeouts := 1
	if v.world.Cooperative() && k.f.ReadOnly() {
		timeouts = 2
	} else if v.world.Cooperative() {
		timeouts = 3
	}
	if h == nil || (h.calls < refusals && h.sinceTimeout < timeouts) {
		return false
	}
	stillCalled := v.now()-h.lastReturn < int64(v.patience+4*v.test.OpTimeout)
	return stillCalled && h.lastCall-h.firstCall < int64(v.test.RecoverWithin)
}

// awaitsCall reports whether a real run is to wait for a slow call at the end of the phase, which may be a hang.
func (v *recovery) awaitsCall(slots []slot) bool {
	now, limit := v.now(), int64(v.test.OpTimeout)
	if v.probes == nil || v.world.Cooperative() || now > v.end+2*limit {
		return false
	}
	for i := range slots {
		if s := &slots[i]; s.inFlight && now-s.sent.Call > limit/10 {
			return true
		}
	}
	return false
}

// recovered reports whether the recovery phase can end.
//
// If a node has not served a kind of operation, the phase continues until such a call fails after the bound, which is
// the evidence against the claim. If a responsive node has not received a kind at all, the phase continues for at most
// one more planned length, because the workload may never send it there.
func (v *recovery) recovered(genDone bool) bool {
	now := v.now()
	v.waiting = false
	if genDone || (!v.test.judges(WaitRecovery) && now >= v.end && v.servesSomewhere()) {
		return true
	}
	bound := v.begin + int64(v.test.RecoverWithin)
	last := bound + int64(max(v.test.RecoverWithin/10, 2*v.test.OpTimeout))
	pending := func(p *probe) bool { return !p.served && p.lastFailure < bound && now < last }
	for _, node := range append([]int{anyNode}, v.writers...) {
		if p := v.probes[commitsAt(node)]; p != nil && pending(p) && !slices.Contains(v.retired, node) {
			v.waiting = true
		}
	}
	untried := len(v.writers) > 0 && v.probes[commitsAt(anyNode)] == nil
	patience := v.patience
	for _, node := range v.roster.serving() {
		for _, f := range v.kinds {
			switch p := v.probes[probeKey{node, f}]; {
			case slices.Contains(v.retired, node):
			case v.awaitsHang(probeKey{node, f}):
				v.waiting = true
			case p == nil && !v.answered[node] && now < bound:
				v.waiting = true
			case p == nil:
				untried = true
				patience = max(patience, v.patienceFor(probeKey{node, f}))
			case pending(p):
				v.waiting = true
			}
		}
	}
	if untried && !v.waiting { // a low rate may not get to the remaining calls in time
		v.bursts.begin(now)
	}
	return !v.waiting && now >= v.end && (!untried || now >= min(bound, v.end+int64(patience)))
}

// patienceFor returns how long a real run waits for a kind that a node has received before, such as a rare delete. The
// histories of stored simulated runs depend on the usual patience.
func (v *recovery) patienceFor(k probeKey) time.Duration {
	if v.world.Cooperative() || !slices.Contains(v.sent, k) {
		return 0
	}
	return 10 * time.Second
}

// servesSomewhere reports whether every member has served some operation, and each kind was served by some member.
func (v *recovery) servesSomewhere() bool {
	served := map[history.F]bool{}
	for k, p := range v.probes {
		served[k.f] = served[k.f] || p.served
	}

	silent := slices.ContainsFunc(v.roster.serving(), func(node int) bool { return !v.answered[node] })
	return !silent && !slices.ContainsFunc(v.kinds, func(f history.F) bool { return !served[f] })
}

// paceRatio is the length of a wait so far, divided by the pause of a worker.
const paceRatio = 50

// slowestPace is the longest pause of a worker while the run waits.
const slowestPace = 200 * time.Millisecond

// slowestBriefPace replaces slowestPace while a brief run waits for a node to become ready. No claim needs those calls.
const slowestBriefPace = 3 * time.Second

// pace returns how long a worker pauses after each operation while the run waits for a node to become ready or to
// serve. The pause grows with the wait, so that a long wait adds few operations.
func (v *recovery) pace(now int64) time.Duration {
	since := v.delay.heldSince.Load()
	if v.waiting {
		since = v.end
	}
	if now <= since {
		return 0
	}
	pause := time.Duration(now-since) / paceRatio
	if pause > slowestPace && v.test.Brief && len(v.ready.awaited()) > 0 {
		return min(4*pause, slowestBriefPace)
	}
	return min(pause, slowestPace)
}

// confirmService ends the recovery phase. It waits for the calls in flight, and continues the load until every open
// outage has ended, or one has lasted for Test.RecoverWithin. An outage that is open when the run ends
// could be either a passing failure or a violation.
func (r *run) confirmService(ctx context.Context) error {
	v := r.recovery
	v.end = r.now()
	r.failFast.schedule(v.end)
	over := func() bool {
		v.waiting = !r.load.genDone && v.awaitsOutage()
		return !v.waiting || r.failFast.ends(ctx, WaitRecovery, false)
	}

	for {
		if err := r.load.awaitInFlight(ctx); err != nil || r.stopping.stopped || over() {
			return err
		}
		v.confirming = true
		v.retireDamaged(ctx)
		if err := r.load.run(ctx, r.now(), over); err != nil {
			return err
		}
	}
}

// awaitsOutage reports whether more load can decide an open outage. It sets v.unserved once one has reached the bound.
func (v *recovery) awaitsOutage() bool {
	const byChance = 1e-12 // less than the checker needs, because its estimate may differ
	decided := func(o *uptime.Outage) bool {
		return v.requires(o.Service) && o.Calls >= 3 && v.services.ReachesLimit(o) && v.services.Chance(o) <= byChance
	}
	v.unserved = slices.ContainsFunc(v.services.Open, decided)

	// An unreliable system may always have some outage.
	last := v.end + int64(2*v.test.RecoverWithin+4*v.test.OpTimeout)
	return !v.unserved && v.now() < last && slices.ContainsFunc(v.services.Open, v.awaits)
}

// requires reports whether the claim recovers needs a service.
func (v *recovery) requires(id uptime.Service) bool {
	if id.Node == uptime.AnyNode {
		return true
	}
	if id.Access == uptime.Writing && (len(v.writers) < 2 || !slices.Contains(v.writers, id.Node)) {
		return false
	}
	return slices.Contains(v.roster.serving(), id.Node) && !slices.Contains(v.retired, id.Node)
}

// awaits reports whether the run continues for an outage. An isolated failure counts only if it precedes the
// confirmation, because the further load may have failures of its own.
func (v *recovery) awaits(o *uptime.Outage) bool {
	if !v.requires(o.Service) {
		return false
	}
	patience := int64(v.patience + 4*v.test.OpTimeout)
	if o.OfNewKeys() {
		_, repeatable := v.keyOf(o)
		recurs := o.F == history.CAS && o.Calls >= 10
		return recurs || (repeatable && o.Calls >= 2 && v.now()-max(o.Until, v.end) < 4*patience)
	}

	if o.Key != uptime.AnyKey && !movable(o.F) { // The load may have left the key for good.
		unlikelyConflicts := o.Calls >= 10 || (o.Calls >= 3 && o.Until-o.To >= int64(v.test.OpTimeout))
		return unlikelyConflicts && v.now()-o.Until < patience
	}
	return v.services.Persistent(o) || (o.From <= v.end && v.now()-max(o.Until, v.end) < patience)
}

// movable reports whether an operation stays valid with a different key.
func movable(f history.F) bool { return f != history.Transact && f != history.Transfer && !f.Open() }

// keyFor returns the key for an operation at a node: one that has an open outage, or else the generator's. After a
// failure the generator chooses again, which shows whether the node still serves other keys.
func (v *recovery) keyFor(op gen.Op, node int) int32 {
	if !v.confirming || !movable(op.F) {
		return op.Key
	}

	op.Key = v.spareAbsentKeys(op.Key)
	if v.services.Failing(uptime.Service{Node: node, Key: uptime.AnyKey, F: op.F}) {
		return op.Key
	}
	for _, o := range v.services.Open {
		providesContext := op.F == history.ReadAll && o.F == history.Write && o.Key != uptime.AnyKey
		if (o.Node == node || o.FirstWrite()) && (o.F == op.F || providesContext) && v.awaits(o) {
			if key, ok := v.keyOf(o); ok {
				return key
			}
		}
	}
	return op.Key
}

// keyOf returns a key on which an outage can be tested, if there is one. The absent keys take turns.
func (v *recovery) keyOf(o *uptime.Outage) (key int32, ok bool) {
	if o.Key != uptime.AbsentKeys {
		return o.Key, true
	}

	if o.F == history.CAS { // Only the generator can make one expect no value.
		return 0, false
	}

	keys := len(v.test.Workload.Keys)
	for i := range keys {
		if key := int32((o.Calls + i) % keys); v.services.Absent(key) {
			return key, true
		}
	}
	return 0, false
}

// spareAbsentKeys moves the load to a key that has a value while reads of absent keys fail. Its writes would
// otherwise leave no such key.
func (v *recovery) spareAbsentKeys(key int32) int32 {
	needed := func(o *uptime.Outage) bool { return o.Key == uptime.AbsentKeys && o.F == history.Read && v.awaits(o) }
	if !slices.ContainsFunc(v.services.Open, needed) {
		return key
	}

	for key > 0 && v.services.Absent(key) {
		key--
	}
	return key
}
