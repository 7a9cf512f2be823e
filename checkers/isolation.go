package checkers

import (
	"github.com/assay-chaos/assay/checkers/verdict"
)

// ModelTxn is the model of transactions over lists and registers.
const ModelTxn = verdict.ModelTxn

// The isolation levels. Each has two stronger forms, such as Serializable.Session() and
// Serializable.Strict().
const (
	ReadUncommitted           = verdict.ReadUncommitted
	ReadCommitted             = verdict.ReadCommitted
	MonotonicAtomicView       = verdict.MonotonicAtomicView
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
