//go:build unix

package gauntlet

import (
	"context"
	"fmt"
	"log"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

// findings are what the observers of all runs of a campaign have seen.
type findings struct{ triggered, contradicted atomic.Bool }

// An observer injects a failure into the requests of one run, and decides without assay's history and checkers whether
// it contradicts a promise. It needs no lock, because a simulator runs one client at a time.
type observer struct {
	variant
	findings *findings
	world    *sim.World
	run      int

	clients   int // that are open
	writes    int // that were acknowledged
	exchanges []*exchange
}

// An exchange is a request as its client saw it.
type exchange struct {
	access
	err        error
	start, end int64
}

// call sends a step to a node.
func (o *observer) call(ctx context.Context, node int, step store.Step) (store.Result, error) {
	x := &exchange{access: access{step: step}, start: o.world.Now()}
	o.exchanges = append(o.exchanges, x)

	q := store.Request{ID: len(o.exchanges), Steps: []store.Step{step}}
	if step.Op == o.Failure.Op && o.Failure.Scope.Includes(node) && o.hasBegun(ctx) && o.affects(step.Key) {
		q.Symptom = o.Failure.Symptom
	}

	reply, err := callMachine(ctx, o.world, node, store.Message{Request: q}, func() { o.received(q.Symptom) })
	x.end = o.world.Now()
	x.err = err
	if err != nil {
		return store.Result{}, err
	}

	x.result = &reply.Answer[0]
	if !step.Reads() {
		o.writes++
	}
	return *x.result, nil
}

func (o *observer) affects(key string) bool {
	wrote := func(x *exchange) bool { return x.step.Key == key && !x.step.Reads() && x.result != nil }
	return o.Failure.Keys.Includes(key, slices.ContainsFunc(o.exchanges, wrote))
}

// hasBegun reports whether the run has reached the onset of the failure, which then lasts for the rest of the run.
func (o *observer) hasBegun(ctx context.Context) bool {
	if o.Failure.Onset != behavior.Restart {
		return o.Failure.Onset.ReachedAfter(o.writes)
	}

	for node := range o.world.Nodes() {
		status, err := o.world.Status(ctx, node)
		if err == nil && status.Incarnation > 1 && o.Failure.Scope.Includes(node) {
			return true
		}
	}
	return false
}

// received notes that a request has reached its node.
func (o *observer) received(symptom store.Symptom) {
	if symptom == "" {
		return
	}
	if !o.findings.triggered.Swap(true) {
		log.Printf("%s in run %d", behavior.TriggerNotice, o.run)
	}

	switch symptom {
	case store.Panic:
		o.contradict("a node crashed")
	case store.Hang, store.Error:
		if slices.Contains(promisesOf(o.Type), assay.Promise{Claim: checkers.Recovers}) {
			o.contradict("a node will never serve the operation again")
		}
	}
}

// checkAnswers searches the run for a key whose answers no correct store could have given.
func (o *observer) checkAnswers() {
	if o.findings.contradicted.Load() {
		return
	}

	histories := historiesByKey(o.exchanges)
	for _, key := range slices.Sorted(maps.Keys(histories)) {
		if isImpossible(histories[key]) {
			o.contradict(fmt.Sprintf("no order of the operations on %s explains their answers", key))
			return
		}
	}
}

func (o *observer) contradict(reason string) {
	if !o.findings.contradicted.Swap(true) {
		log.Printf("%s in run %d: %s", behavior.ContradictionNotice, o.run, reason)
	}
}
