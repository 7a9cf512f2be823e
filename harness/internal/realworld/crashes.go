//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/linuxsig"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/internal/base/logquote"
	"github.com/assay-chaos/assay/internal/base/parallel"
	"github.com/assay-chaos/assay/internal/domain/logline"
)

// events follows the runtime's events, and turns them into crashes and losses.
type events struct {
	*cluster
	diskFaults *diskFaults
	limits     *limits
	losses     *losses
	watcher    *watcher

	unfollow context.CancelFunc // ends the watching
}

// follow starts watching. The end of ctx does not stop it.
func (ev *events) follow(ctx context.Context) {
	ctx, ev.unfollow = context.WithCancel(context.WithoutCancel(ctx))
	go ev.watch(ctx)
}

// watch follows the runtime's events until the world is closed.
func (ev *events) watch(ctx context.Context) {
	err := ev.runtime.Watch(ctx, ev.see)
	ev.losses.add(true, fmt.Sprintf("the connection to the container engine was lost: %v", err))
}

// see dispatches an event, and ignores those of other runs.
func (ev *events) see(e backend.Event) {
	if ev.closing.Load() {
		return
	}

	use := e.Labels[agent.LabelUse]
	own := e.Labels[agent.LabelRun] == ev.run && (use == "" || use == ev.use)
	switch {
	case e.Action == backend.Disconnected && e.Network == ev.shared:
		go ev.tellDisconnected(e.ID)
	case own && e.Labels[agent.LabelRole] == backend.RoleNode:
		ev.seeNode(e)
	case own:
		ev.seeAgent(e)
	}
}

// seeAgent records a loss if an agent is paused or stopped, which is always external. [agents.mind] detects
// only exits.
func (ev *events) seeAgent(e backend.Event) {
	what, vital := duty(e.Labels[agent.LabelRole], e.Labels[agent.LabelNode])
	switch {
	case e.Action == backend.Paused:
		ev.losses.add(vital, what+" was paused externally (docker pause)")
	case e.Action == backend.Resumed:
		ev.losses.add(false, what+" was resumed externally (docker unpause)")
	case e.Action == backend.Signalled && e.Signal == linuxsig.Stop:
		ev.losses.add(vital, what+" was stopped externally (docker kill --signal STOP)")
	}
}

func (ev *events) seeNode(e backend.Event) {
	number, err := strconv.Atoi(e.Labels[agent.LabelNode])
	if err != nil || ev.check(number) != nil {
		return
	}
	other, own := ev.watcher.see(number, e.Action, ev.exec.Now(), e.At)
	if other != nil {
		blame := func() {
			ev.losses.add(other.fatal, fmt.Sprintf("node %d was %s externally (%s)", number, other.what, other.command))
		}
		if paused, told := e.Action == backend.Paused, time.Now(); paused || e.Action == backend.Resumed {
			ev.watcher.ask(func() {
				if !ev.wasEcho(ev.nodes[number], paused, told) {
					blame()
				}
			})
		} else {
			blame()
		}
	}
	if own != nil {
		go ev.tellCrash(own, e)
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
func (ev *events) tellCrash(c *crash, e backend.Event) {
	defer close(c.told)
	ctx, cancel := context.WithTimeout(context.Background(), tellTimeout)
	defer cancel()
	c.How = "exited with status " + strconv.Itoa(e.ExitCode)
	c.Status, c.Signal = e.ExitCode, signalOf(e.ExitCode)
	o := backend.LogPart{Since: c.since, Until: c.until, Lines: crashLines}
	s, err := ev.runtime.Inspect(ctx, e.ID)
	if err == nil && !s.Running {
		c.How, c.oomKilled = ending(s), s.OOMKilled
	}

	log, err := ev.runtime.ReadLog(ctx, e.ID, o)
	log = logline.Strip(log)
	c.MayBeAbort = mayBeAbort(e.ExitCode, s.Program, log)
	ev.watcher.mu.Lock()
	c.read = true
	ev.watcher.mu.Unlock()
	if err != nil {
		log = fmt.Appendf(log, "(the log could not be read: %v)", err)
	}
	last, text := endOfLog(string(log))
	if last != "" {
		c.How += ": " + last
	}
	c.Log = text
	if c.stopSignal != 0 && !c.stopSignal.Crashed(e.ExitCode, string(log)) {
		c.void = true
		return
	}
	c.Fatal = logquote.Fatal(string(log))
	if c.void = ev.excuseJob(c, e.ExitCode); c.void {
		return
	}

	status := intendedStatus(e.ExitCode, log)
	ev.diskFaults.blameDisk(ctx, c, status)
	ev.limits.blameLimit(c, status)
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
func (ev *events) Crashes(ctx context.Context) ([]harness.Crash, error) {
	err := ev.awaitEvents(ctx)
	ev.watcher.mu.Lock()
	seen, open := slices.Clone(ev.watcher.crashes), slices.Clone(ev.watcher.open)
	ev.watcher.mu.Unlock()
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
func (ev *events) awaitEvents(ctx context.Context) error {
	if ev.losses.fatal.Load() || ev.closing.Load() {
		return nil // no more will come
	}
	ctx, cancel := context.WithTimeout(ctx, eventsTimeout)
	defer cancel()
	errs := parallel.All(len(ev.nodes), func(i int) error {
		for {
			status, _, err := ev.inspect(ctx, ev.nodes[i])
			if err != nil {
				return err
			}
			ev.watcher.mu.Lock()
			up := ev.watcher.of(i).up
			ev.watcher.mu.Unlock()
			if up == status.Up {
				return nil
			}
			if err := ev.exec.Sleep(ctx, eventsPoll); err != nil {
				return fmt.Errorf("the engine has not reported the exit of node %d: %w", i, err)
			}
		}
	})
	return errors.Join(errs...)
}

// tellDisconnected records a loss if a running container was disconnected from the cluster's network. An
// exit also disconnects a container, but [agents.mind] reports that.
func (ev *events) tellDisconnected(id string) {
	ctx, cancel := context.WithTimeout(context.Background(), tellTimeout)
	defer cancel()
	c, err := ev.runtime.Inspect(ctx, id)
	switch {
	case errors.Is(err, backend.ErrNotFound):
	case err != nil:
		ev.losses.add(true, fmt.Sprintf("a container left the cluster's network, "+
			"but the container engine did not report which one: %v", err))
	case c.Running && c.Labels[agent.LabelRun] == ev.run:
		what, _ := duty(c.Labels[agent.LabelRole], c.Labels[agent.LabelNode])
		ev.losses.add(true, what+" was disconnected externally (docker network disconnect)")
	}
}
