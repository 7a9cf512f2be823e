package theory

import (
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results/subject"
)

// weaker says what the setting promises of a claim that is judged
// where it is asked for by name. Which promise implies
// which is tested in checkers/lattice_test.go; what is left here is where a
// weaker one is kept although the stronger ones are not.
func (s Setting) weaker(claim checkers.Claim, f Faults) (subject.Expectation, bool) {
	switch claim {
	case checkers.Sequential:
		return s.ordered(f, "a session may see a new value and then the old one, and another session them in the order of writing"), true
	case checkers.MonotonicReads:
		return s.ordered(f, "a session's next read may ask replicas that a write in flight has not reached"), true
	case checkers.MonotonicWrites:
		return s.ordered(f, "who has seen the second write of a session, still in flight, may next ask replicas that only have the first"), true
	case checkers.WritesFollowReads:
		return s.ordered(f, "a session may have read a write in flight before it wrote, and who sees what it wrote may ask replicas that the former has not reached"), true
	case checkers.ReadYourWrites:
		return s.afterAcknowledgement(f, "a session's own write was acknowledged, so it is a case of no-stale-read"), true
	case checkers.NoComebacks, checkers.NoResurrections:
		return s.afterAcknowledgement(f, "what replaced the value was acknowledged, so it is a case of no-stale-read"), true
	case checkers.BoundedStaleness:
		return s.boundedStaleness(f), true
	case checkers.NoPhantoms:
		return holds("replicas hold what clients wrote and nothing else, and a write that may have reached one is not reported as failed"), true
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
			return holds("a node refuses to start only if its disk has spoiled what it needs, which is no crash"), true
		}
		return holds("a process ends when it is told to, and only then"), true
	}
	return subject.Expectation{}, false
}

// ordered is what needs an order of versions that all reads go along: nothing
// short of linearizability gives it here.
func (s Setting) ordered(f Faults, inversion string) subject.Expectation {
	x := s.linearizable(f)
	if x.Holds {
		return holds("it is linearizable: %s", x.Reason)
	}
	if fresh := s.freshReads(f); !fresh.Holds {
		return fresh
	}
	return breaks("%s", inversion)
}

// afterAcknowledgement is what every regular register promises.
func (s Setting) afterAcknowledgement(f Faults, why string) subject.Expectation {
	x := s.freshReads(f)
	if x.Holds {
		return holds("%s: %s", why, x.Reason)
	}
	return x
}

func (s Setting) boundedStaleness(f Faults) subject.Expectation {
	if x := s.freshReads(f); x.Holds {
		return holds("no read is stale at all: %s", x.Reason)
	}
	switch {
	case s.forgets(f):
		return breaks("without fsync a replica %s forgets what it acknowledged, for as long as nobody tells it again", f.restarts())
	case !s.Logical && f.Clock:
		return breaks("an acknowledged write that lost to an older one by its stamp is never seen, and the older one for ever")
	case s.loses(f):
		return breaks("a write that is gone with its disk is never seen, and an older one for ever")
	case f.members():
		return breaks("a replica that is new to a key need not know of it yet, and is read like any other")
	case s.Collects:
		return breaks("a new epoch ends the sending of writes that are acknowledged, and a replica that missed one is read like any other")
	case f.Link:
		return breaks("a replica behind a bad link hears of a write late or never, and is read like any other")
	case f.Partition || f.Kill || f.Pause:
		return breaks("a replica that was cut off or away does not know what it has missed, and is read like any other")
	case f.DiskFails:
		return breaks("a replica whose disk failed does not know what it has missed, and is read like any other")
	}
	return holds("every write is sent to all replicas, and is there after a few milliseconds")
}

func (s Setting) noDuplicates(f Faults) subject.Expectation {
	switch {
	case !s.Agreed:
		return breaks("there is no compare-and-set: what is made of a read and a write can be made twice")
	case s.forgets(f):
		return breaks("without fsync a replica %s forgets what it agreed to", f.restarts())
	case s.loses(f):
		return breaks("%s, and what it was made of is there again", s.lost("a compare-and-set"))
	}
	return holds("a compare-and-set is made on top of the value that a majority agreed on last, and once (CASPaxos)")
}

func (s Setting) convergesWhenRead(f Faults) subject.Expectation {
	x := s.converges(f)
	switch {
	case x.Holds:
		return holds("they converge without being read: %s", x.Reason)
	case s.disbands(f), f.locksOut():
		return x
	case s.ReadRepair:
		return holds("a read asks all replicas, and sends the newest record to those that answered with an older one")
	case s.Agreed:
		return breaks("a read is answered when a majority agrees, and leaves a replica that it did not need as it is")
	case s.WriteBack:
		return breaks("a read writes back to as many replicas as it needs, which need not be all")
	}
	return breaks("a read repairs nothing, and nothing else does")
}

const slowSync = "a slow sync outlasts its fault, and holds up those behind it"

func (s Setting) servesBySide(f Faults) subject.Expectation {
	if s.RequestQuorums {
		return breaks("what a side can serve differs from request to request")
	}
	if f.members() {
		return breaks("while the members change a side needs quorums of the replicas before and after")
	}
	if f.Bitflip {
		return breaks("a replica refuses a damaged record until all nodes have heard of it, which a partition prevents")
	}
	if f.SlowDisk {
		return breaks(slowSync)
	}
	if f.DiskFails {
		return breaks("a side may have enough replicas, and too few whose disks work")
	}
	if s.Agreed {
		return breaks("nodes that change one key at a time undo each other's ballots, also at the side that has a majority")
	}
	return holds("a side serves what its number of replicas allows: reads with %d, writes with %d", s.NeedsRead(), s.NeedsWrite())
}

func (s Setting) progresses(f Faults) subject.Expectation {
	switch x := s.expect(checkers.Recovers, f); {
	case !x.Holds:
		return x
	case f.members():
		return breaks("while the members change, quorums of the replicas before and after are needed")
	case f.Bitflip:
		return breaks("a replica refuses a damaged record until all nodes have heard of it, so that one more may be missing than are faulty")
	case f.SlowDisk:
		return breaks(slowSync)
	case s.Agreed:
		return holds("the healthy nodes are a majority, and rivals wait for different times, so that one soon gets through")
	}
	return holds("the healthy nodes have a quorum of every key, and a request waits for nobody else")
}

// Sides is how many nodes a side of a partition must have to serve reads, and
// writes; 0 where it depends on the key what a side has of it: with more nodes than
// replicas, unless other nodes stand in. From mayRead nodes on it serves the reads
// that have nothing to write back, such as those of a key that was never written.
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
