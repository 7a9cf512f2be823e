//go:build unix

package gauntlet

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
)

// newObservedSubject returns a generated store for the sim world.
func newObservedSubject(s script) *assay.Subject {
	dataType := s.Generated.Type
	setting := assay.Setting{
		Name:          "only",
		System:        &observedSystem{script: s, runs: map[harness.World]*observer{}},
		Promises:      promisesOf(dataType),
		Native:        []string{dataType},
		CAS:           true,
		Unfelt:        "disk,clock",
		Nodes:         3,
		Rate:          300,
		Duration:      s.duration(),
		RecoverWithin: 2 * s.duration(),
	}
	return &assay.Subject{
		Name:            "faulty",
		Settings:        []assay.Setting{setting},
		Workloads:       []string{dataType},
		Deletes:         true,
		ExplicitDeletes: true,
	}
}

// observedSystem has clients that report to the observer of their run.
type observedSystem struct {
	script
	findings findings

	mu   sync.Mutex
	runs map[harness.World]*observer
}

func (*observedSystem) Name() string { return "faulty" }

func (*observedSystem) Boot(h sim.Host) (sim.Node, error) { return boot(h) }

func (s *observedSystem) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	o, first := s.observerOf(w)
	if first && s.fakesTime() {
		time.Sleep(cmp.Or(s.RunCost, runCost))
	}

	o.clients++
	return &observedClient{observer: o, node: node}, nil
}

func (s *observedSystem) observerOf(w harness.World) (o *observer, first bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.runs[w] != nil {
		return s.runs[w], false
	}

	s.runs[w] = &observer{variant: *s.Generated, findings: &s.findings, world: w.(*sim.World), run: len(s.runs)}
	return s.runs[w], true
}

func (*observedSystem) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported // These stores do not promise to converge.
}
