//go:build unix

package gauntlet

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"os"
	"sync"
	"time"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/testdata/faulty"
)

// newFaultySubject returns the subject of a script with a generated failure.
func newFaultySubject(s script) *assay.Subject {
	dataType := s.Failure.Type
	setting := assay.Setting{
		Name:          "only",
		System:        &faultySystem{script: s, runs: map[harness.World]*observer{}},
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

func promisesOf(dataType string) []assay.Promise {
	recovers := assay.Promise{Claim: checkers.Recovers}
	switch dataType {
	case "siblings":
		return []assay.Promise{{Claim: checkers.FreshReads}, {Claim: checkers.NoLostWrites}, recovers}
	case "txn-append", "txn-wr":
		return []assay.Promise{{Claim: "strict-serializable"}, recovers}
	case "semaphore": // assay rejects the promise to recover, because a healthy semaphore refuses too.
		return []assay.Promise{{Claim: checkers.Linearizable}}
	}
	return []assay.Promise{{Claim: checkers.Linearizable}, recovers}
}

// faultySystem is the faulty store in both simulators. Its clients run in the harness's process.
type faultySystem struct {
	script
	findings findings

	mu   sync.Mutex
	runs map[harness.World]*observer
}

func (*faultySystem) Name() string { return "faulty" }

func (*faultySystem) WholeContexts() bool { return true }

func (s *faultySystem) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	o, first := s.observerOf(w)
	if first && s.fakesTime() {
		time.Sleep(cmp.Or(s.RunCost, runCost))
	}

	o.clients++
	return &faultyClient{observer: o, node: node, siblings: map[string]faulty.State{}}, nil
}

func (s *faultySystem) observerOf(w harness.World) (o *observer, first bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.runs[w] != nil {
		return s.runs[w], false
	}

	s.runs[w] = &observer{failure: s.Failure, findings: &s.findings, world: w, run: len(s.runs)}
	return s.runs[w], true
}

func (*faultySystem) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported // Only the primary has data.
}

func (*faultySystem) Program() program.Program {
	return program.Program{Package: "./testdata/faulty/server", Dir: os.Getenv(sourceVariable)}
}

func (*faultySystem) Container(node int, peers []docker.Peer) docker.Container {
	c := docker.Container{Ports: []int{faulty.Port}, DataDir: faulty.DataDir}
	if node != faulty.Primary {
		c.Cmd = []string{netip.AddrPortFrom(peers[faulty.Primary].Addr, faulty.Port).String()}
	}
	return c
}

func (*faultySystem) Ready(context.Context, string) error { return errors.ErrUnsupported }

// Serves asks for an error, which a node returns without the primary.
func (*faultySystem) Serves(ctx context.Context, w *program.World, node int) error {
	_, err := send(ctx, w, node, faulty.Request{Symptom: faulty.Error}, func() {})
	return err
}

// send calls received if the request has reached the node.
func send(ctx context.Context, w harness.World, node int, q faulty.Request, received func()) (faulty.Answer, error) {
	if w, ok := w.(*program.World); ok {
		conn, err := w.Dial(ctx, w.Addr(node))
		if err != nil {
			return nil, harness.Definite(err)
		}
		return faulty.Exchange(conn, q, received)
	}

	reply, err := w.(*sim.World).Call(ctx, node, envelope{Request: q, received: received})
	answer, _ := reply.(faulty.Answer)
	return answer, err
}
