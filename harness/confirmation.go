package harness

import (
	"context"
	"slices"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/uptime"
)

// This file keeps a run from ending during an outage, which could be either a passing failure or a violation.

// confirmService ends the recovery phase. It waits for the calls in flight, and continues the load until every open
// outage has ended, or one has lasted for Test.RecoverWithin.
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
