package theory

import (
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results/subject"
	"github.com/assay-chaos/assay/workloads"
)

// used is what follows from how the store is used, whatever the store is; false
// where the store decides.
func (s Setting) used(claim checkers.Claim, f Faults) (subject.Expectation, bool) {
	if why := s.Use.Breaks(claim); why != "" {
		return breaks("%s", why), true
	}
	type of struct {
		use   workloads.Use
		claim checkers.Claim
	}
	switch at := (of{s.Use, claim}); at {
	case of{workloads.UseChanged, checkers.Conserved}:
		return holds("all balances are one value, and each transfer makes one of the same total"), true

	case of{workloads.UsePosted, checkers.MonotonicReads}:
		f.Clock = false // no post has a second version that a clock could prefer
		if s.linearizable(f).Holds {
			return holds("a post that was seen is at a write quorum, which every later read meets"), true
		}
		if s.forgets(f) {
			return breaks("without fsync a replica %s forgets posts that were seen there", f.restarts()), true
		}
		return breaks("one read asks a replica that has the post, and a later one others"), true
	case of{workloads.UsePosted, checkers.NoLostWrites}:
		if s.forgets(f) {
			return s.noLostWrites(f), true
		}
		return holds("an acknowledged post is durable at W replicas, and its key is written once: nothing can replace it"), true

	case of{workloads.UseCached, checkers.ConvergesWhenRead}:
		switch {
		case s.converges(f).Holds:
			return holds("opening the details fetches the balance from the ledger, whose replicas agree by then"), true
		case s.freshReads(f).Holds:
			return breaks("a write that failed half way may take effect after the details were opened at one node, and before they are at the next"), true
		}
		return breaks("opening the details fetches the balance from a ledger that tells different things at different nodes"), true

	case of{workloads.UseLeased, checkers.Linearizable}, of{workloads.UseLeased, checkers.NoLostWrites}, of{workloads.UseLeased, checkers.NoLostElements}:
		switch {
		case f.Pause:
			return breaks("a write waits in a paused node, the lease ends, and it lands on top of the next holder's"), true
		case f.Link, f.Clients, f.Timers:
			return breaks("a write that is late, or was given up half way, takes effect after the lease has ended"), true
		case f.Clock:
			return breaks("a node whose clock is ahead takes a lease for over that is not, and two clients hold the lock"), true
		case f.Kill, f.Partition, f.DiskFails:
			return breaks("a write that reached a minority before it failed takes effect when somebody reads it there, after the lease has ended"), true
		case s.linearizable(f).Holds:
			return holds("the lock is linearizable, clocks agree, and a write takes less time than its lease has left"), true
		}
	}
	return subject.Expectation{}, false
}
