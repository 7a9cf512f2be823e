package workloads

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
)

// brokenByOverwrites are the claims that break if a put discards another client's change of a structure.
var brokenByOverwrites = []checkers.Claim{
	checkers.Linearizable, checkers.NoLostWrites, checkers.NoLostElements, checkers.Counted, checkers.EventuallyCounted,
	checkers.FreshReads, checkers.BoundedStaleness, checkers.ReadYourWrites, checkers.MonotonicReads,
}

// Breaks returns why a claim is broken sooner or later by the way in which a workload
// uses a store, whatever the store promises of its own operations; "" if it need not be.
func (u Use) Breaks(c checkers.Claim) string {
	switch u {
	case UseBlind:
		if slices.Contains(brokenByOverwrites, c) {
			return "two clients read the same value, and one client's put overwrites what the other added"
		}
		if c == checkers.NoDuplicates {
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
		case checkers.Linearizable, checkers.FreshReads, checkers.BoundedStaleness, checkers.Sequential,
			checkers.ReadYourWrites, checkers.MonotonicReads, checkers.MonotonicWrites, checkers.WritesFollowReads,
			checkers.ReplacesSeen, checkers.NoComebacks, checkers.NoResurrections:
			return "a glance shows the cached balance, regardless of the ledger"
		case checkers.Converges:
			return "the cache is never invalidated: it shows the last fetched balance until a client opens the details"
		}
	case UseLeased, UseFenced:
		if needsService(c) {
			return "a waiting client gets the lock only if no other client takes it first, so the wait is unbounded"
		}
	}
	return ""
}

// Outlived returns why a fault can break a claim although the store keeps its promises: a
// lock that is a lease can end before its holder knows; "" if none can.
func (u Use) Outlived(c checkers.Claim) string {
	if u == UseLeased && slices.Contains(brokenByOverwrites, c) {
		return "a write delayed by a fault is applied after its lease has expired, and overwrites the next holder's write"
	}
	return ""
}

// needsService reports whether a claim requires operations to succeed.
func needsService(c checkers.Claim) bool {
	return c == checkers.Available || c == checkers.Recovers || c == checkers.Progresses || c == checkers.ServesBySide
}

// Exempts returns why a store's promise of a claim does not extend to the workload, or "" if it does. Unlike
// [Use.Breaks], it does not say that the claim will break. linearizable is whether the store promises that too.
func (w *Workload) Exempts(c checkers.Claim, u Use, linearizable bool) string {
	if w.AimsAt(c) || !w.CanJudge(c) {
		return ""
	}

	d, _ := checkers.Define(c)
	mayBeRefused := slices.ContainsFunc(w.Kinds, func(f history.F) bool { return !f.NeverWaits() })
	ofRegisters := d.Models != nil && d.About(checkers.ModelRegister)

	switch {
	case needsService(c) && mayBeRefused:
		return "a healthy store may refuse the operations of the workload " + w.Name
	case needsService(c) && u != UsePlain:
		return "an operation of the workload " + w.Name + " needs several of the store's, within the same timeout"
	case ofRegisters && u != UsePlain && u != UsePosted && !linearizable:
		return "the workload " + w.Name + " is built from registers, and inherits this claim only from linearizable ones"
	}
	return ""
}
