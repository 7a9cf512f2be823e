package theory

import (
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/subject"
)

// weaker returns the expectation for a claim that is checked only on request, or false if it has no rule.
func (s Setting) weaker(claim checkers.Claim, f Faults) (subject.Expectation, bool) {
	switch claim {
	case checkers.Sequential:
		return s.ordered(f, "one session may see a new value and then the old one, "+
			"while another session sees them in write order"), true
	case checkers.MonotonicReads:
		return s.ordered(f, "a session's next read may contact only replicas that a write in flight has "+
			"not reached"), true
	case checkers.MonotonicWrites:
		return s.ordered(f, "a client that has seen a session's second write, still in flight, "+
			"may next contact replicas that have only the first"), true
	case checkers.WritesFollowReads:
		return s.ordered(f, "a session may read a write in flight and then write; "+
			"a client that sees the second write may contact replicas that lack the first"), true
	case checkers.ReplacesSeen:
		return s.ordered(f, "a session may read a write in flight, and then replace it through replicas that lack it"), true
	case checkers.ReadYourWrites:
		return s.afterAcknowledgement(f,
			"a session's own write was acknowledged, so this is a special case of no-stale-read"), true
	case checkers.NoComebacks, checkers.NoResurrections:
		return s.afterAcknowledgement(f,
			"the write that replaced the value was acknowledged, so this is a special case of no-stale-read"), true
	case checkers.BoundedStaleness:
		return s.boundedStaleness(f), true
	case checkers.NoPhantoms:
		return holds("replicas hold only what clients wrote, " +
			"and a write that may have reached a replica is not reported as failed"), true
	case checkers.NoDuplicates:
		return s.noDuplicates(f), true
	case checkers.ConvergesWhenRead:
		return s.convergesWhenRead(f), true
	case checkers.ServesBySide:
		return s.servesBySide(f), true
	case checkers.Progresses:
		return s.progresses(f), true
	case checkers.NoCrash:
		if f.Bitflip && f.Kill {
			return holds("a node refuses to start only if data that it needs is corrupt, " +
				"which does not count as a crash"), true
		}
		return holds("a process exits only when it is stopped or killed"), true
	}
	return subject.Expectation{}, false
}

// ordered returns the expectation for a claim that needs all reads to follow one order of versions. In this
// store only linearizability provides that.
func (s Setting) ordered(f Faults, inversion string) subject.Expectation {
	x := s.linearizable(f)
	if x.Holds {
		return holds("the store is linearizable: %s", x.Reason)
	}
	if fresh := s.freshReads(f); !fresh.Holds {
		return fresh
	}
	return breaks("%s", inversion)
}

// afterAcknowledgement returns the expectation for a claim that every regular register keeps.
func (s Setting) afterAcknowledgement(f Faults, why string) subject.Expectation {
	x := s.freshReads(f)
	if x.Holds {
		return holds("%s: %s", why, x.Reason)
	}
	return x
}

func (s Setting) boundedStaleness(f Faults) subject.Expectation {
	if x := s.freshReads(f); x.Holds {
		return holds("no read is stale: %s", x.Reason)
	}
	switch {
	case s.forgets(f):
		return breaks("without fsync, a replica %s loses acknowledged writes until it receives them again",
			f.restarts())
	case !s.Logical && f.Clock:
		return breaks("an acknowledged write that lost to an older write by its stamp is never read, " +
			"and the older value is read indefinitely")
	case s.loses(f):
		return breaks("a write that is lost with its disk is never read, and an older value is read indefinitely")
	case f.members():
		return breaks("a new replica of a key may not have the key yet, but still serves reads")
	case s.Collects:
		return breaks("a new epoch stops the delivery of acknowledged writes, " +
			"and a replica that missed one still serves reads")
	case f.Link:
		return breaks("a replica behind an impaired link receives a write late or never, but still serves reads")
	case f.Partition || f.Kill || f.Pause:
		return breaks("a replica that was partitioned or down cannot detect the writes that it missed, " +
			"and still serves reads")
	case f.DiskFails:
		return breaks("a replica whose disk failed cannot detect the writes that it missed, and still serves reads")
	}
	return holds("every write is sent to all replicas, and arrives within a few milliseconds")
}

func (s Setting) noDuplicates(f Faults) subject.Expectation {
	switch {
	case !s.Agreed:
		return breaks("there is no compare-and-set, so two clients can both complete the same read-modify-write")
	case s.forgets(f):
		return breaks("without fsync, a replica %s loses the values that it accepted", f.restarts())
	case s.loses(f):
		return breaks("%s, so the value that it replaced reappears", s.lost("a compare-and-set"))
	}
	return holds("a compare-and-set is applied once, to the last value that a majority agreed on (CASPaxos)")
}

func (s Setting) convergesWhenRead(f Faults) subject.Expectation {
	x := s.converges(f)
	switch {
	case x.Holds:
		return holds("the replicas converge without reads: %s", x.Reason)
	case s.disbands(f), f.locksOut():
		return x
	case s.ReadRepair:
		return holds("a read contacts all replicas, and sends the newest record to those that returned an older one")
	case s.Agreed:
		return breaks("a read returns when a majority agrees, and does not repair the other replicas")
	case s.WriteBack:
		return breaks("a read writes back only to as many replicas as it needs, which may not be all of them")
	}
	return breaks("neither reads nor any other mechanism repairs replicas")
}

const slowSync = "a slow sync outlasts its fault, and delays the syncs queued behind it"

func (s Setting) servesBySide(f Faults) subject.Expectation {
	if s.RequestQuorums {
		return breaks("what a side of a partition can serve varies by request")
	}
	if f.members() {
		return breaks("during a membership change, " +
			"a side of a partition needs quorums of both the old and the new replicas")
	}
	if f.Bitflip {
		return breaks("a replica refuses a damaged record until all nodes are notified of the damage, " +
			"which a partition prevents")
	}
	if f.SlowDisk {
		return breaks(slowSync)
	}
	if f.DiskFails {
		return breaks("a side of a partition may have enough replicas, but too few with working disks")
	}
	if s.Agreed {
		return breaks("a proposer that is cut off during its turn delays the others, even on the majority side")
	}
	return holds("a side of a partition serves what its replica count allows: reads need %d, and writes need %d",
		s.NeedsRead(), s.NeedsWrite())
}

func (s Setting) progresses(f Faults) subject.Expectation {
	switch x := s.expect(checkers.Recovers, f); {
	case !x.Holds:
		return x
	case f.members():
		return breaks("during a membership change, requests need quorums of both the old and the new replicas")
	case f.Bitflip:
		return breaks("a replica refuses a damaged record until all nodes are notified of the damage, " +
			"so one healthy replica may also be unavailable")
	case f.SlowDisk:
		return breaks(slowSync)
	case s.Agreed:
		return holds("the healthy nodes are a majority, and competing proposers take turns")
	}
	return holds("the healthy nodes form a quorum for every key, and requests do not wait for other nodes")
}

// Sides returns how many nodes a side of a partition needs to serve reads and writes. The numbers are 0 if
// they depend on the key or the request, as with strict quorums on more nodes than replicas. A side of
// mayRead nodes serves reads that need no write-back, such as those of an unwritten key.
func (s Setting) Sides() (read, write, mayRead int) {
	if s.Nodes > s.N && !s.Sloppy || s.RequestQuorums {
		return 0, 0, 0
	}
	return s.NeedsRead(), s.NeedsWrite(), s.R
}

// Survives is how many nodes can be faulty while the others serve reads and writes of every key.
func (s Setting) Survives() int {
	s = s.widest()
	holders := s.N
	if s.sloppy() {
		holders = s.Nodes
	}
	return holders - max(s.NeedsRead(), s.NeedsWrite())
}

// NeedsRead is how many replicas a coordinator must reach to serve a read, and
// NeedsWrite a write: R and W, and more where reads write back and writes ask for
// the highest stamp first.
func (s Setting) NeedsRead() int {
	if s.WriteBack || s.Agreed {
		return max(s.R, s.W)
	}
	return s.R
}

// NeedsWrite is how many replicas a coordinator must reach to serve a write.
func (s Setting) NeedsWrite() int {
	if s.Logical || s.Agreed {
		return max(s.R, s.W)
	}
	return s.W
}
