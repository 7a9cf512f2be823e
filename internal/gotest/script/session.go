// Package script turns the calls of a test's script into the steps of a [harness.Script].
//
// The script runs on a goroutine of its own, so a failed assertion or a panic ends only that goroutine, and the run
// still heals, checks and closes its world. For a simulated world it runs in a bubble of testing/synctest, whose
// clock is kept equal to the world's. Package time therefore waits on the world's time.
//
// Goroutines of the script only queue their calls. One scheduler passes them to the run as concurrent steps, and
// returns each result when the step has ended; see scheduler.go.
package script

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Session is one execution of a script.
type Session struct {
	t         *testing.T
	script    func(*Session)
	simulated bool
	nodes     int
	notice    func(string)
	values    values
	records   records
	loads     atomic.Int32 // calls of Background that have not been stopped

	// A bubble's time stands still while the scheduler waits on these channels, because they are created outside it.
	steps   chan harness.Step
	results chan harness.StepResult
	closed  chan struct{} // the run takes no more steps
	exited  chan struct{} // nil until the script has started

	began  time.Time
	called chan struct{} // wakes the scheduler

	mu     sync.Mutex
	queue  []*call
	ended  bool
	err    error
	faulty map[int]int // by node, the faults in force that name it
	calls  transcript
}

// New returns a session whose script starts when the run asks for its first step. notice receives remarks that do
// not fail the script.
func New(t *testing.T, nodes int, simulated bool, notice func(string), script func(*Session)) *Session {
	return &Session{
		t: t, script: script, simulated: simulated, nodes: nodes, notice: notice, faulty: map[int]int{},
		steps: make(chan harness.Step), results: make(chan harness.StepResult), closed: make(chan struct{}),
	}
}

// Next implements [harness.Script].
func (s *Session) Next(ctx context.Context, previous harness.StepResult) (harness.Step, error) {
	if s.exited == nil {
		s.exited = make(chan struct{})
		go s.start()
	} else {
		s.results <- previous
	}
	select {
	case step := <-s.steps:
		return step, nil
	case <-s.exited:
		return harness.Step{Kind: harness.StepEnd, Failed: true}, nil
	case <-ctx.Done():
		return harness.Step{}, ctx.Err()
	}
}

// Close ends the script at its next call, and waits for it. It returns a description of the script's calls, and why
// the script failed by itself, if it did. Call it when the run has ended.
func (s *Session) Close() (calls string, err error) {
	close(s.closed)
	if s.exited != nil {
		<-s.exited
	}
	return s.Calls(), s.failure()
}

// Calls describes the calls so far.
func (s *Session) Calls() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.calls.String()
}

func (s *Session) start() {
	defer close(s.exited)
	if !s.simulated {
		s.run()
		return
	}
	defer func() {
		if p := recover(); p != nil {
			s.noteFailure(fmt.Errorf("the script, or a goroutine that it started, is blocked forever: %v", p))
		}
	}()
	synctest.Test(s.t, func(*testing.T) {
		s.run()
		// A bubble must not end before its goroutines, such as the last one of require.Never.
		time.Sleep(time.Minute)
	})
}

// run calls the script, performs its calls, and sends the last step.
func (s *Session) run() {
	s.began, s.called = time.Now(), make(chan struct{}, 1)
	failedBefore, returned := s.t.Failed(), false
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer func() {
			if p := recover(); p != nil {
				s.noteFailure(fmt.Errorf("the script panicked: %v\n%s", p, debug.Stack()))
			}
		}()
		s.script(s)
		returned = true
	}()
	k := scheduler{Session: s, pending: map[int]*call{}}
	k.serve(done)
	<-done
	if (s.t.Failed() && !failedBefore) || (!returned && !s.isClosed()) {
		s.noteFailure(errors.New("an assertion of the script failed"))
	}
	s.send(harness.Step{Kind: harness.StepEnd, Failed: s.failure() != nil})
}

func (s *Session) failure() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err
}

// noteFailure keeps the first reason for which the script failed.
func (s *Session) noteFailure(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err == nil {
		s.err = err
	}
}

func (s *Session) isClosed() bool {
	select {
	case <-s.closed:
		return true
	default:
		return false
	}
}

func (s *Session) send(step harness.Step) {
	step.At = time.Since(s.began)
	select {
	case s.steps <- step:
	case <-s.closed:
	}
}

// do queues a call and waits for its result. If the step fails or the run is over, it ends the calling goroutine, as
// t.FailNow does.
func (s *Session) do(c *call) harness.StepResult {
	c.where, c.goroutine, c.done = caller(), goroutineID(), make(chan struct{})
	s.mu.Lock()
	accepted := !s.ended && s.err == nil
	if accepted {
		s.queue = append(s.queue, c)
	}
	s.mu.Unlock()
	if accepted {
		select {
		case s.called <- struct{}{}:
		default:
		}
		<-c.done
	}
	if !c.ok {
		s.exit()
	}
	return c.result
}

// exit ends the calling goroutine. Package testing panics if that of a subtest ends without a failure.
func (s *Session) exit() {
	if inSubtest() {
		s.noteFailure(errors.New("the run ended before a subtest did: do not call t.Parallel in a script, " +
			"and inject a fault that needs faulty disks or a spare node outside t.Run"))
		s.t.Error("assay:", textfmt.Terminal(s.failure().Error()))
		s.t.FailNow()
	}
	runtime.Goexit()
}
