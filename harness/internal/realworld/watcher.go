//go:build !wasip1

package realworld

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/linuxsig"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// watcher classifies the events of the nodes' containers as requested changes, crashes or external
// interference.
type watcher struct {
	*cluster
	losses *losses

	mu      sync.Mutex
	byNode  map[int]*asked
	crashes []*crash // by time
	// open has a channel for each ambiguous event, which is closed once the event is classified.
	open []chan struct{}
}

// A crash is complete once told is closed. Until then, its log is being read.
type crash struct {
	harness.Crash
	// since and until are the exit times of the previous process and of this one, in the runtime's Unix
	// nanoseconds. They delimit this process's log. The start time is unsuitable, because an engine
	// records it after the process has begun to run.
	since, until int64
	told         chan struct{}
	read         bool            // its container is no longer needed; under the watcher's lock
	stopSignal   linuxsig.Signal // with which it had been asked to stop, or 0
	oomKilled    bool            // according to the runtime
	void         bool            // not a crash: a clean stop, a job, or a lost disk
}

// asked holds the requested changes and the observed state of one node.
type asked struct {
	// acts are the requested changes that have not been observed yet, in order. Some never will be:
	// killing a stopped container emits no event.
	acts []backend.Action
	up   bool
	// ended is set if the latest process was signalled through the runtime.
	ended      bool
	stopSignal linuxsig.Signal // 0 unless it was asked to stop, after which it may still crash
	last       int64           // the latest exit, on the runtime's clock; 0 if there was none
}

func (s *watcher) of(n int) *asked {
	if s.byNode[n] == nil {
		s.byNode[n] = &asked{}
	}
	return s.byNode[n]
}

// expect must be called before the engine is asked to do something to a node.
func (s *watcher) expect(node int, act backend.Action) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.of(node)
	a.acts = append(a.acts, act)
}

// assumeUp records that a node was started before its events begin.
func (s *watcher) assumeUp(node int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.of(node).up = true
}

// expectStop must be called before a node is sent its stop signal.
func (s *watcher) expectStop(node int, signal linuxsig.Signal) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.of(node).stopSignal = signal
}

// ask runs f, which classifies an event, without delaying later events.
func (s *watcher) ask(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	known := make(chan struct{})
	s.open = append(s.open, known)
	go func() {
		defer close(known)
		f()
	}()
}

// met reports whether an action was expected. Events arrive in order, so it also discards earlier
// requests, which evidently had no effect.
func (a *asked) met(act backend.Action) bool {
	i := slices.Index(a.acts, act)
	if i >= 0 {
		a.acts = a.acts[i+1:]
	}
	return i >= 0
}

// interference is a change to a node that this process did not request.
type interference struct {
	what, command string
	// fatal is set if the change harms the node, so that continuing could report a false violation.
	fatal bool
}

// see processes an event, given its time on the executor's clock (at) and on the runtime's (engineAt). It
// returns the interference or the crash, if any. The caller completes the crash.
func (s *watcher) see(node int, act backend.Action, at, engineAt int64) (other *interference, own *crash) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.of(node)
	switch act {
	case backend.Started:
		a.up, a.ended = true, false
		if !a.met(act) {
			other = &interference{"started", "docker start", false}
		}
	case backend.Signalled:
		a.ended = true
		if !a.met(act) {
			other = &interference{"killed", "docker kill, stop or restart", true}
		}
	case backend.Exited:
		if a.up && (!a.ended || a.stopSignal != 0) {
			own = &crash{
				Crash: harness.Crash{Node: node, At: at}, since: a.last, until: engineAt,
				stopSignal: a.stopSignal, told: make(chan struct{}),
			}
			s.crashes = append(s.crashes, own)
		}
		a.up = false
		a.stopSignal = 0
		a.last = engineAt
	case backend.Paused:
		if !a.met(act) {
			other = &interference{"paused", "docker pause", true}
		}
	case backend.Resumed:
		// To kill a process that is paused the engine resumes it.
		if !a.ended && !slices.Contains(a.acts, backend.Signalled) && !a.met(act) {
			other = &interference{"resumed", "docker unpause", false}
		}
	case backend.Removed:
		if !a.met(act) {
			other = &interference{"removed", "docker rm", true}
		}
	}
	return other, own
}

// awaitCrashLogs waits until the end of the node's process that began at started has been seen, and
// the logs of its crashes have been read. Its container can then be removed. If the events are late by
// more than eventsTimeout, a crash is reported without its log.
func (s *watcher) awaitCrashLogs(ctx context.Context, node int, started int64) error {
	for began := time.Now(); started > 0 && time.Since(began) < eventsTimeout && !s.losses.fatal.Load() && !s.closing.Load(); {
		s.mu.Lock()
		unread := slices.ContainsFunc(s.crashes, func(c *crash) bool { return c.Node == node && !c.read })
		done := s.of(node).last >= started && !unread
		s.mu.Unlock()
		if done {
			break
		}
		if err := s.exec.Sleep(ctx, readyPoll); err != nil {
			return err
		}
	}
	return nil
}
