package checkers

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/eventual"
	"github.com/assay-chaos/assay/checkers/internal/kafka"
	"github.com/assay-chaos/assay/checkers/internal/system"
	"github.com/assay-chaos/assay/checkers/internal/weak"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Definition is all there is to know of a claim. Help, tables, pages and --claims are
// made from it.
type Definition struct {
	Claim   Claim
	Aliases []string // other names by which it can be asked for
	Meaning string   // one line, as in "an acknowledged write is never missing at the end"
	Source  string   // who defined it: "Lamport 1979"; empty if the meaning is all there is

	// Checker returns the checker, given the options of all.
	Checker func(JudgeOptions) Checker
	// Reading returns which of the options say how the checker understands the
	// operations; nil: Values.
	Reading func(JudgeOptions) Options

	// Usual claims are judged where nobody names others: a matrix has a table of each.
	Usual bool
	// Models are the models whose operations the claim is about. Nil: it is about the
	// system and not about values, so it needs the account of a run.
	Models []string
	// Concurrent: one client alone could not break it, so it says how many operations
	// of different clients overlapped.
	Concurrent bool
	// Replicas: what replicas hold at the end is part of the evidence.
	Replicas bool
	// Ending: it compares what happened with how the run ended, so nothing can be said
	// of a history that was cut off.
	Ending bool
	// Implies are the weaker claims that hold wherever this one does.
	Implies []Claim
	// FormOf is the isolation level of which this is the session or the strict form.
	FormOf Claim
	// Always is why every system is held to it: every run is judged by it, asked for or
	// not. Empty: it is judged where somebody claims it.
	Always string
	// Symptom, of a claim about the system, says how little a violation explains: one with
	// a higher number may only follow from those with a lower one, and all of them from
	// wrong data. It decides what is told first.
	Symptom int
	// Order: it says that one order of the operations explains all that was seen.
	Order bool
	// Counts are the ok operations that the claim is about; nil: that depends on more than
	// the operation itself. A claim that could judge few of them has not held.
	Counts func(*history.Op) bool
	// Incidental: how much there is to judge shows only when the run is over, so too
	// little of it fails nobody who has not asked for the claim by name.
	Incidental bool
	// Stillness, of a claim that is decided only while survivable faults stand still, returns
	// for how long they have to, given the clients' time limit.
	Stillness func(opTimeout time.Duration) time.Duration
	// Told: the reason of a violation is the whole story, and operations add nothing.
	Told bool

	// evidence is set where the checker names the few operations of a violation itself, so that
	// there is nothing to minimize. It adds what it takes to judge them by themselves.
	evidence func(h *history.History, ops []int) []int
	// suits reports whether the claim is among all that can be judged of a history; nil: it is.
	suits func(*history.History) bool
}

// Of what a claim about values can be judged: of whole values, and of elements too.
var (
	registerModels = []string{ModelRegister, ModelCASRegister, ModelKV}
	elementModels  = []string{ModelSet, ModelList}
	valueModels    = slices.Concat(registerModels, elementModels)
	brokerModels   = []string{ModelQueue, ModelStack, ModelPriorityQueue, ModelMultiset, ModelLog}
)

// durableModels are those in which lost writes can be found.
var durableModels = slices.Concat(valueModels, brokerModels, verdict.EventualCounters(),
	[]string{ModelCounter, ModelBank, ModelTxn, ModelMultiRegister, ModelUniqueIDs, ModelSemaphore, ModelMaxRegister})

// sequentialModels are those that have a sequential specification.
var sequentialModels = slices.DeleteFunc(Models(), func(m string) bool {
	return m == ModelTxn || slices.Contains(verdict.EventualCounters(), m)
})

func anything(*history.Op) bool { return true }
func reads(o *history.Op) bool  { return o.F.ReadOnly() }

// writes reports whether NoLostWrites is certain to judge an operation. A transaction may only read.
func writes(o *history.Op) bool {
	return !o.F.ReadOnly() && !o.F.Removes() && o.F != history.Transact && o.F != history.Transfer
}

// registry has the claims in the order of tables. Register adds to it.
var registry = append([]Definition{
	{
		Claim: Tested, Meaning: "the run did test something: enough operations, and faults that took effect",
		Checker: func(o JudgeOptions) Checker { return system.TestedWith(o.Tested) },
		Always:  "a run that tested nothing proves nothing",
	},
	{
		Claim: Linearizable, Meaning: "every operation takes effect at one instant between its call and its return",
		Source: "Herlihy and Wing 1990", Usual: true, Models: sequentialModels, Concurrent: true, Order: true, Counts: anything,
		Checker: func(o JudgeOptions) Checker { return LinearizableWith(o.Linearizable) },
		Reading: func(o JudgeOptions) Options { return o.Linearizable },
		// In this order they are asked where its own checker cannot decide.
		Implies: []Claim{Sequential, FreshReads, ReadYourWrites, MonotonicReads, MonotonicWrites, WritesFollowReads,
			NoPhantoms, NoComebacks, NoResurrections, NoDuplicates, Counted, Conserved},
	},
	{
		Claim: FreshReads, Aliases: []string{"regular"},
		Meaning: "a read sees the last write that was completed before it began, or a later one",
		Source:  "Lamport 1986", Usual: true, Models: registerModels, Counts: reads,
		Checker: func(o JudgeOptions) Checker { return FreshReadsWith(o.Fresh) },
		Reading: func(o JudgeOptions) Options { return o.Fresh },
		Implies: []Claim{ReadYourWrites, BoundedStaleness, NoPhantoms, NoComebacks, NoResurrections},
	},
	{
		Claim: NoLostWrites, Meaning: "an acknowledged write is never missing at the end",
		Source: "Haerder and Reuter 1983", Usual: true, Models: durableModels, Replicas: true, Ending: true, Counts: writes,
		Checker: func(o JudgeOptions) Checker { return NoLostWritesWith(o.durability()) },
		Reading: func(o JudgeOptions) Options { return o.Durability.Options },
	},
	{
		Claim: Converges, Meaning: "replicas that are left alone come to agree",
		Source: "Vogels 2009", Usual: true, Replicas: true, Symptom: 2,
		Checker: func(JudgeOptions) Checker { return CheckConverges },
	},
	{
		Claim: Available, Meaning: "operations succeed in every phase, faults or not",
		Source: "Gilbert and Lynch 2002", Usual: true, Symptom: 6,
		Checker: func(o JudgeOptions) Checker { return system.AvailableWith(o.Availability) },
	},
	{
		Claim: Recovers, Meaning: "after healing, every node serves again within a bound",
		Usual: true, Ending: true, Symptom: 5,
		Checker: func(o JudgeOptions) Checker { return system.RecoversWith(o.Recovery) },
	},

	{
		Claim: Sequential, Meaning: "each key has one order of operations that all its sessions agree with",
		Source: "Lamport 1979", Models: registerModels, Concurrent: true, Counts: anything,
		Checker: func(o JudgeOptions) Checker { return weak.SequentialWith(o.Values) },
		Implies: []Claim{NoDuplicates},
	},
	{
		Claim: ReadYourWrites, Meaning: "a session sees what it wrote, or something newer",
		Source: "Terry et al. 1994", Models: valueModels,
		Checker: func(o JudgeOptions) Checker { return weak.ReadYourWritesWith(o.Sessions) },
		Reading: readingOfSessions,
	},
	{
		Claim: MonotonicReads, Meaning: "a session never reads something older than before",
		Source: "Terry et al. 1994", Models: valueModels,
		Checker: func(o JudgeOptions) Checker { return weak.MonotonicReadsWith(o.Sessions) },
		Reading: readingOfSessions,
	},
	{
		Claim: MonotonicWrites, Meaning: "who sees a write sees what its session had written before, of any key",
		Source: "Terry et al. 1994", Models: registerModels,
		Checker: func(o JudgeOptions) Checker { return weak.MonotonicWritesWith(o.Sessions) },
		Reading: readingOfSessions,
	},
	{
		Claim: WritesFollowReads, Meaning: "who sees a write sees what its session had read before, of any key",
		Source: "Terry et al. 1994", Models: registerModels,
		Checker: func(o JudgeOptions) Checker { return weak.WritesFollowReadsWith(o.Sessions) },
		Reading: readingOfSessions,
	},
	{
		Claim: BoundedStaleness, Meaning: "no read sees a value that had been out of date for more than 500 ms",
		Source: "Bailis et al. 2012", Models: registerModels,
		Checker: func(o JudgeOptions) Checker { return weak.BoundedStalenessWith(o.Staleness) },
		Reading: func(o JudgeOptions) Options { return o.Staleness.Options },
	},
	{
		Claim: NoPhantoms, Meaning: "nothing is seen that nobody wrote",
		Models: slices.Concat(valueModels, brokerModels), Replicas: true,
		Checker: func(o JudgeOptions) Checker { return weak.NoPhantomsWith(o.Values) },
	},
	{
		Claim: NoComebacks, Meaning: "a value that was seen replaced does not come back",
		Models:  registerModels,
		Checker: func(o JudgeOptions) Checker { return weak.NoComebacksWith(o.Values) },
	},
	{
		Claim: NoResurrections, Meaning: "a value that was seen deleted does not come back",
		Models:  registerModels,
		Checker: func(o JudgeOptions) Checker { return weak.NoResurrectionsWith(o.Values) },
	},
	{
		Claim: NoDuplicates, Meaning: "no compare-and-set takes a value that another one took; no element is listed or delivered twice",
		Models: slices.Concat(valueModels, brokerModels, []string{ModelUniqueIDs}), Concurrent: true,
		Checker: func(o JudgeOptions) Checker { return weak.NoDuplicatesWith(o.Values) },
	},
	{
		Claim: ConvergesWhenRead, Meaning: "replicas agree, at the latest when clients have read every key at every node",
		Replicas: true, Symptom: 3,
		Checker: func(JudgeOptions) Checker { return system.CheckConvergesWhenRead },
	},
	{
		Claim: ServesBySide, Meaning: "the sides of a partition serve what their number of replicas allows, and nothing else",
		Source: "Gifford 1979", Symptom: 4, Incidental: true,
		Checker: func(o JudgeOptions) Checker { return system.ServesBySideWith(o.Sides) },
	},
	{
		Claim: Progresses, Meaning: "while survivable faults stand still, no healthy node and no key is stuck",
		Source: "Dwork, Lynch and Stockmeyer 1988", Symptom: 4, Incidental: true, Ending: true, Stillness: ProgressOptions{}.Stillness,
		Checker: func(o JudgeOptions) Checker { return system.ProgressesWith(o.Progress) },
	},
	{
		Claim: NoCrash, Meaning: "no process of the system ends by itself",
		Checker: func(JudgeOptions) Checker { return system.CheckNoCrash },
		Always:  "no fault ends a process but those that are asked to", Symptom: 1, Told: true,
	},

	{
		Claim: NoLostElements, Meaning: "an element that is known to be there stays until somebody takes it",
		Source: "Jepsen's set-full", Models: slices.Concat(elementModels, brokerModels), Ending: true,
		Checker: func(JudgeOptions) Checker { return weak.CheckSets },
	},
	{
		Claim: Counted, Meaning: "a counter shows every addition that is certain, and none that is impossible",
		Source: "Jepsen's counter", Models: []string{ModelCounter}, Concurrent: true,
		Checker: func(o JudgeOptions) Checker { return weak.CountedWith(o.Values) },
	},
	{
		Claim: Conserved, Meaning: "every read of a bank sees the same total",
		Source: "Jepsen's bank", Models: []string{ModelBank}, Concurrent: true,
		Checker:  func(o JudgeOptions) Checker { return weak.BankWith(o.Bank) },
		evidence: func(_ *history.History, ops []int) []int { return slices.Clone(ops) },
	},
	{
		Claim: ConsistentLog, Meaning: "every committed record has one offset, and consumers receive all records in the order of their offsets",
		Source: "Jepsen's kafka", Models: []string{ModelLog}, Ending: true,
		Checker:  func(JudgeOptions) Checker { return kafka.Check },
		evidence: kafka.Evidence, suits: kafka.Recorded,
	},
	{
		Claim: EventuallyCounted, Meaning: "a counter shows a sum of additions, and in the end every acknowledged one",
		Source: "Shapiro et al. 2011", Models: verdict.EventualCounters(), Ending: true,
		Checker:  func(o JudgeOptions) Checker { return eventual.CheckCounters(o.Values) },
		evidence: eventual.Evidence,
	},
}, isolationLevels()...)

func readingOfSessions(o JudgeOptions) Options { return o.Sessions.Options }
