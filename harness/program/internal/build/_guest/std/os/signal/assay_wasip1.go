package signal

import (
	"internal/poll"
	"syscall"
)

// The runtime for WebAssembly has no signals. The host applies their default actions, and queues
// those that the program handles.

// sim_signals opens a descriptor that is readable while there are signals.
//
//go:wasmimport sim signals
//go:noescape
func sim_signals(fd *int32) syscall.Errno

// sim_signal returns EAGAIN if there is no signal. It ignores fd.
//
//go:wasmimport sim signal
//go:noescape
func sim_signal(fd int32, number *uint32) syscall.Errno

//go:wasmimport sim sigaction
func sim_sigaction(number, action uint32) (pending uint32)

// The actions of sim_sigaction.
const (
	actDefault = iota
	actIgnore
	actHandle
)

var (
	ignored [numSig]bool
	// undelivered reports whether the host had queued signals when an action was last changed.
	undelivered bool
)

func setAction(sig int, action uint32) {
	if sig < 0 { // not a syscall.Signal
		return
	}

	// As on Linux, only Notify ends the effect of Ignore.
	if action == actDefault && ignored[sig] {
		return
	}
	ignored[sig] = action == actIgnore
	undelivered = sim_sigaction(uint32(sig), action) > 0
}

func enableSignal(sig int)       { setAction(sig, actHandle) }
func disableSignal(sig int)      { setAction(sig, actDefault) }
func ignoreSignal(sig int)       { setAction(sig, actIgnore) }
func signalIgnored(sig int) bool { return ignored[sig] }

// deliverPending lets the channel that Stop is removing receive the signals that arrived before.
// They would otherwise be lost, without having had their default action.
func deliverPending() {
	var number uint32
	for undelivered && sim_signal(-1, &number) == 0 {
		process(syscall.Signal(number))
	}
	undelivered = false
}

func loop() {
	var sysfd int32
	if errno := sim_signals(&sysfd); errno != 0 {
		panic("os/signal: no signals from the simulated host: " + errno.Error())
	}
	fd := poll.FD{Sysfd: int(sysfd)}
	if err := fd.Init("signals", true); err != nil {
		panic("os/signal: " + err.Error())
	}

	for {
		var number uint32
		err := fd.RawRead(func(uintptr) bool { return sim_signal(sysfd, &number) != syscall.EAGAIN })
		if err != nil {
			panic("os/signal: " + err.Error())
		}
		process(syscall.Signal(number))
	}
}
