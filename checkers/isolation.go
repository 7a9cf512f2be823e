package checkers

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/txn"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// ModelTxn is the model of transactions over lists and registers.
const ModelTxn = verdict.ModelTxn

// The isolation levels. Each has two stronger forms, such as Serializable.Session() and
// Serializable.Strict().
const (
	ReadUncommitted           = verdict.ReadUncommitted
	ReadCommitted             = verdict.ReadCommitted
	MonotonicAtomicView       = verdict.MonotonicAtomicView
	ReadAtomic                = verdict.ReadAtomic
	Causal                    = verdict.Causal
	RepeatableRead            = verdict.RepeatableRead
	ParallelSnapshotIsolation = verdict.ParallelSnapshotIsolation
	SnapshotIsolation         = verdict.SnapshotIsolation
	Serializable              = verdict.Serializable
	StrictSerializable        = verdict.StrictSerializable
)

// What is assumed and found of transactions; package verdict has their constants.
type (
	Assumption = verdict.Assumption
	Isolation  = verdict.Isolation
	Anomaly    = verdict.Anomaly
	Edge       = verdict.Edge
)

// Assumptions lists what can be declared about the registers of transactions.
func Assumptions() []string { return verdict.Assumptions() }

// isolationLevels defines each level in its three forms.
func isolationLevels() (all []Definition) {
	for _, d := range []Definition{
		{Claim: ReadUncommitted, Meaning: "transactions write all keys in one order: no G0",
			Source: "Adya 1999"},
		{Claim: ReadCommitted, Meaning: "transactions read only what is committed: no G0, G1a, G1b or G1c",
			Source: "Adya 1999", Implies: []Claim{ReadUncommitted}},
		{Claim: MonotonicAtomicView, Meaning: "a transaction that has seen one write of another sees its others",
			Source: "Bailis et al. 2014", Implies: []Claim{ReadCommitted}},
		{Claim: ReadAtomic, Meaning: "a transaction sees all writes of another or none, whatever the order of its reads",
			Source: "Bailis et al. 2014", Implies: []Claim{MonotonicAtomicView}},
		{Claim: Causal, Meaning: "a transaction that sees another also sees all that the other had seen",
			Source: "Cerone, Bernardi and Gotsman 2015", Implies: []Claim{ReadAtomic}},
		{Claim: ParallelSnapshotIsolation, Meaning: "transactions read causal snapshots and lose no update: no G-single",
			Source: "Sovran et al. 2011", Implies: []Claim{Causal}},
		{Claim: SnapshotIsolation, Meaning: "transactions read snapshots of one order of commits: no G-nonadjacent",
			Source: "Berenson et al. 1995", Implies: []Claim{ParallelSnapshotIsolation}},
		{Claim: RepeatableRead, Meaning: "no cycle of dependencies on single keys: no G2-item",
			Source: "Adya 1999", Implies: []Claim{MonotonicAtomicView}},
		{Claim: Serializable, Meaning: "transactions take effect one at a time, in some order",
			Source: "Papadimitriou 1979", Implies: []Claim{SnapshotIsolation, RepeatableRead}},
	} {
		name := string(d.Claim)
		session := Definition{Claim: d.Claim.Session(), Aliases: []string{"strong-session-" + name}, FormOf: d.Claim,
			Meaning: name + ", in the order of each process", Implies: []Claim{d.Claim}}
		strict := Definition{Claim: d.Claim.Strict(), Aliases: []string{"strong-" + name}, FormOf: d.Claim,
			Meaning: name + ", in the order of real time", Implies: []Claim{session.Claim}}
		for _, weaker := range d.Implies {
			session.Implies, strict.Implies = append(session.Implies, weaker.Session()), append(strict.Implies, weaker.Strict())
		}
		for _, d := range []Definition{d, session, strict} {
			d.Models, d.Concurrent, d.Counts = []string{ModelTxn}, true, anything
			d.Checker = func(o JudgeOptions) Checker { return txn.Checker(d.Claim, o.Values) }
			all = append(all, d)
		}
	}
	return all
}

// IsLevel reports whether a claim is an isolation level, in any of its forms.
func IsLevel(c Claim) bool { return txn.IsLevel(c) }

// CheckTxnStream judges isolation levels of a stored history in one pass, with about 170 bytes for
// a short transaction on lists. It returns where the history was cut off, if it was. The error is
// one of reading, or [history.ErrNoStream] if the history or a claim needs all of it in memory.
func CheckTxnStream(read func(history.Sink) (cut, err error), claims []Claim, opts Options, b Budget) (results []Result, cut, err error) {
	return txn.CheckStream(read, claims, opts, b)
}

// PartOfStream returns the transactions of the violations that [CheckTxnStream] has found, as a
// history of their own. It reads the stored history twice more.
func PartOfStream(read func(history.Sink) (cut, err error), broken []Result) (*history.History, error) {
	var ops []int
	for _, r := range broken {
		ops = append(ops, r.Ops...)
	}
	slices.Sort(ops)
	h, err := txn.Excerpt(read, slices.Compact(ops))
	if err != nil {
		return nil, err
	}
	return pruned(h).History, nil
}

// PartOf returns the smallest violation of a minimized result as a history of its own, which is
// judged the same. What transactions read from those that are left out is left out with them.
func PartOf(in Input, r Result) Input {
	if r.Isolation == nil {
		return Part(in, r.Minimal, r.Key)
	}
	return pruned(txn.Project(in.History, slices.Sorted(slices.Values(r.Minimal))))
}

// pruned returns a history without the keys and values that none of its operations has.
func pruned(h *history.History) Input {
	all := make([]int, len(h.Ops))
	for i := range all {
		all[i] = i
	}
	return Part(Input{History: h}, all, -1)
}
