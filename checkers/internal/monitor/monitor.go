package monitor

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Input is the history of one structure: the operations of one key.
type Input struct {
	History *history.History
	view.View
	Options verdict.Options
	// Witness asks for Ruling.Order.
	Witness bool
}

// describe names the i-th operation of the view.
func (in Input) describe(i int32) string { return view.Describe(in.History, in.Index(int(i))) }

// Ruling is what a monitor found.
type Ruling struct {
	// Verdict is Unknown where the monitor leaves the history to the search.
	Verdict verdict.Verdict
	// Code classifies the violation.
	Code code.Code
	// Why tells the violation, or why the monitor does not decide.
	Why string
	// Proof are the operations of the violation, as places in History.Ops, ascending.
	Proof []int
	// Order is a linearization of a history that holds, as places in History.Ops, without
	// the operations that took no effect. It is nil unless it was asked for and the
	// monitor can tell it.
	Order []int
}

// undecided leaves a history to the search.
func undecided(format string, args ...any) Ruling {
	return Ruling{Verdict: verdict.Unknown, Why: fmt.Sprintf(format, args...)}
}

// broken reports a violation by some operations, which are places in the view.
func (in Input) broken(c code.Code, ops []int32, format string, args ...any) Ruling {
	proof := make([]int, len(ops))
	for k, i := range ops {
		proof[k] = in.Index(int(i))
	}
	return Ruling{Verdict: verdict.Broken, Code: c, Why: fmt.Sprintf(format, args...), Proof: view.Sorted(proof...)}
}

// Needs returns the operations that a part of a history must have if it has op. All are
// places in History.Ops; the part is ascending, has op, and is not changed afterwards.
//
// A part that has what its operations need is closed. Every closed part of a linearizable
// history must be linearizable: then a closed part that is broken proves that the whole is.
type Needs func(op int32, part []int32) []int32

// Monitor is the decision procedure of one model.
type Monitor struct {
	// Decide judges one key. Held and Broken are both certain.
	Decide func(Input) Ruling
	// Needs tells which parts of a key's history a violation may be reduced to.
	Needs func(Input) Needs
}

var monitors = map[string]Monitor{
	verdict.ModelQueue:         queue.monitor(),
	verdict.ModelStack:         stack.monitor(),
	verdict.ModelPriorityQueue: priorityQueue.monitor(),
	verdict.ModelMultiset:      multiset.monitor(),
	verdict.ModelLog:           {decideLog, logNeeds},
	verdict.ModelUniqueIDs:     {decideUnique, uniqueNeeds},
	verdict.ModelSemaphore:     {decideSemaphore, semaphoreNeeds},
	verdict.ModelMaxRegister:   {decideMaxRegister, maxRegisterNeeds},
}

// For returns the monitor of a model, and reports whether it has one.
func For(model string) (Monitor, bool) {
	m, ok := monitors[model]
	return m, ok
}
