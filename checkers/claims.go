package checkers

import (
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/eventual"
	"github.com/assay-chaos/assay/checkers/internal/kafka"
	"github.com/assay-chaos/assay/checkers/internal/system"
	"github.com/assay-chaos/assay/checkers/internal/weak"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// Definition describes a claim. Help, tables, pages and --claims are generated from definitions.
type Definition struct {
	Claim   Claim
	Aliases []string // alternative names
	Meaning string   // one line, such as "no acknowledged write is missing at the end of the run"
	Source  string   // a citation, such as "Lamport 1979"; may be empty

	// Checker returns the claim's checker.
	Checker func(JudgeOptions) Checker
	// Reading selects the options by which the checker interprets operations. Nil selects Values.
	Reading func(JudgeOptions) Options

	// Usual claims are checked by default, and a matrix has a table for each.
	Usual bool
	// Models lists the models that the claim applies to. Nil means that the claim is about the system, not
	// about values, and needs a run manifest. The workloads and the manual take their claims from these lists.
	Models []string
	// Concurrent means that a single client cannot break the claim, so its result reports how many
	// operations of different clients overlapped.
	Concurrent bool
	// Replicas means that the final state of the replicas is part of the evidence.
	Replicas bool
	// Ending means that the claim depends on the end of the run, so a truncated history cannot decide it.
	Ending bool
	// Implies lists the weaker claims that hold whenever this one does.
	Implies []Claim
	// ImpliedBy lists stronger claims, which must be registered already. This claim is added to their Implies,
	// so a setting that promises one of them promises this one too.
	ImpliedBy []Claim
	// FormOf is the isolation level whose session or strict form this claim is.
	FormOf Claim
	// Always, if not empty, is the reason why the claim is checked in every run, even if not requested.
	// A claim that is [Definition.Watched] is checked only in runs that have evidence for it.
	Always string
	// Symptom ranks claims about the system for reporting. A violation may be a consequence of one with a
	// lower rank, or of wrong data, which is therefore reported first.
	Symptom int
	// Order means that the claim requires one order of the operations to explain all results.
	Order bool
	// Counts selects the ok operations that the claim applies to. It is nil if that depends on other
	// operations. The verdict is unknown if the checker covered too few of them.
	Counts func(*history.Op) bool
	// Incidental means that the amount of evidence is known only after the run. Too little evidence fails
	// the run only if the claim was requested by name.
	Incidental bool
	// Stillness is set for a claim that is decided only while tolerated faults remain unchanged. It returns
	// how long they must remain so, given the operation timeout.
	Stillness func(opTimeout time.Duration) time.Duration
	// Told means that the reason describes a violation completely, so reports list no operations.
	Told bool

	// evidence is set if the checker reports the few operations of a violation, so that there is nothing
	// to minimize. It adds the operations that are needed to check those in isolation.
	evidence func(h *history.History, ops []int) []int
	// suits reports whether "all" includes the claim for a history. Nil means always.
	suits func(*history.History) bool
	// watched, if not nil, reports whether a run recorded anything about a claim that is Always checked.
	watched func(*harness.Account) bool
	// bracketed marks an isolation level that is only partly decided. Lists of all claims omit it.
	bracketed bool
	// custom marks a claim that was added by [Register].
	custom bool
}

// The groups of models that claims about values apply to.
var (
	registerModels = []string{ModelRegister, ModelCASRegister, ModelKV}
	elementModels  = []string{ModelSet, ModelList}
	valueModels    = slices.Concat(registerModels, elementModels)
	counterModels  = append(verdict.EventualCounters(), ModelCounter)
	sessionModels  = slices.Concat(valueModels, counterModels)
	brokerModels   = []string{ModelQueue, ModelStack, ModelPriorityQueue, ModelMultiset, ModelLog}
)

// siblingClaims are the claims about values that apply to keys with siblings, which have no model.
var siblingClaims = []Claim{Linearizable, FreshReads, NoLostWrites, ReadYourWrites, MonotonicReads, BoundedStaleness,
	NoPhantoms, NoComebacks, NoResurrections}

// durableModels are those in which lost writes can be found.
var durableModels = slices.Concat(valueModels, brokerModels, counterModels,
	[]string{ModelBank, ModelTxn, ModelMultiRegister, ModelUniqueIDs, ModelSemaphore, ModelMaxRegister})

// sequentialModels are those that have a sequential specification.
var sequentialModels = slices.DeleteFunc(Models(), func(m string) bool {
	return m == ModelTxn || m == ModelWatch || slices.Contains(verdict.EventualCounters(), m)
})

func anything(*history.Op) bool { return true }
func reads(o *history.Op) bool  { return o.F.ReadOnly() }

// writes reports whether NoLostWrites is certain to judge an operation. A transaction may only read.
func writes(o *history.Op) bool {
	return !o.F.ReadOnly() && !o.F.Removes() && o.F != history.Transact && o.F != history.Transfer
}

// reportedOps is the evidence of a violation whose reported operations suffice.
func reportedOps(_ *history.History, ops []int) []int { return slices.Clone(ops) }

// registry lists the claims in table order. [Register] adds users' claims; for a new built-in one, see
// docs/development/extend.md.
var registry = linked([]Definition{
	{
		Claim: Tested, Meaning: "the run had enough operations, and its faults took effect",
		Checker: func(o JudgeOptions) Checker { return system.TestedWith(o.Tested) },
		Always:  "a run without enough activity cannot support a verdict",
	},
	{
		Claim: Linearizable, Meaning: "every operation takes effect at one instant between its call and its return",
		Source: "Herlihy and Wing 1990", Usual: true, Models: sequentialModels, Concurrent: true, Order: true,
		Counts:  anything,
		Checker: func(o JudgeOptions) Checker { return LinearizableWith(o.Linearizable) },
		Reading: func(o JudgeOptions) Options { return o.Linearizable },
		// If the search is undecided, these are checked in this order.
		Implies: []Claim{Sequential, FreshReads, ReadYourWrites, MonotonicReads, MonotonicWrites, WritesFollowReads,
			NoPhantoms, NoComebacks, NoResurrections, NoDuplicates, Counted},
	},
	{
		Claim: FreshReads, Aliases: []string{"regular"},
		Meaning: "a read returns the last write that completed before it began, or a later one",
		Source:  "Lamport 1986", Usual: true, Models: valueModels, Counts: reads,
		Checker: func(o JudgeOptions) Checker { return FreshReadsWith(o.Fresh) },
		Reading: func(o JudgeOptions) Options { return o.Fresh },
		Implies: []Claim{ReadYourWrites, BoundedStaleness, NoPhantoms, NoComebacks, NoResurrections},
	},
	{
		Claim: NoLostWrites, Meaning: "no acknowledged write is missing at the end of the run",
		Source: "Haerder and Reuter 1983", Usual: true, Models: durableModels, Replicas: true, Ending: true,
		Counts:  writes,
		Checker: func(o JudgeOptions) Checker { return NoLostWritesWith(o.durability()) },
		Reading: func(o JudgeOptions) Options { return o.Durability.Options },
	},
	{
		Claim: Converges, Meaning: "replicas converge after the clients stop",
		Source: "Vogels 2009", Usual: true, Replicas: true, Symptom: 2,
		Checker: func(o JudgeOptions) Checker { return system.ConvergesWith(o.Values) },
	},
	{
		Claim: Available, Meaning: "every running node serves in every phase, including during faults",
		Source: "Gilbert and Lynch 2002", Usual: true, Symptom: 6,
		Checker: func(o JudgeOptions) Checker { return system.AvailableWith(o.Availability) },
	},
	{
		Claim: Recovers, Meaning: "every node serves requests within a time limit after faults are healed",
		Usual: true, Ending: true, Symptom: 5,
		Checker: func(o JudgeOptions) Checker { return system.RecoversWith(o.Recovery) },
	},

	{
		Claim: Sequential, Meaning: "each key has one order of operations that is consistent with every session",
		Source: "Lamport 1979", Models: registerModels, Concurrent: true, Counts: anything,
		Checker: func(o JudgeOptions) Checker { return weak.SequentialWith(o.Values) },
		Implies: []Claim{NoDuplicates},
	},
	{
		Claim: ReadYourWrites, Meaning: "a session reads its own last write, or a newer one",
		Source: "Terry et al. 1994", Models: sessionModels,
		Checker: func(o JudgeOptions) Checker { return weak.ReadYourWritesWith(o.Sessions) },
		Reading: readingOfSessions,
	},
	{
		Claim: MonotonicReads, Meaning: "a session never reads a value older than one it has already read",
		Source: "Terry et al. 1994", Models: sessionModels,
		Checker: func(o JudgeOptions) Checker { return weak.MonotonicReadsWith(o.Sessions) },
		Reading: readingOfSessions,
	},
	{
		Claim:   MonotonicWrites,
		Meaning: "a session that sees a write also sees the writer's earlier writes, on any key",
		Source:  "Terry et al. 1994", Models: registerModels,
		Checker: func(o JudgeOptions) Checker { return weak.MonotonicWritesWith(o.Sessions) },
		Reading: readingOfSessions,
	},
	{
		Claim:   WritesFollowReads,
		Meaning: "a session that sees a write also sees the writer's earlier reads, on any key",
		Source:  "Terry et al. 1994", Models: registerModels,
		Checker: func(o JudgeOptions) Checker { return weak.WritesFollowReadsWith(o.Sessions) },
		Reading: readingOfSessions,
	},
	{
		Claim:   ReplacesSeen,
		Meaning: "a write replaces every write that its session had seen, whatever the clocks say",
		Models:  registerModels, Replicas: true, ImpliedBy: []Claim{Linearizable},
		Checker: func(o JudgeOptions) Checker { return weak.ReplacesSeenWith(o.Sessions.Options, o.Durability.Caches) },
		Reading: readingOfSessions, evidence: reportedOps,
	},
	{
		Claim: BoundedStaleness, Meaning: "no read returns a value that was replaced more than 500 ms earlier",
		Source: "Bailis et al. 2012", Models: valueModels,
		Checker: func(o JudgeOptions) Checker { return weak.BoundedStalenessWith(o.Staleness) },
		Reading: func(o JudgeOptions) Options { return o.Staleness.Options },
	},
	{
		Claim: NoPhantoms, Meaning: "every value that is read was written",
		Models: slices.Concat(valueModels, brokerModels), Replicas: true,
		Checker: func(o JudgeOptions) Checker { return weak.NoPhantomsWith(o.Values) },
	},
	{
		Claim: NoComebacks, Meaning: "a value never reappears after its replacement was observed",
		Models:  registerModels,
		Checker: func(o JudgeOptions) Checker { return weak.NoComebacksWith(o.Values) },
	},
	{
		Claim: NoResurrections, Meaning: "a value never reappears after its deletion was observed",
		Models:  slices.Concat(registerModels, []string{ModelSet}),
		Checker: func(o JudgeOptions) Checker { return weak.NoResurrectionsWith(o.Values) },
		suits:   mayDelete,
	},
	{
		Claim:   NoDuplicates,
		Meaning: "no two compare-and-sets replace the same value; no element is listed or delivered twice",
		Models:  slices.Concat(valueModels, brokerModels, []string{ModelUniqueIDs}), Concurrent: true,
		Checker: func(o JudgeOptions) Checker { return weak.NoDuplicatesWith(o.Values) },
	},
	{
		Claim: ConvergesWhenRead, Meaning: "replicas converge once clients have read every key at every node",
		Replicas: true, Symptom: 3,
		Checker: func(JudgeOptions) Checker { return system.CheckConvergesWhenRead },
	},
	{
		Claim:   ServesBySide,
		Meaning: "each side of a partition serves exactly the operations for which it has a quorum",
		Source:  "Gifford 1979", Symptom: 4, Incidental: true,
		Checker: func(o JudgeOptions) Checker { return system.ServesBySideWith(o.Sides) },
	},
	{
		Claim: Progresses, Meaning: "no healthy node or key stalls while tolerated faults remain unchanged",
		Source: "Dwork, Lynch and Stockmeyer 1988", Symptom: 4, Incidental: true, Ending: true,
		Stillness: ProgressOptions{}.Stillness,
		Checker:   func(o JudgeOptions) Checker { return system.ProgressesWith(o.Progress) },
	},
	{
		Claim: NoCrash, Meaning: "no process of the system crashes",
		Checker: func(JudgeOptions) Checker { return system.CheckNoCrash },
		Always:  "a process may stop only when a fault kills it", Symptom: 1, Told: true,
	},
	{
		Claim: NoForbiddenLog, Meaning: "no node logs a line that matches a forbidden pattern",
		Checker: func(JudgeOptions) Checker { return system.CheckNoForbiddenLog },
		Always:  "no log may match a forbidden pattern", Symptom: 1, Told: true, watched: system.HasForbiddenLogs,
	},
	{
		Claim: Invariants, Meaning: "the setting's invariants over the replicas' states hold throughout the run",
		Checker: func(JudgeOptions) Checker { return system.CheckInvariants },
		Always:  "the setting's invariants must hold under all faults", Symptom: 1, Told: true,
		watched: system.HasInvariants,
	},
	{
		Claim: Assertions, Meaning: "no node violates an assertion that it makes with an Antithesis SDK",
		Checker: func(JudgeOptions) Checker { return system.CheckAssertions },
		Always:  "the server's assertions must hold under all faults", Symptom: 1, Told: true,
		watched: system.HasAssertions,
	},

	{
		Claim: NoLostElements, Meaning: "an acknowledged or observed element remains until it is removed",
		Source: "Jepsen's set-full", Models: slices.Concat(elementModels, brokerModels), Ending: true,
		Checker: func(o JudgeOptions) Checker { return weak.NoLostElementsWith(o.Values) },
	},
	addWinsClaim,
	{
		Claim: Counted, Meaning: "a counter includes every acknowledged addition, and none that cannot have happened",
		Source: "Jepsen's counter", Models: []string{ModelCounter}, Concurrent: true,
		Checker: func(o JudgeOptions) Checker { return weak.CountedWith(o.Values) },
	},
	conservedClaim,
	{
		Claim:   ConsistentLog,
		Meaning: "every committed record has one offset, and consumers receive all records in offset order",
		Source:  "Jepsen's kafka", Models: []string{ModelLog}, Ending: true,
		Checker:  func(JudgeOptions) Checker { return kafka.Check },
		evidence: kafka.Evidence, suits: kafka.Recorded,
	},
	{
		Claim:   EventuallyCounted,
		Meaning: "a counter is always a sum of additions, and eventually includes every acknowledged one",
		Source:  "Shapiro et al. 2011", Models: counterModels, Replicas: true, Ending: true,
		Checker:  func(o JudgeOptions) Checker { return eventual.CheckCounters(o.Values) },
		evidence: eventual.Evidence,
	},
}, feedDefinitions(), isolationLevels(), bracketedLevels())

// linked concatenates groups of definitions, and completes Implies from ImpliedBy.
func linked(groups ...[]Definition) (all []Definition) {
	for _, d := range slices.Concat(groups...) {
		all = appendLinked(all, d)
	}
	return all
}

// appendLinked appends d to all, and adds its claim to the Implies of the stronger claims.
func appendLinked(all []Definition, d Definition) []Definition {
	for _, c := range d.ImpliedBy {
		i := slices.IndexFunc(all, func(other Definition) bool { return other.Claim == c })
		if i < 0 {
			panic(fmt.Sprintf("checkers: the claim %s is implied by %q, which must be registered first", d.Claim, c))
		}
		all[i].Implies = append(slices.Clip(all[i].Implies), d.Claim)
	}
	return append(all, d)
}

func readingOfSessions(o JudgeOptions) Options { return o.Sessions.Options }
