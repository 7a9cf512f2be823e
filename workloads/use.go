package workloads

import "github.com/assay-chaos/assay/checkers"

// Breaks returns why a claim is broken sooner or later by the way in which a workload
// uses a store, whatever the store promises of its own operations; "" if it need not be.
func (u Use) Breaks(c checkers.Claim) string {
	switch u {
	case UseBlind:
		switch c {
		case checkers.Linearizable, checkers.NoLostWrites, checkers.NoLostElements, checkers.Counted:
			return "two clients read one value, and the put of one overwrites what the other has added"
		case checkers.NoDuplicates:
			return "two clients read one value, and both take the same from it"
		}
	case UseSpread:
		switch c {
		case checkers.Linearizable:
			return "a transfer changes two keys one after the other, and others come between"
		case checkers.NoLostWrites:
			return "two transfers read one account, and the put of one overwrites that of the other"
		case checkers.Conserved:
			return "a read sees one account before a transfer and another after it, and of two transfers at a time one account keeps half"
		}
	case UsePosted:
		if c == checkers.Linearizable {
			return "a timeline is read post by post, at no one instant"
		}
	case UseCached:
		switch c {
		case checkers.Linearizable, checkers.FreshReads:
			return "a glance shows what was fetched last, whatever the ledger says"
		case checkers.Converges:
			return "nobody tells a cache what has changed: it shows what was fetched last until somebody opens the details"
		}
	case UseLeased, UseFenced:
		if c == checkers.Recovers {
			return "who waits for a lock gets it when nobody else does, and nothing bounds for how long"
		}
	}
	return ""
}

// Outlived returns why a fault can break a claim although the store keeps its promises: a
// lock that is a lease can end before its holder knows; "" if none can.
func (u Use) Outlived(c checkers.Claim) string {
	if u == UseLeased && (c == checkers.Linearizable || c == checkers.NoLostWrites || c == checkers.NoLostElements) {
		return "a write that a fault holds up lands after its lease has ended, on top of the next holder's"
	}
	return ""
}
