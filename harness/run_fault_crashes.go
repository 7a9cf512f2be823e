package harness

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// A Fence is a condition under which a correct node may stop itself; see [Crash.Fenced].
type Fence string

const (
	// FenceClock means that the node's clock is skewed, or that the skew of a peer leaves it without a healthy majority.
	FenceClock Fence = "clock"
	// FenceIsolation means that the node cannot exchange messages with a majority of the members.
	FenceIsolation Fence = "isolation"
)

const (
	// skewGrace is how long a clock fault counts after its end, which is another jump. Isolation has no grace period,
	// because many bugs end a node just when it rejoins.
	skewGrace = int64(time.Second)
	// leastAbsence is how long a process must have run beside a stopped peer before that peer counts as unreachable.
	leastAbsence = int64(time.Second)
)

// fenceLog records faults, to determine the [Fence] of a node at any time. It is safe for concurrent use.
type fenceLog struct {
	mu     sync.Mutex
	faults []*fenceFault
}

type fenceFault struct {
	history.Fault
	traits  Traits
	members []int // when it began
}

// begin records a fault, and returns a function that records its end.
func (l *fenceLog) begin(f history.Fault, traits Traits, members []int) (end func(at int64)) {
	f.End = history.Never
	entry := &fenceFault{f, cmp.Or(traits, unrecordedTraits(&f, "")), slices.Clone(members)}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.faults = append(l.faults, entry)
	return func(at int64) {
		l.mu.Lock()
		defer l.mu.Unlock()
		entry.End = at
	}
}

// asCut returns the record of a fault, with a partition in place of links that a node cannot distinguish from cut ones.
func asCut(f Fault, record history.Fault) history.Fault {
	if link, ok := f.(interface{ severs() bool }); ok && link.severs() {
		record.Partition = &history.Partition{Links: record.Impaired}
	}
	return record
}

// started returns when the last kill of a node up to the time at was healed. It is later than at during a kill.
func (l *fenceLog) started(node int, at int64) (started int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, f := range l.faults {
		if f.Start <= at && f.traits.Any(Kills) && slices.Contains(f.Nodes, node) {
			started = max(started, f.End)
		}
	}
	return started
}

// of returns a condition of a node at a time that is not forbidden, or "" if the node has no such reason to stop.
func (l *fenceLog) of(node int, at int64, forbidden []Fence) Fence {
	started := min(l.started(node, at), at)
	l.mu.Lock()
	defer l.mu.Unlock()
	var members, skewed, unhealthy, unreachable []int
	for _, f := range l.faults {
		if f.Start > at || f.End < max(started, at-skewGrace) {
			continue
		}
		members = f.members
		var lost []int
		switch {
		case f.Partition != nil:
			lost = peersOver(f.Partition.Links, node)
		case f.Impaired != nil:
			unhealthy = append(unhealthy, peersOver(f.Impaired, node)...)
		case f.traits.Any(SkewsClock | SkewsTimers):
			skewed = append(skewed, f.Nodes...)
		case f.traits.Any(Kills|Pauses) && at-max(f.Start, started) >= leastAbsence:
			lost = f.Nodes
		default:
			unhealthy = append(unhealthy, f.Nodes...)
		}
		unhealthy = append(unhealthy, lost...)
		if at <= f.End {
			unreachable = append(unreachable, lost...)
		}
	}
	majorityWithout := func(peers []int) bool {
		left := slices.DeleteFunc(slices.Clone(members), func(n int) bool { return n != node && slices.Contains(peers, n) })
		return 2*len(left) > len(members)
	}
	outvoted := skewed != nil && !majorityWithout(slices.Concat(skewed, unhealthy))
	isolated := unreachable != nil && !majorityWithout(unreachable)
	switch {
	case (outvoted || slices.Contains(skewed, node)) && !slices.Contains(forbidden, FenceClock):
		return FenceClock
	case isolated && !slices.Contains(forbidden, FenceIsolation):
		return FenceIsolation
	}
	return ""
}

// peersOver returns the other ends of those links that begin or end at a node.
func peersOver(links []Link, node int) (peers []int) {
	for _, l := range links {
		switch node {
		case l.From:
			peers = append(peers, l.To)
		case l.To:
			peers = append(peers, l.From)
		}
	}
	return peers
}
