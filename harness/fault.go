package harness

import (
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// Fault is one fault on specific targets, expressed as calls to a [World]. Every fault has a lease:
// the world heals it when the lease expires, even if the harness has exited.
type Fault interface {
	Kind() string   // partition, kill, pause, clock, …
	String() string // a description of the targets
	Nodes() []int   // the nodes it acts on, ascending
	Apply(ctx context.Context, w World, lease time.Duration) error
	// ProveApplied verifies that the fault is active, and describes the evidence. An error or empty
	// evidence means that the fault did not take effect.
	ProveApplied(ctx context.Context, w World) (evidence string, err error)
	// ProveInForce verifies, just before Heal, that the fault has been active since ProveApplied and
	// has affected the system's own messages, syncs, clock readings or responses. A probe is not
	// enough, because it may take a different path. An error means that the fault ended early or had
	// no observed effect.
	ProveInForce(ctx context.Context, w World) (evidence string, err error)
	Heal(ctx context.Context, w World) error
	// ProveHealed verifies that the fault has ended.
	ProveHealed(ctx context.Context, w World) (evidence string, err error)
}

// A Partitioning is a Fault that cuts links between nodes. The history records those links.
type Partitioning interface {
	Fault
	Partition() *history.Partition
}

// A Triggered is a Fault that begins when something happens in the world. Its episode is the window in
// which it is armed. The history records the fault that Await returns, and only from then on.
type Triggered interface {
	Fault
	// Await waits for the trigger for at most the window, and returns the resulting fault and its length.
	// Its lease has to exceed that length by the margin. If nothing triggered the fault, the proofs of
	// the result return an error that wraps [ErrIdle].
	Await(ctx context.Context, w World, window, margin time.Duration) (Fault, time.Duration)
}

// A BootFault is a [Fault] that interrupts the first start of its nodes. The world injects it while it
// starts, so pass [BootInterruptions] to the world's configuration. [Run] verifies it before the load
// and records it at time 0, whatever the times of its episode are.
type BootFault interface {
	Fault
	Interruptions() []BootInterruption
}

// A Retargeter adapts a fault to nodes that have stopped for good; see [Crash.Damaged].
type Retargeter interface {
	// Avoid returns the faults that can replace f, in order of preference, and whether f needs a
	// replacement. Stopped are some of its nodes, and live are those that can stand in for the first
	// of them. A fault that needs a replacement and has none is skipped.
	Avoid(f Fault, stopped, live []int) (replacements []Fault, needed bool)
}

// An Impairing is a Fault that impairs links and does not act on nodes.
type Impairing interface {
	Fault
	Impaired() []Link
}

// StrikesClients reports whether a fault cuts or impairs links of the [Clients]. The harness's own
// requests to nodes also use those links.
func StrikesClients(f Fault) bool {
	switch f := f.(type) {
	case Partitioning:
		partition := f.Partition()
		return partition != nil && slices.ContainsFunc(partition.Links, Link.OfClients)
	case Impairing:
		return slices.ContainsFunc(f.Impaired(), Link.OfClients)
	}
	return false
}

// A Procedure is a Fault whose steps may take as long as the start of a node, such as an operator's
// action. Procedures of one kind run one at a time.
type Procedure interface {
	Fault
	// MayRestart returns the nodes that Apply may stop and start, beside those of Nodes.
	MayRestart() []int
}

// Reach returns the nodes on which a fault may act, ascending.
func Reach(f Fault) []int {
	if p, ok := f.(Procedure); ok {
		return slices.Compact(slices.Sorted(slices.Values(slices.Concat(f.Nodes(), p.MayRestart()))))
	}
	return f.Nodes()
}

// A Reconfiguration is a Fault that changes the membership. Clients leave the removed nodes once it
// is applied, and use the added nodes once it is verified as complete.
type Reconfiguration interface {
	Fault
	Change() Change
}
