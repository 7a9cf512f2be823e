package theory

import (
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// used returns the expectation that follows from how the workload uses the store, or false if the general
// rules apply.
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
		return holds("all balances are stored in one value, and each transfer preserves the total"), true

	case of{workloads.UsePosted, checkers.MonotonicReads}:
		f.Clock = false // no post has a second version that a clock could prefer
		if s.linearizable(f).Holds {
			return holds("a post that was read is at a write quorum, which every later read overlaps"), true
		}
		if s.forgets(f) {
			return breaks("without fsync, a replica %s loses posts that were read from it", f.restarts()), true
		}
		return breaks("one read contacts a replica that has the post, " +
			"and a later read contacts only replicas that lack it"), true
	case of{workloads.UsePosted, checkers.NoLostWrites}:
		if s.forgets(f) {
			return s.noLostWrites(f), true
		}
		return holds("an acknowledged post is durable at W replicas, and its key is written only once, " +
			"so nothing can replace it"), true

	case of{workloads.UseCached, checkers.ConvergesWhenRead}:
		switch {
		case s.converges(f).Holds:
			return holds("opening the details fetches the balance from the ledger, " +
				"whose replicas have converged by then"), true
		case s.freshReads(f).Holds:
			return breaks("a partially failed write may take effect after the details are opened at one node and " +
				"before they are opened at the next"), true
		}
		return breaks("opening the details fetches the balance from a ledger that returns different values at " +
			"different nodes"), true

	case of{workloads.UseLeased, checkers.Linearizable},
		of{workloads.UseLeased, checkers.NoLostWrites},
		of{workloads.UseLeased, checkers.NoLostElements},
		of{workloads.UseLeased, checkers.FreshReads},
		of{workloads.UseLeased, checkers.BoundedStaleness},
		of{workloads.UseLeased, checkers.ReadYourWrites},
		of{workloads.UseLeased, checkers.MonotonicReads}:
		switch {
		case f.Pause:
			return breaks("a write waits in a paused node until the lease expires, " +
				"and then overwrites the next holder's write"), true
		case f.Link, f.Clients, f.Timers:
			return breaks("a delayed or abandoned write takes effect after the lease has expired"), true
		case f.Clock:
			return breaks("a node with a fast clock treats a valid lease as expired, " +
				"so two clients hold the lock"), true
		case f.Kill, f.Partition, f.DiskFails:
			return breaks("a failed write that reached a minority takes effect when a client reads it there, " +
				"after the lease has expired"), true
		case s.linearizable(f).Holds:
			return holds("the lock is linearizable, clocks agree, and a write completes before its lease expires"), true
		}
	}
	return subject.Expectation{}, false
}
