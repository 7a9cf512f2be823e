package theory

import (
	"time"

	"github.com/assay-chaos/assay/subject"
)

// hurried reports whether CASPaxos requests may time out while the nodes take turns on a key. A request may wait for
// one turn of every node, however many clients there are. The allowances are about twice the 99th percentile on one
// saturated key, at the simulator's default delays.
func (s Setting) hurried() bool {
	round := 5*time.Millisecond + s.RoundTrip
	// A node that is not a replica learns of rival ballots late, and retries more often.
	rounds := 2*s.N + 3*max(s.Nodes-s.N, 0)
	// With a shorter timeout, turns expire within ordinary delays.
	least := 100*time.Millisecond + 10*s.RoundTrip
	return s.Timeout > 0 && s.Timeout < max(time.Duration(rounds)*round, least)
}

// agreedAvailable is the expectation for available if no fault keeps a majority from answering.
func (s Setting) agreedAvailable() subject.Expectation {
	if s.hurried() {
		return breaks("nodes that change one key take turns, which may outlast their request timeout of %v", s.Timeout)
	}
	return holds("nodes that change one key take turns, and one turn serves all waiting requests of a node")
}

// agreedConverges is the expectation for converges if every damaged record can be repaired.
func (s Setting) agreedConverges(f Faults) subject.Expectation {
	var cause string
	switch {
	case f.Kill && f.Partition:
		cause = "a node was down or partitioned"
	case f.Kill:
		cause = "a node was down"
	case f.DiskFails:
		cause = "a disk failed"
	case f.Partition:
		cause = "a node was partitioned"
	case f.members(), s.Collects:
		cause = "the membership changed"
	case f.Pause:
		cause = "a pause overflowed a node's buffers or outlasted a ballot"
	case f.Link:
		cause = "a link lost or delayed messages"
	case f.Bitflip:
		cause = "a replica refused it while repairing a damaged record"
	case f.SlowDisk:
		cause = "a ballot timed out on slow disks"
	case f.Timers, s.hurried():
		cause = "a ballot timed out early"
	default:
		return holds("every ballot ends by sending its value to all replicas, and none rejects the highest ballot")
	}
	return breaks("a key's last change reached only some replicas because %s, and there is no anti-entropy", cause)
}
