package harness

import (
	"fmt"
	"time"

	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// Resource is something that a node's processes can run short of.
type Resource string

// The resources.
const (
	CPU         Resource = "cpu"
	Memory      Resource = "memory"
	Descriptors Resource = "files"
)

// The capabilities of limiting each resource.
const (
	CanLimitCPU         = canLimit + Capability(CPU)
	CanLimitMemory      = canLimit + Capability(Memory)
	CanLimitDescriptors = canLimit + Capability(Descriptors)

	canLimit Capability = "limit "
)

// Capability returns what a world needs to limit the resource.
func (r Resource) Capability() Capability { return canLimit + Capability(r) }

// Limit makes one resource of a node scarce. It never raises a limit that the node has anyway.
// The zero Limit is none.
type Limit struct {
	Of Resource
	// Share is a fraction of one processor for [CPU], and for [Memory] of what the node has
	// in use when the limit is set.
	Share float64 `json:",omitempty"`
	// Bytes is the limit of [Memory], in place of a Share.
	Bytes int64 `json:",omitempty"`
	// Spare is how many [Descriptors] each process may open beyond those that it has.
	Spare int `json:",omitempty"`
}

// The bounds of a [Limit].
const (
	MinShare = 0.01 // Linux grants 1 ms in a period of 100 ms at least
	MaxShare = 64
	MaxSpare = 1 << 20
)

// Validate refuses a limit whose amount is missing, out of range, or not of its resource.
func (l Limit) Validate() error {
	share := l.Share >= MinShare && l.Share <= MaxShare
	switch {
	case share && l == Limit{Of: CPU, Share: l.Share},
		share && l == Limit{Of: Memory, Share: l.Share},
		l.Bytes > 0 && l == Limit{Of: Memory, Bytes: l.Bytes},
		l.Spare >= 0 && l.Spare <= MaxSpare && l == Limit{Of: Descriptors, Spare: l.Spare}:
		return nil
	}
	return fmt.Errorf("%#v: want %s with a Share of %v to %v, %s with that or Bytes, or %s with a Spare of 0 to %d",
		l, CPU, MinShare, MaxShare, Memory, Descriptors, MaxSpare)
}

// MemoryFor returns the bytes that the limit leaves a node which has so many in use.
func (l Limit) MemoryFor(used int64) int64 {
	if l.Bytes > 0 {
		return l.Bytes
	}
	return int64(l.Share * float64(used))
}

func (l Limit) String() string {
	switch {
	case l.Of == CPU:
		return fmt.Sprintf("%.4g %% of a processor", 100*l.Share)
	case l.Of == Memory && l.Bytes > 0:
		return textfmt.Bytes(uint64(l.Bytes)) + " of memory"
	case l.Of == Memory:
		return fmt.Sprintf("%.4g %% of the memory in use", 100*l.Share)
	case l.Of == Descriptors:
		return textfmt.Plural(l.Spare, "spare descriptor")
	}
	return "no limit"
}

// Pressure is what a node's own processes have met of a limit since it was set.
type Pressure struct {
	Limit Limit // in force now; without one the rest is zero too
	// Hits counts the scheduler's periods in which they were throttled, the allocations that
	// found their memory at its limit, or their calls that failed with EMFILE.
	Hits uint64
	// Bytes is what a limit of memory has come to.
	Bytes int64
	// OOMKills counts the processes that were killed for want of memory while the node lived
	// on. The end of the node itself is a [Crash].
	OOMKills uint64
	// Throttled is how long they were kept from running, added up over all processors.
	Throttled time.Duration
}

// OOMKilled is the [Crash.How] of a process that the kernel has ended at its limit of memory.
const OOMKilled = "was killed for want of memory"

// Excused reports whether a fault has left the process no better choice than to end.
func (c Crash) Excused() bool { return c.DiskError != "" || c.Damaged || c.OutOf != "" }
