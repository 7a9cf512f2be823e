package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// heldFault is an episode of a script.
type heldFault struct {
	*episode
	release atomic.Bool // the script has asked to heal it
	inForce atomic.Bool // it was applied and verified
	healing atomic.Bool

	// postponed means that the script has continued while the healing waits for an outage to end. Only the director
	// uses it.
	postponed bool
}

// errExpired keeps a script from passing when its later steps ran without a fault that it had not healed.
var errExpired = fmt.Errorf("it expired after %s, before the script healed it", textfmt.Span(UntilHealed))

var errOutage = errors.New("the fault cannot begin, because the cluster has not recovered from a total outage: " +
	"heal the other faults first")

// execute takes the episode through its steps. It runs as a task.
func (h *heldFault) execute(ctx context.Context, in *injector, origin int64) {
	defer h.finish()
	armed, disarm := context.WithCancel(ctx)
	defer disarm()
	in.world.Go(ctx, func(task context.Context) {
		over := func() bool { return h.release.Load() || armed.Err() != nil }
		if in.waitFor(task, polling{every: holdPoll}, over) == nil {
			disarm()
		}
	})
	if !in.begin(armed, h.episode, origin) {
		return
	}
	disarm()

	in.apply(ctx, h.episode)
	h.inForce.Store(h.verified)
	// The fault is healed even if the run ends during this wait.
	_ = in.waitFor(ctx, polling{}, func() bool { return !h.verified || h.release.Load() || in.now() >= h.end })

	lasted := max(1, in.now()-h.started)
	h.lasted.Store(lasted)
	expired := time.Duration(lasted) >= UntilHealed && !h.release.Load()
	if expired {
		in.rec.FaultInForce(h.faultID(), in.proof("", errExpired))
	} else {
		in.verifyInForce(ctx, h.episode)
	}

	h.healing.Store(true)
	in.heal(ctx, h.episode)
	in.rejoin(ctx, h.episode)
}

// probed returns the nodes that must receive requests before the healing can be verified. Call it once healing is set.
func (h *heldFault) probed() []int {
	if change, ok := h.injected.(Reconfiguration); ok {
		return change.Change().Add
	}
	if h.Traits.Any(Pauses) || StrikesClients(h.injected) {
		return h.injected.Nodes()
	}
	return nil
}

// faultPatience exceeds the time limits of all steps of a fault together.
func (d *director) faultPatience() time.Duration { return 10*d.startLimit() + d.test.RecoverWithin }

// inject begins an episode, and returns when its fault is verified or, if it has a trigger, armed. An episode with
// a length of its own is awaited to its end.
func (d *director) inject(ctx context.Context, plan *Episode, via World) error {
	if plan == nil || plan.Fault == nil || d.faultCtx == nil {
		return errors.New("a fault needs an Episode, and must follow StepBegin")
	}
	timed := *plan
	timed.At = time.Duration(d.now() - d.origin)
	h := &heldFault{episode: d.episodes.add(timed, timed.For)}
	h.via = via
	blocked := d.faults.outage.awaits(plan.Fault) && d.prolongsOutage()
	d.held = append(d.held, h)
	if blocked {
		h.finish()
		return errOutage
	}

	d.faults.spawn(d.faultCtx, func(ctx context.Context) { h.execute(ctx, d.faults, d.origin) })
	if _, triggered := plan.Fault.(Triggered); triggered {
		d.proceed(ctx, d.now()+overPoll, nil)
		return nil
	}
	if !d.await(ctx, d.faultPatience(), func() bool { return h.inForce.Load() || h.ended.Load() }) {
		return fmt.Errorf("the fault did not begin within %s", textfmt.Span(d.faultPatience()))
	}
	switch {
	case !h.begun() && d.reached(d.test.Cutoff.Faults): // the script continues without its remaining faults
	case !h.begun():
		_, why := h.aimed(d.secrets)
		return fmt.Errorf("the fault has no target: %s %s", h.Fault.Kind(), why)
	case !h.inForce.Load() && h.applied && d.load.suspended:
		return fmt.Errorf("the fault did not take effect, and may need a workload in the background: %w", h.applyErr)
	case !h.inForce.Load():
		return fmt.Errorf("the fault did not take effect: %w", h.applyErr)
	case plan.For < UntilHealed:
		d.await(ctx, plan.For+d.faultPatience(), h.healing.Load)
		return d.healAndRejoin(ctx, len(d.held)-1)
	}
	return nil
}

// rejoinPatience bounds the wait for a restarted node while other faults may keep it from becoming ready.
const rejoinPatience = 10 * time.Second

// healAndRejoin heals a fault, and waits for the restarted nodes.
func (d *director) healAndRejoin(ctx context.Context, number int) error {
	if number < 0 || number >= len(d.held) {
		return fmt.Errorf("there is no fault %d to heal", number)
	}
	h := d.held[number]
	if err := d.heal(ctx, h); err != nil || h.postponed {
		return err
	}
	if slices.ContainsFunc(d.held, func(other *heldFault) bool { return !other.ended.Load() }) {
		d.await(ctx, rejoinPatience, h.done.Load)
	} else {
		d.await(ctx, d.faultPatience(), d.faults.over)
	}
	return nil
}

// probeInterval is the pause before each round of requests that help to verify a healing.
const probeInterval = 50 * time.Millisecond

// prolongsOutage reports whether the script holds a fault that keeps a total outage from ending.
func (d *director) prolongsOutage() bool {
	return slices.ContainsFunc(d.held, func(h *heldFault) bool {
		holds := h.For >= UntilHealed && !h.release.Load() && !h.ended.Load()
		return holds && d.faults.outage.awaits(h.Fault)
	})
}

// heal heals a fault. If that ends a total outage, it also completes the healings that the outage has postponed.
func (d *director) heal(ctx context.Context, h *heldFault) error {
	h.release.Store(true)
	err := d.awaitHealing(ctx, h)
	if d.prolongsOutage() {
		return err
	}

	for _, earlier := range d.held {
		if earlier.postponed {
			err = cmp.Or(err, d.awaitHealing(ctx, earlier))
		}
	}
	return err
}

// awaitHealing waits until the healing of a released fault is verified or postponed.
func (d *director) awaitHealing(ctx context.Context, h *heldFault) error {
	suspended := d.load.suspended
	defer func() { d.load.suspended = suspended }()

	settled := func() bool {
		h.postponed = h.lifted.Load() && !h.ended.Load() && d.faults.outage.awaits(h.Fault) && d.prolongsOutage()
		return h.postponed || h.ended.Load()
	}
	deadline := d.now() + int64(d.faultPatience())
	for round := 1; !d.await(ctx, probeInterval, settled); round++ {
		if d.over() || d.now() >= deadline {
			return fmt.Errorf("the fault was not healed within %s", textfmt.Span(d.faultPatience()))
		}
		if h.healing.Load() && h.via == nil && !d.test.NoClients {
			d.probe(ctx, h.probed())
			if round%roundsPerWrite == 0 {
				d.writeAtNewNodes(ctx, h)
			}
		}
	}
	if h.Traits.Any(Restarts) { // otherwise the script's next operation would fail on a dead connection
		for worker := d.test.Clients; worker < len(d.clients.slots); worker++ {
			d.clients.replace(worker)
		}
	}

	switch {
	case h.postponed:
		return nil
	case h.outageErr != nil:
		return h.outageErr
	case h.healErr != nil:
		return fmt.Errorf("the fault was not healed: %w", h.healErr)
	}
	return nil
}

// probe sends requests to some nodes. Without registers, it has to run the workload instead.
func (d *director) probe(ctx context.Context, nodes []int) {
	if len(nodes) > 0 && !d.hasRegisters() {
		d.load.suspended = false
		return
	}
	for _, node := range nodes {
		// No client writes this key, so the read cannot cause a violation that the script's own steps lack.
		d.operate(ctx, Step{Node: node, Key: ProbeKey + "-absent", F: history.Read})
	}
}

// roundsPerWrite limits the writes to about one per second, so a change that is verified at once gets none.
const roundsPerWrite = 20

// writeAtNewNodes writes a new key at each added node that serves, although its change is not verified yet. A store may
// move a record to only a quorum of its replicas, so without a load a correct node could stay empty for ever.
func (d *director) writeAtNewNodes(ctx context.Context, h *heldFault) {
	change, reconfigures := h.injected.(Reconfiguration)
	if !reconfigures || !d.hasRegisters() {
		return
	}

	for _, node := range change.Change().Add {
		if d.roster.hasServed(node) && !h.ended.Load() {
			key := fmt.Sprintf("%s-%d", ProbeKey, len(d.keys())) // The node is not a replica of every key.
			d.probeKeys = append(d.probeKeys, key)
			d.operate(ctx, Step{Node: node, Key: key, F: history.Write, Arg: 1})
		}
	}
}

// healAll heals the latest fault first, so that each is verified under the conditions of its beginning.
func (d *director) healAll(ctx context.Context) {
	for _, h := range slices.Backward(d.held) {
		if !h.ended.Load() {
			_ = d.heal(ctx, h) // the history records a failure
		}
	}
	d.await(ctx, d.faultPatience(), d.faults.over)
}
