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

// The assumptions and findings for transactions. Package verdict defines their constants.
type (
	Assumption = verdict.Assumption
	Isolation  = verdict.Isolation
	Anomaly    = verdict.Anomaly
	Edge       = verdict.Edge
)

// Assumptions returns the assumptions that can be declared for the registers of transactions.
func Assumptions() []string { return verdict.Assumptions() }

// isolationLevels defines each level in its three forms.
func isolationLevels() (all []Definition) {
	for _, d := range []Definition{
		{Claim: ReadUncommitted, Meaning: "transactions write all keys in one order: no G0",
			Source: "Adya 1999"},
		{Claim: ReadCommitted, Meaning: "transactions read only committed data: no G0, G1a, G1b or G1c",
			Source: "Adya 1999", Implies: []Claim{ReadUncommitted}},
		{Claim: MonotonicAtomicView,
			Meaning: "a transaction that has seen one write of a transaction sees its other writes",
			Source:  "Bailis et al. 2014", Implies: []Claim{ReadCommitted}},
		{Claim: ReadAtomic, Meaning: "a transaction sees all or none of a transaction's writes, in any order of reads",
			Source: "Bailis et al. 2014", Implies: []Claim{MonotonicAtomicView}},
		{Claim: Causal, Meaning: "a transaction that sees a write also sees everything that its writer had seen",
			Source: "Cerone, Bernardi and Gotsman 2015", Implies: []Claim{ReadAtomic}},
		{Claim: ParallelSnapshotIsolation,
			Meaning: "transactions read causal snapshots and lose no update: no G-single",
			Source:  "Sovran et al. 2011", Implies: []Claim{Causal}},
		{Claim: SnapshotIsolation, Meaning: "transactions read snapshots of a single commit order: no G-nonadjacent",
			Source: "Berenson et al. 1995", Implies: []Claim{ParallelSnapshotIsolation}},
		{Claim: RepeatableRead, Meaning: "no dependency cycle on individual keys: no G2-item",
			Source: "Adya 1999", Implies: []Claim{MonotonicAtomicView}},
		{Claim: Serializable, Meaning: "transactions take effect one at a time, in some order",
			Source: "Papadimitriou 1979", Implies: []Claim{SnapshotIsolation, RepeatableRead}},
	} {
		name := string(d.Claim)
		session := Definition{Claim: d.Claim.Session(), Aliases: []string{"strong-session-" + name}, FormOf: d.Claim,
			Meaning: name + ", respecting the order of each client", Implies: []Claim{d.Claim}}
		strict := Definition{Claim: d.Claim.Strict(), Aliases: []string{"strong-" + name}, FormOf: d.Claim,
			Meaning: name + ", respecting real-time order", Implies: []Claim{session.Claim}}
		for _, weaker := range d.Implies {
			session.Implies = append(session.Implies, weaker.Session())
			strict.Implies = append(strict.Implies, weaker.Strict())
		}
		for _, d := range []Definition{d, session, strict} {
			d.Models, d.Concurrent, d.Counts = []string{ModelTxn}, true, anything
			d.Checker = func(o JudgeOptions) Checker { return txn.Checker(d.Claim, o.Values) }
			d.Aliases = append(d.Aliases, levelAliases[d.Claim]...)
			all = append(all, d)
		}
	}
	return all
}

// IsLevel reports whether a claim is an isolation level, in any of its forms.
func IsLevel(c Claim) bool { return txn.IsLevel(c) && !isCustom(c) }

// CheckTxnStream checks a stored history for isolation levels in one pass, using about 170 bytes per
// short list transaction. It returns where the history was truncated, if it was. The error is a read
// error, or [history.ErrNoStream] if the history or a claim cannot be streamed.
func CheckTxnStream(
	read func(history.Sink) (cut, err error), claims []Claim, opts Options, b Budget,
) (results []Result, cut, err error) {
	return txn.CheckStream(read, claims, opts, b)
}

// PartOfStream returns a history of the transactions in the violations that [CheckTxnStream] found. It
// reads the stored history two more times.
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

// PartOf returns the minimal violation of a minimized result as a separate history with the same
// verdict. Values written by omitted transactions are removed from the reads.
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
