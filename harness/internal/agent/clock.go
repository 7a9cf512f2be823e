package agent

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness/internal/agent/internal/vdso"
)

// clock changes the wall clock of the processes in a node's PID namespace. It restores the true time on
// request, or when its input ends. The processes enforce the lease themselves.
type clock struct {
	mu      sync.Mutex
	setting *vdso.Setting // nil until the first OpSet
	looked  time.Time     // when the last OpRead began
	counted map[int]uint64
	trace   bool // see SetArgs
	clocks  map[int]*vdso.Clock
}

// followInterval is how often programs that have started since get the wrong clock.
const followInterval = 20 * time.Millisecond

func (c *clock) hello() (any, error) {
	c.looked = time.Now()
	return nil, nil
}

func (c *clock) handle(ctx context.Context, op string, raw json.RawMessage) (any, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch op {
	case OpSet:
		a, err := args[SetArgs](op, raw)
		if err != nil {
			return nil, err
		}
		c.trace = a.Trace
		return nil, c.set(ctx, a.setting())
	case OpRead:
		return c.read()
	}
	return nil, unknownOp(op)
}

func (a SetArgs) setting() vdso.Setting {
	s := vdso.NewSetting(time.Duration(a.OffsetNS), a.Drift, time.Duration(a.MS)*time.Millisecond)
	s.Since -= int64(a.Age)
	s.Period = a.Period
	return s
}

// set changes all processes or none, because any of them may be the server.
func (c *clock) set(ctx context.Context, s vdso.Setting) error {
	before := c.setting
	if before == nil {
		before = &vdso.Setting{}
		go c.follow(ctx)
	}
	c.setting = &s
	err := c.apply()
	if err != nil && s.InForce(time.Now()) {
		c.setting = before
		_ = c.apply() // it can only repeat the same error
	}
	return err
}

func (c *clock) apply() error {
	if c.setting == nil {
		return nil
	}
	return c.each(func(_ int, p *vdso.Clock) error { return p.Set(*c.setting, c.trace) })
}

// each calls f with the clock of each of the node's processes, and forgets those that have ended.
func (c *clock) each(f func(pid int, p *vdso.Clock) error) error {
	known := c.clocks
	c.clocks = map[int]*vdso.Clock{}
	return eachProcess(func(pid int) error {
		c.clocks[pid] = cmp.Or(known[pid], vdso.NewClock(pid))
		return f(pid, c.clocks[pid])
	})
}

// follow applies a setting in force to new programs, such as the server that a shell
// starts when it has prepared everything.
func (c *clock) follow(ctx context.Context) {
	for tick := time.Tick(followInterval); ; {
		select {
		case <-ctx.Done():
			return
		case now := <-tick:
			c.mu.Lock()
			if c.setting.InForce(now) {
				_ = c.apply() // read reports what keeps failing
			}
			c.mu.Unlock()
		}
	}
}

// read returns what the processes' own pages hold.
func (c *clock) read() (ReadResult, error) {
	if err := c.apply(); err != nil {
		return ReadResult{}, err
	}
	var result ReadResult
	now, counted := time.Now(), map[int]uint64{}
	err := c.each(func(pid int, p *vdso.Clock) error {
		s, r, err := p.Read()
		if err != nil {
			return err
		}
		if offset := s.At(now); offset.Abs() > result.Offset.Abs() {
			result.Offset = offset
		}
		if r.Count >= c.counted[pid] { // or else it is another program now
			counted[pid] = c.counted[pid]
		}
		// A thread that was held up may record a reading from before the last look.
		// It says nothing about the time since, and is counted with the next one.
		if r.True >= c.looked.UnixNano() {
			result.Reads += r.Count - counted[pid]
			result.ReadOffset = r.Offset
			counted[pid] = r.Count
		}
		return nil
	})
	c.looked, c.counted = now, counted
	return result, err
}

func (c *clock) done() <-chan struct{} { return nil }

func (c *clock) close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.setting != nil {
		c.setting = &vdso.Setting{}
	}
	return c.apply()
}

// eachProcess calls f for the node's processes, in ascending order. It ignores those that exit meanwhile.
func eachProcess(f func(pid int) error) error {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return err
	}
	var pids []int
	for _, e := range entries {
		if pid, err := strconv.Atoi(e.Name()); err == nil {
			pids = append(pids, pid)
		}
	}
	slices.Sort(pids)
	var failed []error
	for _, pid := range pids {
		own, err := ofNode(pid)
		if own {
			err = f(pid)
		}
		if err != nil && !vdso.Gone(err) {
			failed = append(failed, fmt.Errorf("process %d: %w", pid, err))
		}
	}
	return errors.Join(failed...)
}

// ofNode reports whether a process is the node's. One that has joined the namespace,
// as agents do, has no parent in it.
func ofNode(pid int) (bool, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return false, err
	}
	return pid == 1 || !bytes.Contains(status, []byte("\nPPid:\t0\n")), nil
}
