package harness

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
)

// Traits is a set of properties of a fault. A kind of fault declares its traits when it is
// registered with package nemesis. Schedules, checkers, reports and hunts consult the traits, so
// that they need not know any kind by name.
type Traits uint32

// The effects of a fault.
const (
	Partitions        Traits = 1 << iota // cuts links
	ImpairsLinks                         // makes links slow or unreliable
	Kills                                // ends the processes of its nodes, which stay down until it is healed
	Pauses                               // suspends the processes of its nodes until it is healed
	SkewsClock                           // changes wall clocks
	SkewsTimers                          // changes monotonic clocks
	LosesUnsynced                        // discards data that was not synced
	SlowsDisk                            // delays syncs
	FailsDisk                            // makes calls to the disk fail
	IgnoresSyncs                         // acknowledges syncs without making data durable
	Corrupts                             // damages records in place, which shows only when they are read
	Zeroes                               // overwrites durable data with zeros
	Truncates                            // cuts durable data off the end of a file
	RollsBack                            // replaces files with an older snapshot
	LimitsCPU                            // throttles processes
	LimitsMemory                         // limits memory, so that a process may stall or be killed
	LimitsDescriptors                    // keeps processes from opening files and connections
	AddsNode                             // adds a member to the cluster
	RemovesNode                          // removes a member from the cluster

	// Restarts means that the nodes may be down meanwhile, and that healing may start their processes.
	Restarts
	// OnFiles means that the fault counts only if the load has written data to the files of its nodes.
	OnFiles
	// OnSyncs means that the fault has no effect on a system that never syncs.
	OnSyncs
	// Brief means that the fault may fit between two operations, and tests what follows it.
	// Operations in the second after it is healed count as having run under it.
	Brief
	// NotHunted means that a hunt uses the fault only if it is named: few systems claim to survive
	// it, or it seldom has an effect. Hunts of simulated programs ignore this trait, as do those of
	// state machines for disk errors.
	NotHunted

	// Operates means that the fault performs an operator's [Action].
	Operates
	// Upgrades means that the fault restarts its nodes with their next version. Such faults count only
	// if they have reached every node that has one.
	Upgrades
	// HangsDisk means that calls to the disk block until the fault is healed. It implies SlowsDisk.
	HangsDisk
	// ReordersNames means that the fault loses unsynced changes of names out of order; see [LoseReordered].
	ReordersNames
	// AtBoot means that the fault interrupts the first start, before the load; see [BootFault].
	AtBoot
	// AtSite means that the fault begins when a node passes a [Site]. If none does, it is idle; see [PlannedFault.Idle].
	AtSite
)

// traitNames are the stored names of the traits, in the order of their bits.
var traitNames = []string{
	"partitions", "impairs-links", "kills", "pauses", "skews-clock", "skews-timers",
	"loses-unsynced", "slows-disk", "fails-disk", "ignores-syncs", "corrupts", "zeroes", "truncates", "rolls-back",
	"limits-cpu", "limits-memory", "limits-descriptors", "adds-node", "removes-node",
	"restarts", "on-files", "on-syncs", "brief", "not-hunted", "operates", "upgrades",
	"hangs-disk", "reorders-names", "at-boot", "at-site",
}

// Any reports whether t contains at least one of the given traits.
func (t Traits) Any(of Traits) bool { return t&of != 0 }

// String returns the names of the traits, separated by commas.
func (t Traits) String() string {
	var names []string
	for bit, name := range traitNames {
		if t.Any(1 << bit) {
			names = append(names, name)
		}
	}
	return strings.Join(names, ",")
}

// MarshalText implements [encoding.TextMarshaler].
func (t Traits) MarshalText() ([]byte, error) { return []byte(t.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler]. It skips unknown names, which a later
// release may have written.
func (t *Traits) UnmarshalText(text []byte) error {
	*t = 0
	for name := range strings.SplitSeq(string(text), ",") {
		if bit := slices.Index(traitNames, name); bit >= 0 {
			*t |= 1 << bit
		}
	}
	return nil
}

// Traits returns the traits of a fault in the run's history. The account may be nil.
func (a *Account) Traits(f *history.Fault) Traits {
	if a != nil {
		for i := range a.Planned {
			switch p := &a.Planned[i]; {
			case p.ID == nil || *p.ID != f.ID:
			case p.Traits != 0:
				return p.Traits
			default:
				return unrecordedTraits(f, p.Variant)
			}
		}
	}
	return unrecordedTraits(f, "")
}

// unrecordedTraits infers the traits that checkers and reports need for a fault that was recorded
// without any: by an earlier release, by another tool, or from an [Episode] that has none. It
// covers the kinds of those releases, and does not grow with new kinds.
func unrecordedTraits(f *history.Fault, variant string) Traits {
	t := map[string]Traits{
		"partition": Partitions,
		"link":      ImpairsLinks,
		"kill":      Kills | Restarts,
		"power":     Kills | Restarts | LosesUnsynced | OnFiles,
		"pause":     Pauses,
		"clock":     SkewsClock,
		"disk":      Restarts | OnFiles,
		"resource":  Restarts,
		"join":      AddsNode,
		"leave":     RemovesNode,
		"replace":   AddsNode | RemovesNode,
	}[f.Kind]
	switch {
	case f.Kind == "kill" && (variant == "now" || variant == "quick" || variant == "loop"):
		t |= Brief
	case variant == "bitflip" || variant == "zero":
		t |= Corrupts
	case f.Kind == "disk" && (variant == "truncate" || strings.HasPrefix(f.Detail, "truncate ")):
		t |= Kills | Truncates
	case f.Kind == "disk" && (variant == "rollback" || strings.HasPrefix(f.Detail, "rollback ")):
		t |= Kills | RollsBack
	}
	return t
}
