//go:build !wasip1

package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/docker/docker/api/types/container"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// statusKilled is the exit status that the engine reports after SIGKILL.
const statusKilled = 128 + sigKill

// Signals have the numbers of Linux, whatever this process runs on.
const (
	sigKill  = 9
	sigTerm  = 15
	sigRTMin = 34
	sigRTMax = 64
)

// signalNames begins with signal 1.
var signalNames = strings.Fields("HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT " +
	"CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS")

// signalName returns the name by which engines know a signal, without "SIG".
func signalName(signal int) string {
	switch {
	case signal <= len(signalNames):
		return signalNames[signal-1]
	case signal == sigRTMin:
		return "RTMIN"
	case signal == sigRTMax:
		return "RTMAX"
	case signal <= (sigRTMin+sigRTMax)/2:
		return fmt.Sprintf("RTMIN%+d", signal-sigRTMin)
	}
	return fmt.Sprintf("RTMAX%+d", signal-sigRTMax)
}

// stopSignal returns the signal that asks a container to end. Its image gives a name or a number.
func stopSignal(c *container.Config) (int, error) {
	if c == nil {
		return sigTerm, nil
	}
	given := cmp.Or(c.StopSignal, c.Labels[labelStopSignal], "TERM")
	name := strings.TrimPrefix(strings.ToUpper(given), "SIG")
	for signal := 1; signal <= sigRTMax; signal++ {
		reserved := signal > len(signalNames) && signal < sigRTMin // for the C library
		if !reserved && (name == signalName(signal) || name == strconv.Itoa(signal)) {
			return signal, nil
		}
	}
	return 0, fmt.Errorf("the STOPSIGNAL of its image or container is %q, which is not a Linux signal", given)
}

// Terminate implements [harness.World]. It sends the image's STOPSIGNAL, or SIGTERM, to the main process.
// That is process 1 of its namespace, which gets only the signals that it has asked for.
// If ctx is done first, the grace period is cut short.
func (w *World) Terminate(ctx context.Context, number int, grace, lease time.Duration) (harness.Ending, error) {
	n, unlock, err := w.lock(number)
	if err != nil {
		return harness.Ending{}, err
	}
	defer unlock()
	e, err := w.terminate(ctx, n, grace, lease)
	if err != nil {
		return e, fmt.Errorf("stop node %d: %w", number, err)
	}
	return e, nil
}

func (w *World) terminate(ctx context.Context, n *member, grace, lease time.Duration) (e harness.Ending, err error) {
	if err := checkLease(lease); err != nil {
		return e, err
	}
	s, pid, err := w.inspect(ctx, n)
	if err != nil {
		return e, err
	}
	if !s.Up {
		return e, errors.New("it has no process")
	}
	c, err := w.engine.ContainerInspect(ctx, n.id())
	if err != nil {
		return e, err
	}
	signal, err := stopSignal(c.Config)
	if err != nil {
		return e, err
	}
	// This can be asked only while the process is there, and matters only if it stays.
	var heeds bool
	heedsErr := w.host.call(ctx, agent.OpHeeds, agent.HeedsArgs{PID: pid, Signal: signal}, &heeds)

	n.paused.end()
	defer n.killed.set(n, lease, w.heal(n, "start", func(ctx context.Context) error { return w.start(ctx, n) }))
	asked := w.askToEnd(ctx, n, signal, grace)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), healTimeout)
	defer cancel()
	if err := errors.Join(asked, w.kill(ctx, n)); err != nil {
		return e, err
	}
	if c, err = w.engine.ContainerInspect(ctx, n.id()); err != nil {
		return e, err
	}
	if signal != sigTerm {
		e.Signal = "SIG" + signalName(signal)
	}
	if c.State.ExitCode != statusKilled || signal == sigKill {
		e.How, e.Signalled = ending(c.State), true
		return e, nil
	}
	e.How, e.Signalled = "was killed after "+textfmt.Span(grace), heeds
	if !heeds {
		e.How = "had no handler for it and " + e.How
	}
	return e, heedsErr
}

// askToEnd sends the signal, and waits until the process is gone or the grace period is over.
func (w *World) askToEnd(ctx context.Context, n *member, signal int, grace time.Duration) error {
	w.watcher.expectStop(n.number)
	if err := w.signal(ctx, n, signalName(signal)); err != nil {
		return err
	}
	period, cancel := context.WithTimeout(ctx, grace)
	defer cancel()
	err := w.awaitEnd(period, n)
	if err != nil && period.Err() != nil {
		return ctx.Err()
	}
	return err
}
