// Package linuxsig names the signals of Linux, and decides for all worlds whether a process that was sent one has crashed.
package linuxsig

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness"
)

// A Signal is a signal number of Linux, whichever system this process runs on.
type Signal int

// Signals that the worlds send or recognize.
const (
	Kill Signal = 9
	Term Signal = 15
	Stop Signal = 19

	sigRTMin = 34
	sigRTMax = 64
)

// signalNames begins with signal 1.
var signalNames = strings.Fields("HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT " +
	"CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS")

// Name returns the name of a valid signal, without "SIG".
func (s Signal) Name() string {
	signal := int(s)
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

// ParseStop parses the name or number of a stop signal. The empty string means [Term].
func ParseStop(given string) (Signal, error) {
	name := strings.TrimPrefix(strings.ToUpper(cmp.Or(given, "TERM")), "SIG")
	for signal := 1; signal <= sigRTMax; signal++ {
		reserved := signal > len(signalNames) && signal < sigRTMin // for the C library
		if !reserved && (name == Signal(signal).Name() || name == strconv.Itoa(signal)) {
			return Signal(signal), nil
		}
	}
	return 0, fmt.Errorf("the STOPSIGNAL of its image or container is %q, which is not a Linux signal", given)
}

// InEnding returns the signal as [harness.Ending].Signal has it.
func (s Signal) InEnding() string {
	if s == Term {
		return ""
	}
	return "SIG" + s.Name()
}

// Crashed reports whether a process that was asked to stop with the signal has panicked instead.
//
// The Go runtime answers SIGQUIT and some other signals with a line that names the signal, the stacks of all
// goroutines, and the exit status of a panic. That is the requested end, so such a line does not count.
func (s Signal) Crashed(status int, log string) bool {
	announcement := "SIG" + s.Name() + ": "
	var rest strings.Builder
	for line := range strings.Lines(log) {
		if !strings.HasPrefix(line, announcement) {
			rest.WriteString(line)
		}
	}
	return harness.Panicked(status, rest.String())
}
