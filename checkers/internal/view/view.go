// Package view has the helpers with which checkers read a history: [ByKey] groups operations by key,
// [Malformed] reports why a history cannot be checked, and [Describe] formats an operation.
package view

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// ValueAt is a value of a register.
type ValueAt struct {
	Key   int32
	Value history.Value
}

// Unread counts the replicas that could not be read.
func Unread[T any](rows [][]T) int {
	return xslices.Count(rows, func(row []T) bool { return row == nil })
}

// Writes returns the value that an operation may have left in the register.
func Writes(o *history.Op) (history.Value, bool) {
	if o.Outcome == history.Fail {
		return history.Nil, false
	}
	return optext.Writes(o)
}

// FailedWriter tells of a write of the value that was reported as failed.
func FailedWriter(h *history.History, v View, value history.Value) string {
	if i := failedWrite(v, value); i >= 0 {
		return ": " + Describe(h, v.Index(i)) + " was reported as failed"
	}
	return ""
}

// Unwritten classifies the read of a value that no write of the view can have stored.
func Unwritten(v View, value history.Value) code.Code {
	if failedWrite(v, value) >= 0 {
		return code.FailedWriteRead
	}
	return code.UnwrittenValue
}

// failedWrite returns the place in the view of a failed write of the value, or -1.
func failedWrite(v View, value history.Value) int {
	for i, n := 0, v.Len(); i < n; i++ {
		o := v.At(i)
		if o.Outcome == history.Fail && (o.F == history.Write && o.Arg == value || o.F == history.CAS && o.Arg2 == value) {
			return i
		}
	}
	return -1
}

// This file judges keys that can have several values at a time: a write replaces
// what its client had seen, and stands beside everything else (dotted version
// vectors; Preguiça et al., PODC 2012). A history is one of these if it reads all
// values (ReadAll) and writes whole ones (Write):
//
//	Write   replaces what the last ok ReadAll of its process and key before it saw;
//	        nothing if there is none
//	Add     replaces nothing
//	Delete  as a Write, without a value
//
// A write is accounted for by a set of values if its value is among them, or that
// of a write that has replaced it, or of one that has replaced that, and so on. A
// delete that may have happened accounts for what it has replaced.

// SeveralValues reports whether the keys of a history can have several values at a
// time, so that they are no registers and no model of [Models] can draw them.
func SeveralValues(h *history.History) bool { return several(h, false) }

// SeveralValuesIn is [SeveralValues] that also looks at the replicas: a history without a
// read does not tell by itself.
func SeveralValuesIn(h *history.History, replicas [][]harness.Replica) bool {
	return several(h, slices.ContainsFunc(replicas, func(row []harness.Replica) bool {
		return slices.ContainsFunc(row, func(r harness.Replica) bool { return len(r.Values) > 0 })
	}))
}

// several is told whether a list of values was read elsewhere than in the history.
func several(h *history.History, reads bool) bool {
	if h == nil {
		return false
	}
	writes := false
	for i := range h.Ops {
		switch h.Ops[i].F {
		case history.ReadAll:
			reads = true
		case history.Write:
			writes = true
		case history.Add, history.Delete:
		default:
			return false
		}
	}
	return reads && writes
}

// View is a part of a history: its operations by index, in the order of the
// history, without copies.
type View struct {
	Ops []history.Op
	Idx []int32 // nil: all of ops
}

// Len returns how many operations there are.
func (v View) Len() int {
	if v.Idx == nil {
		return len(v.Ops)
	}
	return len(v.Idx)
}

// At returns the i-th operation.
func (v View) At(i int) *history.Op { return &v.Ops[v.Index(i)] }

// Index returns the place in History.Ops of the view's i-th operation.
func (v View) Index(i int) int {
	if v.Idx == nil {
		return i
	}
	return int(v.Idx[i])
}

// KeyView is what happened to one key.
type KeyView struct {
	Key int32
	View
}

// ByKey splits operations by key, keys ascending. It costs 4 bytes an
// operation, and nothing where there is one key only.
func ByKey(ops []history.Op) []KeyView {
	if len(ops) == 0 {
		return nil
	}
	lo, hi := ops[0].Key, ops[0].Key
	for i := range ops {
		lo, hi = min(lo, ops[i].Key), max(hi, ops[i].Key)
	}
	if lo == hi {
		return []KeyView{{Key: lo, View: View{Ops: ops}}}
	}
	idx := make([]int32, len(ops))
	span := int64(hi) - int64(lo) + 1
	if span > 4*int64(len(ops))+1024 {
		// Keys far apart, which no recorder makes: a table would be
		// larger than the history.
		for i := range idx {
			idx[i] = int32(i)
		}
		slices.SortStableFunc(idx, func(a, b int32) int { return cmp.Compare(int64(ops[a].Key), int64(ops[b].Key)) })
	} else {
		start := make([]int32, span+1)
		for i := range ops {
			start[int64(ops[i].Key)-int64(lo)+1]++
		}
		for k := 1; k < len(start); k++ {
			start[k] += start[k-1]
		}
		for i := range ops {
			k := int64(ops[i].Key) - int64(lo)
			idx[start[k]] = int32(i)
			start[k]++
		}
		ends := slices.Compact(start)
		keys, from := make([]KeyView, len(ends)), int32(0)
		for i, to := range ends {
			keys[i], from = KeyView{Key: ops[idx[from]].Key, View: View{Ops: ops, Idx: idx[from:to:to]}}, to
		}
		return keys
	}
	var keys []KeyView
	for from := 0; from < len(idx); {
		to := from + 1
		for to < len(idx) && ops[idx[to]].Key == ops[idx[from]].Key {
			to++
		}
		keys = append(keys, KeyView{Key: ops[idx[from]].Key, View: View{Ops: ops, Idx: idx[from:to:to]}})
		from = to
	}
	return keys
}

// Answer begins the answer to a claim about a history. It is all of the answer if the
// history is unfit for judging.
func Answer(c verdict.Claim, h *history.History) (res verdict.Result, fit bool) {
	if why := Malformed(h); why != "" {
		return Unsuitable(c, why), false
	}
	return verdict.Result{Claim: c, Key: -1}, true
}

// Unsuitable returns the result of a claim that cannot be judged of a history.
func Unsuitable(c verdict.Claim, why string) verdict.Result {
	return verdict.Result{Claim: c, Key: -1, Code: code.Unsuitable, Reason: why}
}

// Malformed says what makes a history unfit for judging, "" if nothing does.
func Malformed(h *history.History) string {
	if h == nil {
		return "there is no history"
	}
	if len(h.Ops) >= 1<<31-1 {
		return fmt.Sprintf("%d operations are more than a checker can index", len(h.Ops))
	}
	for i := range h.Ops {
		o := &h.Ops[i]
		if o.Outcome > history.Fail {
			return fmt.Sprintf("operation %d (%s) has an outcome other than ok, fail or info: the history is damaged", i, o.F)
		}
		if o.Outcome != history.Info && o.Return < o.Call {
			return fmt.Sprintf("operation %d (%s) ends at %s, before it begins at %s: the history's clock is wrong", i, o.F, Clock(o.Return), Clock(o.Call))
		}
	}
	return ""
}

// values of the initial state, for the arithmetic of intervals.
const (
	Beginning = -1 << 63 // before every operation
)

// Accesses returns any operation as the parts of a transaction.
func Accesses(h *history.History, o *history.Op) history.Txn {
	m := history.Mop{F: o.F, Key: o.Key, Value: o.Arg}
	switch o.F {
	case history.Transact:
		return h.TxnOf(o)
	case history.CAS:
		m.F, m.Value = history.Write, o.Arg2
	case history.Delete:
		m.F, m.Value = history.Write, history.Nil
	case history.Read:
		m.Value = o.Out
	case history.ReadAll:
		if o.Out >= 0 && int64(o.Out) < int64(len(h.Lists)) {
			m.List = h.Lists[o.Out]
		} else if o.Out != history.Nil {
			m.List = history.List{history.Garbage}
		}
	}
	return history.Txn{m}
}
