package workloads

import "github.com/assay-chaos/assay/checkers"

// Breaks returns why a claim is broken sooner or later by the way in which a workload
// uses a store, whatever the store promises of its own operations; "" if it need not be.
func (u Use) Breaks(c checkers.Claim) string {
	switch u {
	case UseBlind:
		switch c {
		case checkers.Linearizable, checkers.NoLostWrites, checkers.NoLostElements, checkers.Counted:
			return "two clients read the same value, and one client's put overwrites what the other added"
		case checkers.NoDuplicates:
			return "two clients read the same value, and both remove the same element from it"
		}
	case UseSpread:
		switch c {
		case checkers.Linearizable:
			return "a transfer updates two keys in sequence, and other operations run in between"
		case checkers.NoLostWrites:
			return "two transfers read the same account, and one put overwrites the other"
		case checkers.Conserved:
			return "a read sees one account before a transfer and another after it, and concurrent transfers can be applied only in part"
		}
	case UsePosted:
		if c == checkers.Linearizable {
			return "a timeline is read one post at a time, not atomically"
		}
	case UseCached:
		switch c {
		case checkers.Linearizable, checkers.FreshReads:
			return "a glance shows the cached balance, regardless of the ledger"
		case checkers.Converges:
			return "the cache is never invalidated: it shows the last fetched balance until a client opens the details"
		}
	case UseLeased, UseFenced:
		if c == checkers.Recovers {
			return "a waiting client gets the lock only if no other client takes it first, so the wait is unbounded"
		}
	}
	return ""
}

// Outlived returns why a fault can break a claim although the store keeps its promises: a
// lock that is a lease can end before its holder knows; "" if none can.
func (u Use) Outlived(c checkers.Claim) string {
	if u == UseLeased && (c == checkers.Linearizable || c == checkers.NoLostWrites || c == checkers.NoLostElements) {
		return "a write delayed by a fault is applied after its lease has expired, and overwrites the next holder's write"
	}
	return ""
}
