package backend

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// A Signal is a signal number of Linux, whichever system this process runs on.
type Signal int

// Signals that the worlds send or recognize.
const (
	SigKill Signal = 9
	SigTerm Signal = 15
	SigStop Signal = 19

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

// ParseStopSignal parses the name or number of a signal. The empty string means [SigTerm].
func ParseStopSignal(given string) (Signal, error) {
	name := strings.TrimPrefix(strings.ToUpper(cmp.Or(given, "TERM")), "SIG")
	for signal := 1; signal <= sigRTMax; signal++ {
		reserved := signal > len(signalNames) && signal < sigRTMin // for the C library
		if !reserved && (name == Signal(signal).Name() || name == strconv.Itoa(signal)) {
			return Signal(signal), nil
		}
	}
	return 0, fmt.Errorf("the STOPSIGNAL of its image or container is %q, which is not a Linux signal", given)
}
