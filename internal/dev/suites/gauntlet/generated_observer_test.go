//go:build unix

package gauntlet

import (
	"context"
	"errors"
	"fmt"
	"log"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/testdata/faulty"
)

// A child process prints each of these notices at most once.
const (
	triggerNotice       = "gauntlet: the failure was triggered"
	contradictionNotice = "gauntlet: a promise is contradicted"
)

// findings are what the observers of all runs of a campaign have seen.
type findings struct{ triggered, contradicted atomic.Bool }

// An observer injects a failure into the requests of one run, and decides without assay's history and checkers whether
// it contradicts a promise. It needs no lock, because a simulator runs one client at a time.
type observer struct {
	failure  failure
	findings *findings
	world    harness.World
	run      int

	clients   int // that are open
	writes    int // that were acknowledged
	exchanges []*exchange
}

// An exchange is a request as its client saw it.
type exchange struct {
	faulty.Request
	answer     faulty.Answer
	err        error
	start, end int64
}

// call sends a request of some kind of operation to a node.
func (o *observer) call(ctx context.Context, node int, kind string, steps ...faulty.Step) (faulty.Answer, error) {
	x := &exchange{Request: faulty.Request{ID: len(o.exchanges), Steps: steps}, start: o.world.Now()}
	o.exchanges = append(o.exchanges, x)
	if kind == o.failure.Op && o.failure.Scope.includes(node) && o.hasBegun(ctx) && o.affects(steps[0].Key) {
		x.Symptom = o.failure.Symptom
	}

	x.answer, x.err = send(ctx, o.world, node, x.Request, func() { o.received(x.Symptom) })
	x.end = o.world.Now()
	if x.err == nil && len(x.answer) == 0 {
		x.err = harness.Definite(errors.New("internal error"))
	}

	if x.err == nil && !isReadOnly(kind) {
		o.writes++
	}
	return x.answer, x.err
}

func (o *observer) affects(key string) bool {
	switch o.failure.Keys {
	case fewKeys:
		return strings.HasSuffix(key, "3")
	case newKeys:
		wrote := func(x *exchange) bool { return x.Steps[0].Key == key && !x.Steps[0].Reads() && len(x.answer) > 0 }
		return !slices.ContainsFunc(o.exchanges, wrote)
	}
	return true
}

// hasBegun reports whether the run has reached the onset of the failure, which then lasts for the rest of the run.
func (o *observer) hasBegun(ctx context.Context) bool {
	if !o.failure.Onset.Restart {
		return o.writes >= o.failure.Onset.Writes
	}

	for node := range o.world.Nodes() {
		status, err := o.world.Status(ctx, node)
		if err == nil && status.Incarnation > 1 && o.failure.Scope.includes(node) {
			return true
		}
	}
	return false
}

// received notes that a request has reached its node.
func (o *observer) received(symptom faulty.Symptom) {
	if symptom == "" {
		return
	}
	if !o.findings.triggered.Swap(true) {
		log.Printf("%s in run %d", triggerNotice, o.run)
	}

	switch symptom {
	case faulty.Panic:
		o.contradict("a node crashed")
	case faulty.Hang, faulty.Error:
		if slices.Contains(promisesOf(o.failure.Type), assay.Promise{Claim: checkers.Recovers}) {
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
		log.Printf("%s in run %d: %s", contradictionNotice, o.run, reason)
	}
}
