package spec

import (
	"slices"
	"sync"

	"github.com/assay-chaos/assay/checkers"
	txnoracle "github.com/assay-chaos/assay/checkers/internal/txn/oracle"
	"github.com/assay-chaos/assay/harness/history"
)

// The alphabets of transactions, in the notation of [txnoracle.Parse].
const (
	txnRegisters = "x=1; x=; x=2 y=1; info x=1 y=1; fail x=1; x?1; x? y?1; x?1 x=2; y? x=1"
	txnLists     = "x+1; x+2 y+1; info x+1; fail x+2; x:1; x:11; x:21; y:1 x:; x: x+2"
)

// txnBounds gives the requirements that assay checks of the levels that it decides only in part.
var txnBounds = map[checkers.Claim]struct {
	level         checkers.Claim
	noLostUpdates bool
}{
	"cursor-stability":        {checkers.ReadCommitted, true},
	"monotonic-view":          {checkers.ReadCommitted, false},
	"monotonic-snapshot-read": {checkers.ReadCommitted, false},
	"update-atomic":           {checkers.ReadAtomic, true},
	"prefix":                  {checkers.Causal, false},
	"forward-consistent-view": {checkers.ParallelSnapshotIsolation, false},
	"update-serializable":     {checkers.ParallelSnapshotIsolation, false},
}

func init() {
	f := family{
		name:        "isolation levels",
		options:     checkers.Options{Model: checkers.ModelTxn},
		oracles:     map[checkers.Claim]oracle{},
		approximate: map[checkers.Claim]string{},
		small:       objectHistories(3, txnoracle.Parse(txnRegisters), txnoracle.Parse(txnLists)),
		random:      txnRandom,
		randomSize:  4,
		untimed:     true,
		vacuous:     nothingShared,
		correct:     func(in checkers.Input) bool { return txnoracle.StrictlySerial(withDistinctCalls(in.History)) },
	}
	var cache txnCache
	for _, claim := range checkers.ClaimsWhere(func(d checkers.Definition) bool { return checkers.IsLevel(d.Claim) }) {
		f.oracles[claim] = cache.oracle(claim, false)
		f.approximate[claim] = "a read of a repeated value may not identify its writer"
	}
	for claim, bound := range txnBounds {
		f.oracles[claim] = cache.oracle(bound.level, bound.noLostUpdates)
		f.approximate[claim] = "the level is decided by a weaker and a stronger one"
	}
	families = append(families, f)
}

// txnCache keeps the levels of the latest history, because one search decides all of them.
type txnCache struct {
	mu                       sync.Mutex
	history                  *history.History
	held, withoutLostUpdates map[checkers.Claim]bool
}

func (c *txnCache) oracle(level checkers.Claim, noLostUpdates bool) oracle {
	return func(in checkers.Input) bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.history != in.History {
			c.history = in.History
			c.held, c.withoutLostUpdates = txnoracle.Satisfied(withDistinctCalls(in.History))
		}
		if noLostUpdates {
			return !c.withoutLostUpdates[level]
		}
		return !c.held[level]
	}
}

// withDistinctCalls preserves the real-time order, and lets the oracle see program order within one tick.
func withDistinctCalls(original *history.History) *history.History {
	h := *original
	h.Ops = slices.Clone(h.Ops)
	n := int64(len(h.Ops))
	for i := range h.Ops {
		o := &h.Ops[i]
		o.Call = o.Call*n + int64(i)
		if o.Return != history.Never {
			o.Return = o.Return*n + n - 1
		}
	}
	return &h
}
