//go:build !wasip1

package docker

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/docker/docker/api/types/events"
	"github.com/docker/docker/api/types/filters"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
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
	acts []events.Action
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
func (s *watcher) expect(node int, act events.Action) {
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
func (a *asked) met(act events.Action) bool {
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
func (s *watcher) see(node int, act events.Action, at, engineAt int64) (other *interference, own *crash) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.node(node)
	switch act {
	case events.ActionStart:
		a.up, a.ended = true, false
		if !a.met(act) {
			other = &interference{"started", "docker start", false}
		}
	case events.ActionKill:
		a.ended = true
		if !a.met(act) {
			other = &interference{"killed", "docker kill, stop or restart", true}
		}
	case events.ActionDie:
		if a.up && (!a.ended || a.stopping) {
			own = &crash{Crash: harness.Crash{Node: node, At: at}, since: a.last, until: engineAt, stopping: a.stopping, told: make(chan struct{})}
			s.crashes = append(s.crashes, own)
		}
		a.up, a.stopping, a.last = false, false, engineAt
	case events.ActionPause:
		if !a.met(act) {
			other = &interference{"paused", "docker pause", true}
		}
	case events.ActionUnPause:
		// To kill a process that is paused the engine resumes it.
		if !a.ended && !slices.Contains(a.acts, events.ActionKill) && !a.met(act) {
			other = &interference{"resumed", "docker unpause", false}
		}
	case events.ActionDestroy:
		if !a.met(act) {
			other = &interference{"removed", "docker rm", true}
		}
	}
	return other, own
}

// watch follows the engine's events until the world is closed.
func (w *World) watch(ctx context.Context) {
	messages, failed := w.engine.Events(ctx, events.ListOptions{
		Since: "0", // what came before this request is kept by the engine
		// Not by label: the events of a network carry none.
		Filters: filters.NewArgs(
			filters.Arg("type", string(events.ContainerEventType)),
			filters.Arg("type", string(events.NetworkEventType))),
	})
	for {
		select {
		case m := <-messages:
			w.see(m)
		case err := <-failed:
			w.losses.add(true, fmt.Sprintf("the connection to the container engine was lost: %v", err))
			return
		}
	}
}

// see takes one event of the engine, which may have to do with another run.
func (w *World) see(m events.Message) {
	about := m.Actor.Attributes
	switch {
	case w.closing.Load():
	case m.Type == events.NetworkEventType:
		if m.Action == events.ActionDisconnect && strings.TrimPrefix(about["name"], guestPrefix) == w.prefix {
			go w.tellDisconnected(about["container"])
		}
	case about[agent.LabelRun] != w.run:
	case about[agent.LabelRole] == roleNode:
		w.seeNode(m)
	default:
		w.seeAgent(m)
	}
}

// seeAgent notes what keeps an agent from its work without ending it. This process never
// does such a thing, and whoever minds the agent notices only its end.
func (w *World) seeAgent(m events.Message) {
	about := m.Actor.Attributes
	what, vital := duty(about[agent.LabelRole], about[agent.LabelNode])
	switch {
	case m.Action == events.ActionPause:
		w.losses.add(vital, what+" was paused externally (docker pause)")
	case m.Action == events.ActionUnPause:
		w.losses.add(false, what+" was resumed externally (docker unpause)")
	case m.Action == events.ActionKill && about["signal"] == sigStop:
		w.losses.add(vital, what+" was stopped externally (docker kill --signal STOP)")
	}
}

// sigStop is SIGSTOP as the engine's events name it: by Linux's number, whatever this
// process runs on.
const sigStop = "19"

func (w *World) seeNode(m events.Message) {
	number, err := strconv.Atoi(m.Actor.Attributes[agent.LabelNode])
	if err != nil || w.check(number) != nil {
		return
	}
	other, own := w.watcher.see(number, m.Action, w.Now(), m.TimeNano)
	if other != nil {
		blame := func() {
			w.losses.add(other.fatal, fmt.Sprintf("node %d was %s externally (%s)", number, other.what, other.command))
		}
		if paused, told := m.Action == events.ActionPause, time.Now(); paused || m.Action == events.ActionUnPause {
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
		go w.tellCrash(own, m)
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
func (w *World) tellCrash(c *crash, m events.Message) {
	defer close(c.told)
	ctx, cancel := context.WithTimeout(context.Background(), tellTimeout)
	defer cancel()
	c.How = "exited with status " + m.Actor.Attributes["exitCode"]
	o := logPart{since: c.since, until: c.until, lines: crashLines}
	if s, err := w.engine.ContainerInspect(ctx, m.Actor.ID); err == nil && !s.State.Running {
		c.How = ending(s.State)
	}
	log, err := w.engine.readLog(ctx, m.Actor.ID, o)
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
	if status, _ := strconv.Atoi(m.Actor.Attributes["exitCode"]); c.stopping && !harness.Panicked(status, text) {
		c.void = true
		return
	}
	if c.void = w.excuseJob(c, m.Actor.Attributes["exitCode"]); c.void {
		return
	}
	w.blameDisk(ctx, c, m.Actor.Attributes["exitCode"])
	w.blameLimit(c, m.Actor.Attributes["exitCode"])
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

// logTime is a time as the engine's log takes it.
func logTime(unixNano int64) string { return fmt.Sprintf("%d.%09d", unixNano/1e9, unixNano%1e9) }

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
