package clientcheck

import (
	"context"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// The values are long enough not to occur in a reply by chance.
const (
	written     history.Value = 73_514_001
	replacement history.Value = 73_514_002
	neverStored history.Value = 73_514_003
)

// An attempt performs the plan once, on a new key and a new connection.
type attempt struct {
	*Check
	world  harness.World
	nodes  []int // that serve clients
	node   int
	key    string
	client harness.Client

	last     *reply // of the latest connection or operation
	readBack bool
}

// run returns an [ErrClient] for a reply of the wrong form, and another error if the node did not serve.
func (a *attempt) run(ctx context.Context) error {
	if err := a.open(ctx); err != nil {
		return err
	}
	defer a.close(ctx)
	r := a.invoke(ctx, history.Op{F: a.Read})
	if a.onlyCounts() {
		return r.err
	}
	if r.malformed() {
		return r.mistake(absence, "the reply for an absent key has the wrong form")
	}
	if r.err != nil { // the connection may be unusable
		if err := a.checkAbsence(ctx, r); err != nil {
			return err
		}
		return a.checkRejected(ctx, r, history.Op{F: a.Read})
	}

	op := history.Op{F: a.Change, Arg: a.value()}
	change := a.invoke(ctx, op)
	if change.malformed() {
		return change.mistake(writing, "the reply to a change has the wrong form")
	}
	if change.err != nil {
		return a.checkRejected(ctx, change, op)
	}

	r = a.await(ctx, a.value())
	if r.malformed() || r.overlooks(a.value()) {
		return r.mistake(reading, fmt.Sprintf("the value %v was read back in the wrong form", a.value()))
	}
	if r.has(1) && a.value() != 1 && a.Type == harness.TypeCounter && r.described() {
		return change.mistake(part{"": "check " + change.key() + `, or add "amounts: one"`}, "the counter ignored the amount")
	}
	if !r.has(a.value()) {
		return a.checkUnread(ctx, r)
	}
	if err := a.checkToken(change, r); err != nil {
		return err
	}
	if err := a.checkOtherKeys(ctx, r); err != nil {
		return err
	}

	a.readBack = true
	if a.inspects() {
		if err := a.checkReplicas(ctx); err != nil {
			return err
		}
	}
	if a.CAS {
		return a.checkCAS(ctx)
	}
	return nil
}

// eventually polls until done returns true, for as long as a change may take to show.
func (a *attempt) eventually(ctx context.Context, done func() bool) {
	end := a.world.Now() + int64(visibility)
	for !done() && a.world.Now() < end {
		if a.world.Sleep(ctx, poll) != nil {
			return
		}
	}
}

// await reads the key until it has a value, and returns the last reply.
func (a *attempt) await(ctx context.Context, v history.Value) (r *reply) {
	a.eventually(ctx, func() bool {
		r = a.invoke(ctx, history.Op{F: a.Read})
		return r.has(v) || r.malformed() || r.err != nil
	})
	return r
}

// checkReplicas reads each replica. If one is readable, the form is right, and any other is the store's fault.
func (a *attempt) checkReplicas(ctx context.Context) error {
	var wrong *reply
	readable := false
	a.eventually(ctx, func() bool {
		lagging := false
		for _, node := range a.nodes {
			switch r := a.inspect(ctx, node); {
			case r.has(a.value()):
				readable = true
			case r.malformed() || r.overlooks(a.value()):
				wrong = r
			case r.has(history.Nil):
				lagging = true
			}
		}
		return readable || !lagging
	})
	if readable {
		return nil
	}
	if wrong == nil {
		return a.checkUninspected(ctx)
	}
	return wrong.mistake(inspecting, fmt.Sprintf("the replicas returned the value %v in the wrong form", a.value()))
}

// checkCAS performs compare-and-sets that must fail, and then one that must succeed. The client is at fault only if
// the store acted correctly and the client reported the opposite.
func (a *attempt) checkCAS(ctx context.Context) error {
	for _, expected := range []history.Value{neverStored, history.Nil, written} {
		r := a.invoke(ctx, history.Op{F: history.CAS, Arg: expected, Arg2: replacement})
		_, mismatched := harness.Saw(r.err)
		switch {
		case r.malformed():
			return r.mistake(swapping, "the reply to a compare-and-set has the wrong form")
		case r.err == nil && expected != written:
			if a.await(ctx, replacement).has(written) {
				return r.mistake(swapping, "a compare-and-set that must fail changed nothing, but reported success")
			}
			return nil
		case mismatched && expected == written:
			if a.await(ctx, replacement).has(replacement) {
				return r.mistake(swapping, "a compare-and-set changed the value, but reported a mismatch")
			}
		case expected == written && r.raw.Unsupported:
			return r.wrongRequest("the server has no such request")
		case r.err != nil && !harness.IsDefinite(r.err): // the value is uncertain from now on
			return nil
		}
	}
	return nil
}

// inspectKilled verifies that the replica of a dead node cannot be read.
func (a *attempt) inspectKilled(ctx context.Context) error {
	node := a.nodes[len(a.nodes)-1]
	if err := a.world.Kill(ctx, node, time.Hour); err != nil {
		return ctx.Err() // the node may have crashed, which the run reports
	}
	if r := a.inspect(ctx, node); r.has(a.value()) || r.has(replacement) {
		return r.mistake(inspecting, fmt.Sprintf("the replica of node %d was read while it had no process", node))
	}
	return ctx.Err()
}
