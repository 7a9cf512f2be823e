package stack

import (
	"regexp"
	"runtime"
	"strings"
)

// Goroutine returns the ID of the running goroutine.
func Goroutine() string {
	var buf [64]byte
	return strings.Fields(string(buf[:runtime.Stack(buf[:], false)]))[1]
}

// blocked matches the trace of a goroutine that waits for a channel, a lock, a timer or I/O. A coroutine that has
// yielded to the simulation is in none of these states.
var blocked = regexp.MustCompile(`^goroutine (\d+)[^\[]*\[(chan |select|IO wait|sleep|sync\.|semacquire)`)

// Blocked returns the ID and the trace of the goroutine parent, or of one that it has started, if that goroutine is
// blocked outside the simulation. Otherwise both are empty.
func Blocked(parent string) (id, trace string) {
	buf := make([]byte, 64<<20)
	for trace := range strings.SplitSeq(string(buf[:runtime.Stack(buf, true)]), "\n\n") {
		m := blocked.FindStringSubmatch(trace)
		if m != nil && (m[1] == parent || strings.Contains(trace, " in goroutine "+parent+"\n")) {
			return m[1], trace
		}
	}
	return "", ""
}

// lastFrame matches the function of the last frame of a trace.
var lastFrame = regexp.MustCompile(`\.(\w+)\([^\n(]*\n\t[^\n]*$`)

// Outermost returns the unqualified name of the function in the last frame of a trace, or "" if there is no frame.
func Outermost(trace string) string {
	if m := lastFrame.FindStringSubmatch(trace); m != nil {
		return m[1]
	}
	return ""
}
