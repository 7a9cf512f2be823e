//go:build !wasip1

package realworld

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/internal/domain/logline"
)

// watcher classifies the events of the nodes' containers as requested changes, crashes or external
// interference.
type watcher struct {
	mu      sync.Mutex
	nodes   map[int]*asked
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
	read         bool // its container is no longer needed; under the watcher's lock
	stopping     bool // it had been asked to stop
	oomKilled    bool // according to the runtime
	void         bool // not a crash: a clean stop, a job, or a lost disk
}

// asked holds the requested changes and the observed state of one node.
type asked struct {
	// acts are the requested changes that have not been observed yet, in order. Some never will be:
	// killing a stopped container emits no event.
	acts []backend.Action
	up   bool
	// ended is set if the latest process was signalled through the runtime.
	ended    bool
	stopping bool  // by SIGTERM, after which it may still crash
	last     int64 // the latest exit, on the runtime's clock; 0 if there was none
}

func (s *watcher) node(n int) *asked {
	if s.nodes[n] == nil {
		s.nodes[n] = &asked{}
	}
	return s.nodes[n]
}

// expect must be called before the engine is asked to do something to a node.
func (s *watcher) expect(node int, act backend.Action) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.node(node)
	a.acts = append(a.acts, act)
}

// expectStop must be called before a node is sent SIGTERM.
func (s *watcher) expectStop(node int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.node(node).stopping = true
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
	a := s.node(node)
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
		if a.up && (!a.ended || a.stopping) {
			own = &crash{
				Crash: harness.Crash{Node: node, At: at}, since: a.last, until: engineAt,
				stopping: a.stopping, told: make(chan struct{}),
			}
			s.crashes = append(s.crashes, own)
		}
		a.up, a.stopping, a.last = false, false, engineAt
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

// watch follows the runtime's events until the world is closed.
func (w *World) watch(ctx context.Context) {
	err := w.runtime.Watch(ctx, w.see)
	w.losses.add(true, fmt.Sprintf("the connection to the container engine was lost: %v", err))
}

// see dispatches an event, and ignores those of other runs.
func (w *World) see(e backend.Event) {
	switch {
	case w.closing.Load():
	case e.Action == backend.Disconnected:
		if e.Network == w.prefix {
			go w.tellDisconnected(e.ID)
		}
	case e.Labels[agent.LabelRun] != w.run:
	case e.Labels[agent.LabelRole] == backend.RoleNode:
		w.seeNode(e)
	default:
		w.seeAgent(e)
	}
}

// seeAgent records a loss if an agent is paused or stopped, which is always external. [World.mind] detects
// only exits.
func (w *World) seeAgent(e backend.Event) {
	what, vital := duty(e.Labels[agent.LabelRole], e.Labels[agent.LabelNode])
	switch {
	case e.Action == backend.Paused:
		w.losses.add(vital, what+" was paused externally (docker pause)")
	case e.Action == backend.Resumed:
		w.losses.add(false, what+" was resumed externally (docker unpause)")
	case e.Action == backend.Signalled && e.Signal == backend.SigStop:
		w.losses.add(vital, what+" was stopped externally (docker kill --signal STOP)")
	}
}

func (w *World) seeNode(e backend.Event) {
	number, err := strconv.Atoi(e.Labels[agent.LabelNode])
	if err != nil || w.check(number) != nil {
		return
	}
	other, own := w.watcher.see(number, e.Action, w.Now(), e.At)
	if other != nil {
		blame := func() {
			w.losses.add(other.fatal, fmt.Sprintf("node %d was %s externally (%s)", number, other.what, other.command))
		}
		if paused, told := e.Action == backend.Paused, time.Now(); paused || e.Action == backend.Resumed {
			w.watcher.ask(func() {
				if !w.wasEcho(w.nodes[number], paused, told) {
					blame()
				}
			})
		} else {
			blame()
		}
	}
	if own != nil {
		go w.tellCrash(own, e)
	}
}

// tellTimeout bounds the queries that investigate one event.
const tellTimeout = 10 * time.Second

// A crash report examines the last crashLines lines of the log, and keeps crashLog bytes.
const (
	crashLines  = 5000
	crashLog    = 4000
	crashBefore = 1000 // bytes that precede the fatal message
)

// tellCrash completes a crash with its exit status, log and cause.
func (w *World) tellCrash(c *crash, e backend.Event) {
	defer close(c.told)
	ctx, cancel := context.WithTimeout(context.Background(), tellTimeout)
	defer cancel()
	c.How = "exited with status " + strconv.Itoa(e.ExitCode)
	c.Status, c.Signal = e.ExitCode, signalOf(e.ExitCode)
	o := backend.LogPart{Since: c.since, Until: c.until, Lines: crashLines}
	if s, err := w.runtime.Inspect(ctx, e.ID); err == nil && !s.Running {
		c.How, c.oomKilled = ending(s), s.OOMKilled
	}
	log, err := w.runtime.ReadLog(ctx, e.ID, o)
	log = logline.Strip(log)
	w.watcher.mu.Lock()
	c.read = true
	w.watcher.mu.Unlock()
	if err != nil {
		log = fmt.Appendf(log, "(the log could not be read: %v)", err)
	}
	last, text := endOfLog(string(log))
	if last != "" {
		c.How += ": " + last
	}
	c.Log = text
	if c.stopping && !harness.Panicked(e.ExitCode, text) {
		c.void = true
		return
	}
	if c.void = w.excuseJob(c, e.ExitCode); c.void {
		return
	}
	w.blameDisk(ctx, c, e.ExitCode)
	w.blameLimit(c, e.ExitCode)
}

// awaitCrashLogs waits until the end of the node's process that began at started has been seen, and
// the logs of its crashes have been read. Its container can then be removed. If the events are late by
// more than eventsTimeout, a crash is reported without its log.
func (w *World) awaitCrashLogs(ctx context.Context, node int, started int64) error {
	for began := time.Now(); started > 0 && time.Since(began) < eventsTimeout && !w.losses.fatal.Load() && !w.closing.Load(); {
		w.watcher.mu.Lock()
		unread := slices.ContainsFunc(w.watcher.crashes, func(c *crash) bool { return c.Node == node && !c.read })
		done := w.watcher.node(node).last >= started && !unread
		w.watcher.mu.Unlock()
		if done {
			break
		}
		if err := w.Sleep(ctx, readyPoll); err != nil {
			return err
		}
	}
	return nil
}

// endOfLog returns a log's fatal message and the text around it. Without such a message, text is the end
// of the log.
func endOfLog(log string) (last, text string) {
	at, last := harness.LastWords(log)
	if at < 0 {
		return "", log[max(0, len(log)-crashLog):]
	}
	log = log[max(0, at-crashBefore):]
	return last, log[:min(len(log), crashLog)]
}

// Crashes implements [harness.World]. External interference with a node through the engine is reported by
// [World.Losses] instead.
func (w *World) Crashes(ctx context.Context) ([]harness.Crash, error) {
	err := w.awaitEvents(ctx)
	w.watcher.mu.Lock()
	seen, open := slices.Clone(w.watcher.crashes), slices.Clone(w.watcher.open)
	w.watcher.mu.Unlock()
	for _, known := range open {
		<-known // completes the losses; bounded by tellTimeout
	}
	var crashes []harness.Crash
	for _, c := range seen {
		<-c.told // tellCrash has a timeout
		if !c.void {
			crashes = append(crashes, c.Crash)
		}
	}
	return crashes, err
}

// eventsTimeout is how long the engine's events may lag behind its state.
const (
	eventsTimeout = 5 * time.Second
	eventsPoll    = 50 * time.Millisecond
)

// awaitEvents waits until the observed events agree with the nodes' state, so that a recent exit is not
// missed.
func (w *World) awaitEvents(ctx context.Context) error {
	if w.losses.fatal.Load() || w.closing.Load() {
		return nil // no more will come
	}
	ctx, cancel := context.WithTimeout(ctx, eventsTimeout)
	defer cancel()
	tasks := make([]func() error, len(w.nodes))
	for i, n := range w.nodes {
		tasks[i] = func() error {
			for {
				status, _, err := w.inspect(ctx, n)
				if err != nil {
					return err
				}
				w.watcher.mu.Lock()
				up := w.watcher.node(i).up
				w.watcher.mu.Unlock()
				if up == status.Up {
					return nil
				}
				if err := w.Sleep(ctx, eventsPoll); err != nil {
					return fmt.Errorf("the engine has not reported the exit of node %d: %w", i, err)
				}
			}
		}
	}
	return all(tasks...)
}
