package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// A BootFault is a [Fault] that interrupts the first start of its nodes. The world injects it while it
// starts, so pass [BootInterruptions] to the world's configuration. [Run] verifies it before the load
// and records it at time 0, whatever the times of its episode are.
type BootFault interface {
	Fault
	Interruptions() []BootInterruption
}

// A BootInterruption ends a node's first process after one step of its start, and starts it again in
// the same way. A step is a write, a truncation, a change of names or a sync before the node is ready.
// The world counts the steps in a trial start without faults.
type BootInterruption struct {
	Node int
	// Power cuts the machine's power instead of killing the process. If Loss is not [LoseAny], only the steps after
	// which it would drop data count.
	Power bool
	Loss  PowerLoss
	// Files selects the files whose steps count.
	Files Files
	// Step is the number of the step, from 1. If it is 0, Choice modulo the number of steps selects one.
	Step   int
	Choice uint32
}

// BootInterruptions returns the interruptions that a schedule requests.
func BootInterruptions(episodes []Episode) (all []BootInterruption) {
	for _, e := range episodes {
		if f, ok := e.Fault.(BootFault); ok {
			all = append(all, f.Interruptions()...)
		}
	}
	return all
}

// A BootInterrupter is a [World] with [CanInterruptBoot]. Once it has interrupted a node, it starts
// even if its nodes do not, so that the run can report that as a violation.
type BootInterrupter interface {
	// InterruptedBoot returns the outcome of a node's interruption. It is zero if there was none.
	InterruptedBoot(node int) InterruptedBoot
	// FailedBoot returns a node that then did not become ready, and why. The error is nil if all did.
	FailedBoot() (node int, err error)
}

// InterruptedBoot is the outcome of a [BootInterruption].
type InterruptedBoot struct {
	// Steps is the number of steps in the trial start.
	Steps int
	// Step is the one after which the process ended, or 0 if it was not reached. After describes it.
	Step  int
	After string
	// Incarnation is that of the process that ended.
	Incarnation uint64
}

// ErrNoBootFaults is the error of worlds that lack [CanInterruptBoot].
var ErrNoBootFaults = errors.New("only a simulated world can interrupt a first start: use --world program or sim, " +
	"or the fault kill:loop for restarts")

func atBoot(e *episode) bool {
	_, ok := e.Fault.(BootFault)
	return ok
}

// recordBootFaults verifies the faults of the first start, and adds them to the history at time 0.
func (s *startup) recordBootFaults(ctx context.Context) error {
	for _, e := range s.episodes.all() {
		if !atBoot(e) {
			continue
		}
		f := e.Fault
		id := s.rec.FaultStart(history.Fault{Kind: f.Kind(), Detail: f.String(), Nodes: f.Nodes()})
		err := s.world.Await(ctx, func(ctx context.Context) error {
			applied := f.Apply(ctx, s.world, s.opts.LeaseMargin)
			prove := func(step func(context.Context, World) (string, error)) history.Proof {
				evidence, err := step(ctx, s.world)
				p := s.proof(evidence, errors.Join(applied, err))
				p.At = 0
				return p
			}
			s.rec.FaultEffect(id, prove(f.ProveApplied))
			s.rec.FaultInForce(id, prove(f.ProveInForce))
			s.rec.FaultRecovery(id, prove(f.ProveHealed), 0)
			return nil
		})
		if err != nil {
			return err
		}
		e.id.Store(&id)
		e.late.Store(new(int64))
		e.finish()
	}
	return nil
}

// notReady is why a node did not become ready at the start of a run.
type notReady struct {
	node int
	why  error
}

func (e notReady) Error() string { return fmt.Sprintf("node %d %v", e.node, e.why) }
func (e notReady) Unwrap() error { return e.why }

// failedBoot returns the world's [BootInterrupter.FailedBoot] as an error, or nil.
func (s *startup) failedBoot() error {
	if w, ok := s.world.(BootInterrupter); ok {
		if node, err := w.FailedBoot(); err != nil {
			return notReady{node, err}
		}
	}
	return nil
}

// blameBoot returns the episode that a failed start is attributed to: the one that interrupted the
// node that is not ready, or else any that interrupted a node. It returns nil if there is none.
func (s *startup) blameBoot(node int) (blamed *episode) {
	w, ok := s.world.(BootInterrupter)
	for _, e := range s.episodes.all() {
		if !ok || !atBoot(e) {
			continue
		}
		hit := slices.DeleteFunc(slices.Clone(e.Fault.Nodes()), func(n int) bool { return w.InterruptedBoot(n).Step == 0 })
		if slices.Contains(hit, node) || (len(hit) > 0 && blamed == nil) {
			blamed = e
		}
	}
	return blamed
}

// recordBrokenBoot records that a node did not become ready after a fault of the first start. That is the
// system's failure, which the claims report. It reports false for any other failed start.
func (s *startup) recordBrokenBoot(ctx context.Context, cause error) (bool, error) {
	failed, ok := errors.AsType[notReady](cause)
	if !ok || ctx.Err() != nil || s.lost() != nil {
		return false, nil
	}
	blamed := s.blameBoot(failed.node)
	if blamed == nil {
		return false, nil
	}
	if err := s.recordBootFaults(ctx); err != nil {
		return false, err
	}
	s.ready.record(Rejoin{
		Node: failed.node, Fault: blamed.faultID(),
		To: history.Never, Until: s.now(), Error: s.errorText(failed.why),
	})
	return true, nil
}
