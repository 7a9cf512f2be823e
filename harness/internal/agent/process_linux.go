package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent/internal/cgroup"
	"github.com/assay-chaos/assay/harness/internal/agent/internal/nofile"
	"github.com/assay-chaos/assay/harness/internal/realworld/proctree"
)

// processes plays [RoleProcess].
type processes struct {
	mu      sync.Mutex
	targets map[int]*target // by main process
}

// target holds the active faults of one node.
type target struct {
	mu      sync.Mutex
	main    proctree.Process
	stopped bool
	limited limited          // nil: it is not
	met     harness.Pressure // the latest reading; a control group disappears with its node
}

type limited interface {
	Pressure() (harness.Pressure, error)
	Lift() error
}

// stopTimeout is how long a thread may take to come out of the kernel, and stop.
const stopTimeout = 10 * time.Second

func newProcesses() (player, error) { return &processes{targets: map[int]*target{}}, nil }

func (p *processes) hello() (any, error) { return nil, nil }

func (p *processes) target(pid int) *target {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.targets[pid] == nil {
		p.targets[pid] = &target{}
	}
	return p.targets[pid]
}

func (p *processes) handle(ctx context.Context, op string, raw json.RawMessage) (any, error) {
	a, err := args[ProcessArgs](op, raw)
	if err != nil {
		return nil, err
	}
	t := p.target(a.PID)
	t.mu.Lock()
	defer t.mu.Unlock()
	switch op {
	case OpContinue:
		return nil, t.resume()
	case OpPressure:
		return t.pressure()
	case OpLift:
		met, _ := t.pressure() // a limit that somebody has changed is lifted too
		return met, t.lift()
	}
	if t.main, err = proctree.Find(a.PID); err != nil {
		return nil, err
	}
	switch op {
	case OpStop:
		ctx, cancel := context.WithTimeout(ctx, stopTimeout)
		defer cancel()
		t.stopped = true
		return nil, t.main.Stop(ctx)
	case OpTryLimit:
		return nil, t.try(a.Limit.Of)
	case OpLimit:
		return nil, t.limit(a.Limit)
	}
	return nil, unknownOp(op)
}

func (t *target) resume() error {
	if !t.stopped {
		return nil
	}
	err := t.main.Continue()
	t.stopped = err != nil
	return err
}

// group returns the node's control group, unless it shares that with whoever started it.
func (t *target) group(r harness.Resource) (cgroup.Group, error) {
	own, errOwn := cgroup.Of(Cgroups, t.main.Path("cgroup"), r)
	parent, errParent := cgroup.Of(Cgroups, proctree.Process{PID: t.main.Parent}.Path("cgroup"), r)
	err := cmp.Or(errOwn, errParent)
	if err == nil && own == parent {
		err = fmt.Errorf("the node has no control group of its own for %s: run as root, or delegate the controller", r)
	}
	return own, err
}

func (t *target) try(r harness.Resource) error {
	if r == harness.Descriptors {
		l, err := nofile.Limit(t.main, harness.MaxSpare)
		if err != nil {
			return err
		}
		return l.Lift()
	}
	g, err := t.group(r)
	if err != nil {
		return err
	}
	return g.Try()
}

func (t *target) limit(l harness.Limit) error {
	limited, err := t.lower(l)
	if err == nil {
		t.limited, t.met = limited, harness.Pressure{Limit: l}
	}
	return err
}

func (t *target) lower(l harness.Limit) (limited, error) {
	if l.Of == harness.Descriptors {
		return nofile.Limit(t.main, l.Spare)
	}
	g, err := t.group(l.Of)
	if err != nil {
		return nil, err
	}
	return g.Limit(l)
}

func (t *target) pressure() (harness.Pressure, error) {
	if t.limited == nil {
		return harness.Pressure{}, nil
	}
	now, err := t.limited.Pressure()
	if proctree.Gone(err) {
		t.met.Bytes = now.Bytes
		return t.met, nil
	}
	now.Limit = t.met.Limit
	t.met = now
	return now, err
}

func (t *target) lift() error {
	if t.limited == nil {
		return nil
	}
	if err := t.limited.Lift(); err != nil && !proctree.Gone(err) {
		return err
	}
	t.limited = nil
	return nil
}

func (p *processes) done() <-chan struct{} { return nil }

func (p *processes) close() error {
	var failed []error
	for _, t := range p.targets {
		failed = append(failed, t.resume(), t.lift())
	}
	return errors.Join(failed...)
}
