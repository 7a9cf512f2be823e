// Package script turns the calls of a test's script into the steps of a [harness.Script].
//
// The script runs on a goroutine of its own, so a failed assertion or a panic ends only that goroutine, and the run
// still heals, checks and closes its world. For a simulated world it runs in a bubble of testing/synctest, whose
// clock is kept equal to the world's. Package time therefore waits on the world's time.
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
)

// Session is one execution of a script.
type Session struct {
	t         *testing.T
	script    func(*Session)
	simulated bool
	nodes     int
	values    values
	loads     atomic.Int32 // calls of Background that have not been stopped

	// A bubble's time stands still while the script waits on these channels, because they are created outside it.
	steps   chan harness.Step
	results chan harness.StepResult
	closed  chan struct{} // the run takes no more steps
	exited  chan struct{} // nil until the script has started

	mu       sync.Mutex // held during a step
	began    time.Time
	ended    bool
	injected int
	err      error
	calls    transcript
}

// New returns a session whose script starts when the run asks for its first step.
func New(t *testing.T, nodes int, simulated bool, script func(*Session)) *Session {
	return &Session{
		t: t, script: script, simulated: simulated, nodes: nodes,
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
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.calls.String(), s.err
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

// run calls the script, and sends the last step.
func (s *Session) run() {
	s.began = time.Now()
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
	<-done
	if (s.t.Failed() && !failedBefore) || (!returned && !s.isClosed()) {
		s.noteFailure(errors.New("an assertion of the script failed"))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = true
	s.send(harness.Step{Kind: harness.StepEnd, Failed: s.err != nil})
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

// do performs a step. It also returns the number of faults before that step. If the step fails or the run is over,
// it ends the calling goroutine, as t.FailNow does.
func (s *Session) do(what string, step harness.Step) (result harness.StepResult, faults int) {
	result, faults, ok := s.exchange(what, step)
	if !ok {
		runtime.Goexit()
	}
	if s.simulated {
		time.Sleep(time.Until(s.began.Add(result.At)))
	}
	return result, faults
}

func (s *Session) exchange(what string, step harness.Step) (result harness.StepResult, faults int, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended || s.err != nil {
		return result, 0, false
	}
	s.send(step)
	select {
	case result = <-s.results:
	case <-s.closed:
		return result, 0, false
	}
	where := caller()
	if result.Err != nil {
		s.err = fmt.Errorf("%s: %s: %w", where, what, result.Err)
		return result, 0, false
	}
	s.calls.add(where + ": " + what + s.describe(step, result))
	faults = s.injected
	if step.Kind == harness.StepInject {
		s.injected++
	}
	return result, faults, true
}
