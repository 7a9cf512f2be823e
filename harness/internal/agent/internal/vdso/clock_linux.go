//go:build amd64 || arm64

package vdso

import (
	"sync"
	"time"
)

// Clock is the wall clock of one process. Calls of its methods must not overlap. It holds
// no resources once its setting or the process has ended.
type Clock struct {
	pid    int
	tracer *tracer // the latest one, which may have ended

	mu      sync.Mutex // for what the tracer uses
	setting Setting
	traced  Readings // by system call
}

// NewClock returns the clock of a process.
func NewClock(pid int) *Clock { return &Clock{pid: pid} }

// Set gives the process a setting. The first one that is in force puts the stub into place,
// which waits while the process is frozen. Call it again from time to time, to follow an exec
// and to end tracing that is not needed.
//
// System calls are traced while the setting is in force, unless the process has been seen to
// read the clock through the vDSO only and alwaysTrace is false.
func (c *Clock) Set(s Setting, alwaysTrace bool) error {
	c.mu.Lock()
	c.setting = s
	c.mu.Unlock()
	inForce := s.InForce(time.Now())
	if !inForce {
		c.tracer.stop()
	}
	p, err := open(c.pid)
	if err != nil {
		return err
	}
	defer p.mem.Close()
	if !p.hooked() {
		c.tracer.stop() // it was for the program before
		c.traced = Readings{}
		if !inForce {
			return nil
		}
		if err := p.hook(); err != nil {
			return p.explain(err)
		}
	}
	if err := p.set(s); err != nil || !inForce {
		return err
	}
	return p.explain(c.traceIfNeeded(p, alwaysTrace))
}

func (c *Clock) traceIfNeeded(p *process, always bool) error {
	_, byStub, err := p.state()
	if err != nil {
		return err
	}
	if _, traced := c.shared(); !always && byStub.Count > 0 && traced.Count == 0 {
		c.tracer.stop()
	} else if !c.tracer.running() {
		c.tracer, err = startTracer(c, p)
	}
	return err
}

// Read returns the setting in the process's own pages, and its readings by either way. Both
// are zero unless all its functions lead to an intact stub.
func (c *Clock) Read() (s Setting, r Readings, err error) {
	p, err := open(c.pid)
	if err != nil {
		return s, r, err
	}
	defer p.mem.Close()
	if !p.hooked() {
		return s, r, nil
	}
	s, r, err = p.state()
	_, traced := c.shared()
	r.Count += traced.Count
	if traced.True > r.True {
		r.True, r.Offset = traced.True, traced.Offset
	}
	return s, r, err
}

func (c *Clock) shared() (Setting, Readings) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.setting, c.traced
}

// answer changes and records the result of a system call, if that has read the wall clock.
func (c *Clock) answer(tid int, call systemCall) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	if offset := c.setting.At(now); call.answer(tid, now.Add(offset)) {
		c.traced = Readings{True: now.UnixNano(), Offset: offset, Count: c.traced.Count + 1}
	}
}
