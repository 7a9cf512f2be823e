package spec

import (
	"iter"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// A datatype describes the histories of one object that is not a register, and makes families of them.
type datatype struct {
	name    string
	options checkers.Options
	// alphabet has the operations of small histories. Their outputs index lists.
	alphabet []history.Op
	lists    []history.List
	// endings are the final states of small histories.
	endings []harness.Replica
	// suffix has failed operations that end every history, so that checkers recognize its type.
	suffix []history.Op
	// account is the run manifest, if any.
	account *harness.Account
	// object returns a new, correct implementation, which random histories run.
	object func() datatypeObject
}

type datatypeObject interface {
	// choose returns a random operation. One that needs a value uses v.
	choose(r *rand.Rand, v history.Value) history.Op
	// apply performs an operation. It sets Op.Out, or returns the list that is the output.
	apply(o *history.Op) history.List
	final() harness.Replica
}

// datatypeFamilies are the families of datatypes that have no final reads.
var datatypeFamilies []family

// register adds a family for the claims about histories, and one with final reads for no-lost-write.
func (d datatype) register(oracles map[checkers.Claim]oracle, lostWrite oracle) {
	f := family{name: d.name, options: d.options, randomSize: 9}
	f.configure = func(o *checkers.JudgeOptions) { o.Staleness.Age = stalenessBound }
	if oracles != nil {
		f.oracles, f.small = oracles, d.small(1)
		f.random = func(r *rand.Rand, n int) checkers.Input { return checkers.Input{History: d.random(r, n).History} }
		families = append(families, f)
		datatypeFamilies = append(datatypeFamilies, f)
	}
	f.name += " with final reads"
	f.oracles, f.small, f.random = map[checkers.Claim]oracle{checkers.NoLostWrites: lostWrite}, d.smallEnded, d.random
	families = append(families, f)
}

// small yields all serial histories, and all of two processes with equal timestamps, of as many operations
// as a budget allows: 3 to 5 and 2 or 3 in a quick run, and up to two more in a full run. checks is the
// number of inputs that the caller makes of each.
func (d datatype) small(checks int) iter.Seq[checkers.Input] {
	return func(yield func(checkers.Input) bool) {
		budget := testsize.Pick(5_000, 60_000) / checks
		spaces := []space{{processes: 1, timing: serial}, {timing: serial}, {processes: 2, timing: tied}}
		for _, s := range spaces {
			s.alphabet = d.alphabet
			choices := float64(len(d.alphabet))
			if s.timing == tied {
				choices *= 2
			}
			s.size = int(math.Log(float64(budget)) / math.Log(choices))
			for ops := range s.all() {
				if !yield(d.input(ops, d.lists)) {
					return
				}
			}
		}
	}
}

func (d datatype) smallEnded(yield func(checkers.Input) bool) {
	for in := range d.small(len(d.endings)) {
		for _, state := range d.endings {
			in.FinalReads = [][]harness.Replica{{state}}
			if !yield(in) {
				return
			}
		}
	}
}

func (d datatype) input(ops []history.Op, lists []history.List) checkers.Input {
	for _, o := range d.suffix {
		o.Process, o.Call = int32(len(ops)+datatypeClients), int64(len(ops)+1)*step
		o.Return = o.Call + 1
		ops = append(ops, o)
	}
	return checkers.Input{History: &history.History{Keys: []string{"k"}, Ops: ops, Lists: lists}, Account: d.account}
}

const datatypeClients = 3

// random runs n operations on an object. About twice in a history, the object forgets an operation or
// performs one that is not recorded. Values are unique in a third of the histories.
func (d datatype) random(r *rand.Rand, n int) checkers.Input {
	var ops, applied []history.Op
	var lists []history.List
	object, unique := d.object(), r.IntN(3) == 0
	processes, idleFrom := [datatypeClients]int32{0, 1, 2}, [datatypeClients]int64{}
	for i := range n {
		value := history.Value(1 + r.IntN(2+n/10))
		if unique {
			value = history.Value(i + 1)
		}
		o := object.choose(r, value)
		o.Call = int64(i+1) * step
		o.Return = o.Call + (1+r.Int64N(1+r.Int64N(2*datatypeClients)))*step/2
		client := r.IntN(1 + r.IntN(datatypeClients))
		for idleFrom[client] > o.Call {
			client = (client + 1) % datatypeClients
		}
		o.Process, idleFrom[client] = processes[client], o.Return
		switch r.IntN(12) {
		case 0:
			o.Outcome = history.Fail
		case 1, 2:
			o.Outcome = history.Info
			processes[client] = int32(i + datatypeClients)
		}
		if o.Outcome == history.OK || (o.Outcome == history.Info && r.IntN(2) == 0) {
			list := object.apply(&o)
			applied = append(applied, o)
			if o.F.ReturnsList() {
				o.Out = history.Value(len(lists))
				lists = append(lists, slices.Clone(list))
			}
		}
		ops = append(ops, datatypeOutcome(o, o.Outcome))
		if len(applied) > 0 && r.IntN(n+1) < 2 {
			applied = datatypeFault(r, applied, object.choose(r, value+1))
			object = d.object()
			for _, again := range applied {
				object.apply(&again)
			}
		}
	}
	in := d.input(ops, lists)
	in.FinalReads = [][]harness.Replica{{object.final()}}
	return in
}

// datatypeFault drops or repeats one of the applied operations, or adds another.
func datatypeFault(r *rand.Rand, applied []history.Op, other history.Op) []history.Op {
	at := r.IntN(len(applied))
	switch r.IntN(4) {
	case 0:
		return append(applied, applied[at])
	case 1:
		return append(applied, other)
	}
	return slices.Delete(applied, at, at+1)
}

// datatypeUpdate returns an ok operation with an argument.
func datatypeUpdate(f history.F, arg history.Value) history.Op {
	return history.Op{F: f, Arg: arg, Out: history.Nil, Outcome: history.OK}
}

// datatypeQueries returns an ok operation for each output.
func datatypeQueries(f history.F, outs ...history.Value) (ops []history.Op) {
	for _, out := range outs {
		ops = append(ops, history.Op{F: f, Out: out, Outcome: history.OK})
	}
	return ops
}

func datatypeOutcome(o history.Op, outcome history.Outcome) history.Op {
	o.Outcome = outcome
	if outcome != history.OK {
		o.Out = history.Nil
	}
	return o
}

// datatypeOutcomes returns an operation with each outcome, followed by some others.
func datatypeOutcomes(o history.Op, others ...history.Op) []history.Op {
	return append([]history.Op{o, datatypeOutcome(o, history.Info), datatypeOutcome(o, history.Fail)}, others...)
}

func datatypeStates(lists ...history.List) (states []harness.Replica) {
	for _, list := range lists {
		states = append(states, harness.Replica{Present: len(list) > 0, Values: list})
	}
	return states
}

// datatypeOps returns the operations with an outcome and one of some functions.
func datatypeOps(in checkers.Input, outcome history.Outcome, fs ...history.F) (ops []int) {
	for i, o := range in.History.Ops {
		if o.Outcome == outcome && slices.Contains(fs, o.F) {
			ops = append(ops, i)
		}
	}
	return ops
}

// datatypeOutput returns the list that an operation returned.
func datatypeOutput(in checkers.Input, op int) history.List {
	out := in.History.Ops[op].Out
	if out == history.Nil {
		return nil
	}
	return in.History.Lists[out]
}

// datatypeSources returns the operations that can have stored a value which an operation returned.
func datatypeSources(in checkers.Input, v history.Value, op int) (sources []int) {
	for i, o := range in.History.Ops {
		stores := o.F.Inserts() || o.F == history.Add || o.F == history.Send || o.F == history.Write
		if stores && o.Arg == v && o.Outcome != history.Fail && !precedes(in.History.Ops, op, i) {
			sources = append(sources, i)
		}
	}
	return sources
}

func datatypeFilter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(x T) bool { return !keep(x) })
}

func datatypeCopies(list history.List, v history.Value) int {
	return len(datatypeFilter(list, func(other history.Value) bool { return other == v }))
}

func datatypeSubsets[T any](all []T) [][]T {
	subsets := [][]T{nil}
	for _, x := range all {
		for _, subset := range subsets {
			subsets = append(subsets, append(slices.Clone(subset), x))
		}
	}
	return subsets
}

// datatypeMatches reports whether each operation can have a partner of its own.
func datatypeMatches[T any](ops []int, partners []T, fit func(op int, partner T) bool) bool {
	if len(ops) == 0 {
		return true
	}
	for i, partner := range partners {
		if fit(ops[0], partner) && datatypeMatches(ops[1:], slices.Concat(partners[:i], partners[i+1:]), fit) {
			return true
		}
	}
	return false
}

// The operations that a report shows must violate the claim by themselves.
func TestCounterexamplesOfDatatypesAreComplete(t *testing.T) {
	for _, f := range datatypeFamilies {
		r := rand.New(rand.NewPCG(2, 2))
		for range testsize.Pick(200, 3_000) {
			in := f.random(r, 1+r.IntN(f.randomSize))
			results := checkers.Check(in, f.claims(), checkers.Budget{}, f.judgeOptions())
			f.judgeOptions().Minimize(in, results, checkers.MinimizeOptions{Time: time.Hour})
			for _, result := range results {
				if result.Verdict != checkers.Broken {
					continue
				}
				part := *in.History
				part.Ops = nil
				for _, op := range result.Minimal {
					part.Ops = append(part.Ops, in.History.Ops[op])
				}
				if !f.oracles[result.Claim](checkers.Input{History: &part}) {
					t.Fatalf("%s: operations %v do not break %s:\n%s",
						f.name, result.Minimal, result.Claim, describe(in))
				}
			}
		}
	}
}
