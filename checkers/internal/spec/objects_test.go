package spec

import (
	"iter"
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/internal/checktest"
	txnoracle "github.com/assay-chaos/assay/checkers/internal/txn/oracle"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// This file has the linearizability of the models other than single registers. An alphabet is a history
// whose operations are the letters, and whose tables hold the lists and transactions that they refer to.

func init() {
	container := func(insert, remove history.F) *history.History {
		return objectAlphabet(nil, objectUpdates(insert, 1, 2), objectResults(remove, history.Nil, 1, 2),
			[]history.Op{{F: remove, Out: history.Nil}})
	}
	queue := container(history.Enqueue, history.Dequeue)
	lock := objectAlphabet(nil, objectUpdates(history.Acquire, 0), objectUpdates(history.Release, 0))
	collection := objectAlphabet([]history.List{{}, {1}, {1, 1}, {2, 1}},
		objectUpdates(history.Add, 1, 2), objectResults(history.ReadAll, 0, 1, 2, 3))
	// The set model ignores repeated elements of a read, so it does not imply no-duplicate for such a read.
	set := objectAlphabet([]history.List{{}, {1}, {2}, {2, 1}}, collection.Ops)
	counter := objectAlphabet(nil, objectUpdates(history.Add, 2, -1), objectResults(history.Read, 0, 1, 2))
	maximum := objectAlphabet(nil, objectUpdates(history.Raise, 1, 2), objectResults(history.Read, history.Nil, 1, 2))
	ids := objectAlphabet(nil, objectResults(history.Generate, 1, 2, 3), objectUpdates(history.Generate, 0)[1:])
	transfers := objectUpdates(history.Transfer, history.Accounts(0, 1), history.Accounts(1, 0))
	for i := range transfers {
		transfers[i].Arg2 = 1
	}
	bank := objectAlphabet([]history.List{{1, 1}, {0, 2}, {2, 0}, {1, 2}},
		transfers, objectResults(history.ReadAll, 0, 1, 2, 3))
	log := objectLogAlphabet()
	log.Ops = append(log.Ops, history.Op{F: history.Poll, Arg2: 2, Outcome: history.OK}) // reaches the end

	for _, o := range []objectFamily{
		{checkers.Options{Model: checkers.ModelQueue}, queue},
		{checkers.Options{Model: checkers.ModelPriorityQueue}, queue},
		{checkers.Options{Model: checkers.ModelMultiset}, queue},
		{checkers.Options{Model: checkers.ModelStack}, container(history.Push, history.Pop)},
		{checkers.Options{Model: checkers.ModelMutex}, lock},
		{checkers.Options{Model: checkers.ModelSemaphore, Permits: 2}, lock},
		{checkers.Options{Model: checkers.ModelSet}, set},
		{checkers.Options{Model: checkers.ModelList}, collection},
		{checkers.Options{Model: checkers.ModelCounter}, counter},
		{checkers.Options{Model: checkers.ModelMaxRegister}, maximum},
		{checkers.Options{Model: checkers.ModelUniqueIDs}, ids},
		{checkers.Options{Model: checkers.ModelBank, Balances: history.List{1, 1}}, bank},
		{checkers.Options{Model: checkers.ModelLog}, log},
		{checkers.Options{Model: checkers.ModelMultiRegister}, txnoracle.Parse(txnRegisters)},
	} {
		families = append(families, family{
			name:       "linearizable " + o.options.Model,
			options:    o.options,
			oracles:    map[checkers.Claim]oracle{checkers.Linearizable: o.violated},
			small:      objectHistories(3, o.alphabet),
			random:     o.random,
			randomSize: objectOpsPerKey,
			untimed:    o.options.Model == checkers.ModelMultiRegister,
		})
	}
}

func objectAlphabet(lists []history.List, ops ...[]history.Op) *history.History {
	return &history.History{Keys: []string{"x"}, Lists: lists, Ops: slices.Concat(ops...)}
}

// objectUpdates returns an ok and an indeterminate operation for each argument, and one that failed.
func objectUpdates(f history.F, args ...history.Value) (ops []history.Op) {
	for _, arg := range args {
		ops = append(ops, history.Op{F: f, Arg: arg, Out: history.Nil, Outcome: history.OK})
		ops = append(ops, history.Op{F: f, Arg: arg, Out: history.Nil, Outcome: history.Info})
	}
	return append(ops, history.Op{F: f, Arg: args[0], Out: history.Nil, Outcome: history.Fail})
}

// objectResults returns an ok operation for each output.
func objectResults(f history.F, outputs ...history.Value) (ops []history.Op) {
	for _, out := range outputs {
		ops = append(ops, history.Op{F: f, Out: out, Outcome: history.OK})
	}
	return ops
}

func objectLogAlphabet() *history.History {
	sends := objectUpdates(history.Send, 1, 2)
	sends[0].Out, sends[2].Out = 0, 1
	fromOne := history.Op{F: history.Poll, Arg: 1, Out: 1, Outcome: history.OK}
	return objectAlphabet([]history.List{{0, 1}, {1, 2}, {0, 1, 1, 2}, {0, 1, 2, 1}},
		sends, objectResults(history.Poll, 0, 2, 3), []history.Op{fromOne})
}

// objectHistories yields, for each alphabet, the histories of two processes with up to size-1 operations and
// any timing, and the serial ones with up to size operations. The full size is one more.
func objectHistories(size int, alphabets ...*history.History) iter.Seq[checkers.Input] {
	return func(yield func(checkers.Input) bool) {
		n := testsize.Pick(size, size+1)
		for _, alphabet := range alphabets {
			for _, s := range []space{
				{alphabet: alphabet.Ops, size: n - 1, processes: 2, timing: tied},
				{alphabet: alphabet.Ops, size: n, timing: serial},
			} {
				for ops := range s.all() {
					h := *alphabet
					h.Ops = ops
					if !yield(checkers.Input{History: &h}) {
						return
					}
				}
			}
		}
	}
}

// objectOpsPerKey keeps each object of a random history within the states that its alphabet can observe.
const objectOpsPerKey = 8

type objectFamily struct {
	options  checkers.Options
	alphabet *history.History
}

// violated is the oracle. Each key is a separate object, except that transactions span keys.
func (f objectFamily) violated(in checkers.Input) bool {
	object := checktest.ObjectOf(f.options, in.History)
	byKey := map[int32][]history.Op{}
	for _, o := range in.History.Ops {
		if o.F == history.Transact {
			o.Key = 0
		}
		byKey[o.Key] = append(byKey[o.Key], o)
	}
	for _, ops := range byKey {
		if !object.Linearizable(ops, precedes) {
			return true
		}
	}
	return false
}

// random executes operations of the alphabet, of which about one need not be legal.
func (f objectFamily) random(r *rand.Rand, n int) checkers.Input {
	h := *f.alphabet
	h.Ops, h.Keys = nil, slices.Clone(h.Keys)
	object := checktest.ObjectOf(f.options, &h)
	state, key := object.Initial, int32(0)
	for len(h.Ops) < n {
		o := f.alphabet.Ops[r.IntN(len(f.alphabet.Ops))]
		next := object.Next(o, state)
		switch {
		case o.Outcome != history.OK && r.IntN(1+n/4) > 0:
			continue
		case o.Outcome == history.Fail, o.Outcome == history.Info && r.IntN(2) == 0:
		case next != nil:
			state = next[r.IntN(len(next))]
		case r.IntN(n*(1+n/4)) > 2:
			continue
		}
		o.Key += key
		h.Ops = append(h.Ops, o)
		if len(h.Ops)%objectOpsPerKey == 0 && o.F != history.Transact {
			state, key = object.Initial, key+1
			h.Keys = append(h.Keys, strconv.Itoa(int(key)))
		}
	}
	objectSchedule(r, h.Ops)
	return checkers.Input{History: &h}
}

// objectSchedule assigns processes and times that allow the given order, with many overlaps and ties.
func objectSchedule(r *rand.Rand, ops []history.Op) {
	var ends []int64 // by process
	now := int64(1)
	for i := range ops {
		o := &ops[i]
		now += r.Int64N(4)
		o.Call, o.Return = now, now+r.Int64N(4)
		process := slices.IndexFunc(ends, func(end int64) bool { return end <= now })
		if process < 0 {
			process, ends = len(ends), append(ends, 0)
		}
		o.Process, ends[process] = int32(process), o.End()
	}
}
