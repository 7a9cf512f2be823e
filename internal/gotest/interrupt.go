package gotest

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"

	"github.com/assay-chaos/assay/internal/run/experiment"
)

var errInterrupted = errors.New("the test was interrupted")

// interrupted means that a signal has ended a run in real time, so no further one may begin.
var interrupted atomic.Bool

// onSignal calls react if a signal would end the process before stop is called, and delays its effect until react
// returns. The process ends after the last of several such functions.
func onSignal(react func()) (stop func()) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)

	ended := make(chan struct{})
	go func() {
		defer close(ended)
		received, ok := <-signals
		if !ok {
			return
		}
		react()

		// The signal now has its usual effect. Windows cannot send it.
		signal.Stop(signals)
		if self, err := os.FindProcess(os.Getpid()); err != nil || self.Signal(received) != nil {
			os.Exit(1)
		}
	}()

	return func() {
		signal.Stop(signals)
		close(signals)
		<-ended
	}
}

// removingOnSignal calls work, which executes runs in a world. A signal cancels runs in real time, and ends the process
// only after they have removed their containers and processes.
func removingOnSignal(ctx context.Context, world string, work func(context.Context) error) error {
	if experiment.Simulated(world) {
		return work(ctx)
	}
	if interrupted.Load() {
		return errInterrupted
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	removed := make(chan struct{})
	stop := onSignal(func() {
		interrupted.Store(true)
		cancel()
		<-removed
	})
	defer stop()
	defer close(removed)

	err := work(ctx)
	if interrupted.Load() {
		return errInterrupted
	}
	return err
}
