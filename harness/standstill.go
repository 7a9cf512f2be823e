package harness

import (
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"time"
)

// ErrStandstill means that a simulated run was abandoned because it blocked. The runner calls the
// nodes directly and runs the clients as coroutines, so one that blocks outside the simulation
// stops the whole world, including its clock. The world is then still in use, and must not be
// closed.
var ErrStandstill = errors.New("the simulated world is stalled")

// lookEvery is the real time between two checks for a stalled simulation.
const lookEvery = 30 * time.Second

// watched returns the result of f, or [ErrStandstill] if a client or node blocks f. It reports a stall when two
// consecutive checks find the same goroutine blocked and no call has begun in between. A slow machine does not cause
// that, because its goroutines stay runnable.
func (cs *clients) watched(f func() (*Result, error)) (*Result, error) {
	var result *Result
	var err error
	var ended bool
	runner, done := make(chan string, 1), make(chan struct{})
	go func() {
		defer close(done)
		runner <- goroutine()
		result, err = f()
		ended = true
	}()
	for id, last := <-runner, ""; ; {
		select {
		case <-done:
			if !ended {
				runtime.Goexit() // propagate f's Goexit, as from t.FailNow
			}
			return result, err
		case <-time.After(lookEvery):
		}
		steps := cs.steps.Load()
		who, stack := waiting(id)
		look := fmt.Sprint(steps, " ", who)
		if who != "" && look == last {
			return nil, cs.standstill(who, stack, who == id)
		}
		last = look
	}
}

// goroutine returns the number of the running goroutine.
func goroutine() string {
	var buf [64]byte
	return strings.Fields(string(buf[:runtime.Stack(buf[:], false)]))[1]
}

// waits matches the stack of a goroutine that is blocked outside the simulation.
var waits = regexp.MustCompile(`^goroutine (\d+)[^\[]*\[(chan |select|IO wait|sleep|sync\.|semacquire)`)

// waiting returns the ID and stack of the runner, or of one of its coroutines, if it is blocked outside the simulation.
// Otherwise both are empty.
func waiting(runner string) (id, stack string) {
	buf := make([]byte, 64<<20)
	for stack := range strings.SplitSeq(string(buf[:runtime.Stack(buf, true)]), "\n\n") {
		if m := waits.FindStringSubmatch(stack); m != nil && (m[1] == runner || strings.Contains(stack, " in goroutine "+runner+"\n")) {
			return m[1], stack
		}
	}
	return "", ""
}

// standstill returns an error that names the blocked call: a method of a client, the system or a fault, or a call on
// the runner's own goroutine.
func (cs *clients) standstill(client, stack string, runner bool) error {
	stack, _, _ = strings.Cut(stack, "\ngithub.com/assay-chaos/assay/harness.")
	call, during := called(stack), ""
	if runner {
		call = "a call to a node or to the workload's generator"
	}
	if runner && cs.test.Script != nil {
		call = "the script, or " + call + ","
	}
	if call == "Client.Invoke" { // the runner is blocked too, so the slots are safe to read
		for i := range cs.slots {
			if s := &cs.slots[i]; s.inFlight && s.goroutine == client {
				during = fmt.Sprintf(" for a %v on key %q at node %d",
					s.sent.F, cs.keys()[s.sent.Key], s.node)
			}
		}
	}
	return fmt.Errorf("%w: %s%s does not return, because it is blocked on something outside the simulation, "+
		"such as a channel or a socket; a simulated client or fault may block only in calls to its World, "+
		"and a node must never block\n%s", ErrStandstill, call, during, stack)
}

// outermost matches the method that the last frame of a stack is in.
var outermost = regexp.MustCompile(`\.(\w+)\([^\n(]*\n\t[^\n]*$`)

// called returns the name of the interface method in the outermost frame of a stack.
func called(stack string) string {
	m := outermost.FindStringSubmatch(stack)
	if m == nil {
		return "a call"
	}
	switch m[1] {
	case "Open", "Inspect":
		return "System." + m[1]
	case "Invoke", "InvokeAll", "Close":
		return "Client." + m[1]
	}
	return "Fault." + m[1]
}
