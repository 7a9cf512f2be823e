package checkers

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/feed"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
)

// WatchClaims returns the claims about the events that watchers receive.
func WatchClaims() []Claim {
	return []Claim{WatchOrdered, WatchUnique, WatchComplete, WatchAtomic, WatchInRange, WatchNoPhantoms}
}

// FeedClaims returns the claims about a store with a change feed: [WatchClaims], and those about revisions.
func FeedClaims() []Claim { return append(WatchClaims(), MonotonicRevisions, RevisionReads) }

// feedDefinitions defines the claims about watches and revisions. Those about optional abilities of a store
// are incidental.
func feedDefinitions() []Definition {
	const source = "etcd's API guarantees"
	all := []Definition{
		{
			Claim:   WatchOrdered,
			Meaning: "a watch delivers events and progress notices in the order of their revisions",
			Source:  source,
		},
		{Claim: WatchUnique, Meaning: "a watch delivers no event twice", Source: source},
		{
			Claim:   WatchComplete,
			Meaning: "a watch skips no event between its start and its latest event or progress notice",
			Source:  source,
		},
		{
			Claim: WatchAtomic, Meaning: "a watch delivers the events of one transaction in one response",
			Source: source, Incidental: true,
		},
		{Claim: WatchInRange, Meaning: "a watch delivers no event before its start revision or of other keys"},
		{Claim: WatchNoPhantoms, Meaning: "every event is a change that a write made at that revision"},
		{
			Claim:   MonotonicRevisions,
			Meaning: "a write gets a revision of its own, above all that were reported before it began",
		},
		{
			Claim: RevisionReads, Meaning: "a read at a revision returns the last value written up to that revision",
			Incidental: true,
		},
	}
	for i := range all {
		d := &all[i]
		claim := d.Claim
		d.Models = []string{ModelWatch}
		if slices.Contains(WatchClaims(), claim) { // in a report of etcd, linearizable covers the others
			d.Models, d.suits = append(d.Models, etcdreport.Model), feed.Recorded
		}
		d.Checker = func(JudgeOptions) Checker { return feed.Checker(claim) }
		d.evidence = reportedOps
	}
	return all
}

// reviewFeed is [JudgeOptions.Review] for watches. It returns nil if none of the claims is about them.
func reviewFeed(claims []Claim) func(*history.History) bool {
	claims = slices.DeleteFunc(slices.Clone(claims), func(c Claim) bool { return !slices.Contains(FeedClaims(), c) })
	if len(claims) == 0 {
		return nil
	}
	return func(h *history.History) bool {
		return Overall(Check(Input{History: h}, claims, Budget{}, JudgeOptions{})) == Broken
	}
}
