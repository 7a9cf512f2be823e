package harness

import (
	"fmt"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Resource is a resource that can be limited for a node's processes.
type Resource string

// The resources.
const (
	CPU         Resource = "cpu"
	Memory      Resource = "memory"
	Descriptors Resource = "files"
)

// The capabilities needed to limit each resource.
const (
	CanLimitCPU         = canLimit + Capability(CPU)
	CanLimitMemory      = canLimit + Capability(Memory)
	CanLimitDescriptors = canLimit + Capability(Descriptors)

	canLimit Capability = "limit "
)

// Capability returns what a world needs to limit the resource.
func (r Resource) Capability() Capability { return canLimit + Capability(r) }

// Limit restricts one resource of a node. It never raises an existing limit. The zero Limit sets no
// limit.
type Limit struct {
	Of Resource
	// Share is a fraction of one processor for [CPU]. For [Memory], it is a fraction of the node's
	// usage when the limit is set.
	Share float64 `json:",omitempty"`
	// Bytes is an absolute [Memory] limit, used instead of Share.
	Bytes int64 `json:",omitempty"`
	// Spare is the number of additional [Descriptors] that each process may open.
	Spare int `json:",omitempty"`
}

// The bounds of a [Limit].
const (
	MinShare = 0.01 // Linux grants at least 1 ms per 100 ms period
	MaxShare = 64
	MaxSpare = 1 << 20
)

// Validate returns an error if the amount is missing, out of range, or wrong for the resource.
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

// MemoryFor returns the memory limit in bytes for a node that has used bytes in use.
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

// Pressure is the effect of a limit on a node's processes since it was set.
type Pressure struct {
	Limit Limit // the current limit; if there is none, all fields are zero
	// Hits counts throttled scheduler periods, allocations that reached the memory limit, or calls
	// that failed with EMFILE.
	Hits uint64
	// Bytes is the effective memory limit.
	Bytes int64
	// OOMKills counts the processes killed for lack of memory while the node kept running. If the
	// node itself is killed, that is a [Crash].
	OOMKills uint64
	// Throttled is the total time for which the processes were throttled, over all processors.
	Throttled time.Duration
}

// OOMKilled is the [Crash.How] of a process that the kernel killed at its memory limit.
const OOMKilled = "was killed for want of memory"

// Excused reports whether the crash was a legitimate response to a fault.
func (c Crash) Excused() bool {
	return c.DiskError != "" || c.Damaged || c.OutOf != "" || c.Outage || c.Reconfigured || c.Fenced != ""
}
