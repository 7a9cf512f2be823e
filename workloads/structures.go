package workloads

import (
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// Permits is how many clients may hold a semaphore of the workload "semaphore" at a time.
const Permits = 2

var brokerClaims = []checkers.Claim{checkers.Linearizable, checkers.Recovers, checkers.NoPhantoms, checkers.NoDuplicates, checkers.NoLostElements}

// structures are the workloads of data structures, each with the name of its model.
var structures = durable([]Workload{
	container(checkers.ModelQueue, "enqueues and dequeues on FIFO queues", history.Dequeue, history.Enqueue),
	container(checkers.ModelStack, "pushes and pops on stacks", history.Pop, history.Push),
	container(checkers.ModelPriorityQueue, "enqueues and dequeues on priority queues, smallest first", history.Dequeue, history.Enqueue),
	container(checkers.ModelMultiset, "enqueues and dequeues on unordered queues", history.Dequeue, history.Enqueue),
	structure(logLoad, Workload{Name: checkers.ModelLog, Doc: "sends to logs, and polls from offsets",
		Kinds: []history.F{history.Poll, history.Send}, Claims: brokerClaims}),
	structure(uniqueLoad, Workload{Name: checkers.ModelUniqueIDs, Doc: "requests for unique identifiers",
		Kinds: []history.F{history.Generate}, Claims: []checkers.Claim{checkers.Linearizable, checkers.Recovers, checkers.NoDuplicates}}),
	// Without recovers: a healthy semaphore refuses too.
	structure(semaphoreLoad, Workload{Name: checkers.ModelSemaphore, Doc: "acquires and releases of semaphores with two permits",
		Kinds: []history.F{history.Acquire, history.Release}, Claims: []checkers.Claim{checkers.Linearizable}}),
	structure(maxRegisterLoad, Workload{Name: checkers.ModelMaxRegister, Doc: "writes and reads of registers that keep the maximum",
		Kinds: []history.F{history.Read, history.Raise}, Claims: []checkers.Claim{checkers.Linearizable, checkers.Recovers}}),
})

func container(name, doc string, remove, insert history.F) Workload {
	load := func(o Options) harness.Workload { return containerLoad(name, remove, insert, o) }
	return structure(load, Workload{Name: name, Doc: doc, Kinds: []history.F{remove, insert}, Claims: brokerClaims})
}

// structure completes a workload with its load, and with a client that keeps each structure
// under one key.
func structure(load func(Options) harness.Workload, w Workload) Workload {
	w.Model = w.Name
	w.Use, w.Blind = UseChanged, UseBlind
	w.Make = func(o Options) Layered {
		client := func(kv KV) harness.Lister { return stored{kv: kv, model: w.Name, blind: o.Blind} }
		return Layered{Workload: load(o), Client: client}.of(harness.DataType(w.Name))
	}
	w.Judge = func(o *checkers.JudgeOptions) {
		o.Linearizable.Model, o.Values.Model = w.Name, w.Name
		if w.Name == checkers.ModelSemaphore {
			o.Linearizable.Permits = Permits
		}
	}
	return w
}
