package checkers

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/txn"
	"github.com/assay-chaos/assay/harness/history"
)

// levelAliases are Adya's and Elle's names for levels that a history of item reads cannot distinguish
// from ours.
var levelAliases = map[Claim][]string{
	ReadUncommitted:           {"PL-1"},
	ReadUncommitted.Session(): {"strong-session-PL-1"},
	ReadUncommitted.Strict():  {"strong-PL-1"},
	ReadCommitted:             {"PL-2"},
	ReadCommitted.Session():   {"strong-session-PL-2"},
	ReadCommitted.Strict():    {"strong-PL-2"},
	Causal:                    {"causal-cerone"},
	ParallelSnapshotIsolation: {"consistent-view", "PL-2+"},
	SnapshotIsolation:         {"PL-SI"},
	RepeatableRead:            {"PL-2.99"},
	Serializable:              {"PL-3", "conflict-serializable", "view-serializable", "1SR"},
	StrictSerializable:        {"PL-SS"},
}

// bracketedLevels defines Elle's other levels, each by a weaker and a stronger one.
func bracketedLevels() []Definition {
	define := func(c, weaker, stronger Claim, noLostUpdates bool, aliases ...string) Definition {
		k := txn.Bracket{Weaker: weaker, Stronger: stronger, NoLostUpdates: noLostUpdates}
		return Definition{
			Claim: c, Aliases: aliases, Meaning: fmt.Sprintf("an isolation level between %s and %s", weaker, stronger),
			Models: []string{ModelTxn}, Concurrent: true, Counts: anything, bracketed: true,
			Checker:  func(o JudgeOptions) Checker { return k.Checker(c, o.Values) },
			evidence: func(_ *history.History, ops []int) []int { return slices.Clone(ops) },
		}
	}
	return []Definition{
		define("cursor-stability", ReadCommitted, ParallelSnapshotIsolation, true, "PL-CS"),
		define("monotonic-view", ReadCommitted, ParallelSnapshotIsolation, false, "PL-2L"),
		define("monotonic-snapshot-read", ReadCommitted, SnapshotIsolation, false, "PL-MSR"),
		define("update-atomic", ReadAtomic, ParallelSnapshotIsolation, true, "ROLA"),
		define("prefix", Causal, SnapshotIsolation, false),
		define("forward-consistent-view", ParallelSnapshotIsolation, SnapshotIsolation, false, "PL-FCV"),
		define("update-serializable", ParallelSnapshotIsolation, Serializable, false, "PL-3U"),
	}
}
