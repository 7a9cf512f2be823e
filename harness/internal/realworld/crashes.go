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

// watcher follows what the engine tells of the nodes' containers, and tells three
// things apart: what this process asked for, what a node did by itself, and what
// somebody else did to it.
type watcher struct {
	mu      sync.Mutex
	nodes   map[int]*asked
	crashes []*crash // by time
	// open are closed when it is known whether an event was somebody else's doing.
	open []chan struct{}
}

// crash is one whose log is being read until told is closed.
type crash struct {
	harness.Crash
	// since and until are when the process before it and this one had ended, by the
	// engine's clock in Unix nanoseconds: all that was logged between is its own. Its
	// start would not do, for the engine notes that when the process is already running.
	since, until int64
	told         chan struct{}
	read         bool // its container is no longer needed; under the watcher's lock
	stopping     bool // it had been asked to stop
	void         bool // it has done so, or the world had lost its disk
}

// asked is what this process wants of one node, and what became of the node.
type asked struct {
	// acts are the changes that were asked for and have not been seen yet, in
	// order. Some never will be: killing who is dead changes nothing.
	acts []backend.Action
	up   bool
	// ended says that somebody asked for the end of the process that runs, or ran
	// last.
	ended    bool
	stopping bool  // by SIGTERM, after which it may still crash
	last     int64 // when a process of it ended last, by the engine's clock; 0 before the first end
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

// ask runs f, which finds out about an event, without holding up those after it.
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

// met says whether an act was expected. The engine does one thing after the other, so
// what was asked for earlier and was not seen has changed nothing.
func (a *asked) met(act backend.Action) bool {
	i := slices.Index(a.acts, act)
	if i >= 0 {
		a.acts = a.acts[i+1:]
	}
	return i >= 0
}

// interference is what somebody else did to a node.
type interference struct {
	what, command string
	// fatal: the node is worse off than the run knows, and whatever it fails to do
	// from now on would be held against it.
	fatal bool
}

// see takes one event, which the engine's clock dates engineAt and the run's at. It
// returns what somebody else has done, or the crash if the node's process ended by
// itself, to be told more of.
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
			own = &crash{Crash: harness.Crash{Node: node, At: at}, since: a.last, until: engineAt, stopping: a.stopping, told: make(chan struct{})}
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

// see takes one event of the engine, which may have to do with another run.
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

// seeAgent notes what keeps an agent from its work without ending it. This process never
// does such a thing, and whoever minds the agent notices only its end.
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

// tellTimeout bounds the questions about one crash.
const tellTimeout = 10 * time.Second

// What a crash keeps of a node's log: so many of its last lines are looked at, and so
// many bytes are kept.
const (
	crashLines  = 5000
	crashLog    = 4000
	crashBefore = 1000 // of them from before the last words
)

// tellCrash reads how a node ended, and what that process had logged by then.
func (w *World) tellCrash(c *crash, e backend.Event) {
	defer close(c.told)
	ctx, cancel := context.WithTimeout(context.Background(), tellTimeout)
	defer cancel()
	c.How = "exited with status " + strconv.Itoa(e.ExitCode)
	o := backend.LogPart{Since: c.since, Until: c.until, Lines: crashLines}
	if s, err := w.runtime.Inspect(ctx, e.ID); err == nil && !s.Running {
		c.How = ending(s)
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
		done := w.watcher.node(node).last >= started && !slices.ContainsFunc(w.watcher.crashes, func(c *crash) bool { return c.Node == node && !c.read })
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

// endOfLog returns the last words in a log, if there are any, and the part to keep: what
// is around them, or the end.
func endOfLog(log string) (last, text string) {
	at, last := harness.LastWords(log)
	if at < 0 {
		return "", log[max(0, len(log)-crashLog):]
	}
	log = log[max(0, at-crashBefore):]
	return last, log[:min(len(log), crashLog)]
}

// Crashes implements [harness.World]. What somebody else did to a node through the
// engine is no crash, but a loss.
func (w *World) Crashes(ctx context.Context) ([]harness.Crash, error) {
	err := w.awaitEvents(ctx)
	w.watcher.mu.Lock()
	seen, open := slices.Clone(w.watcher.crashes), slices.Clone(w.watcher.open)
	w.watcher.mu.Unlock()
	for _, known := range open {
		<-known // so that the losses are complete as well; its own time is bounded
	}
	var crashes []harness.Crash
	for _, c := range seen {
		<-c.told // its own time is bounded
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

// awaitEvents returns when the events that came agree with the nodes' state, so that a
// process which has just ended is not missed.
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
