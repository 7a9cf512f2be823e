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

// lookEvery is how often, in real time, a simulated run is looked at.
const lookEvery = 30 * time.Second

// watched returns what f returns, or that a client or a node keeps f from returning. That is
// certain when two looks find the same one waiting, and no call has begun in between. Where the
// machine is merely slow nothing waits.
func (r *run) watched(f func() (*Result, error)) (*Result, error) {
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
				runtime.Goexit() // as f did, by a t.FailNow
			}
			return result, err
		case <-time.After(lookEvery):
		}
		steps := r.steps.Load()
		who, stack := waiting(id)
		look := fmt.Sprint(steps, " ", who)
		if who != "" && look == last {
			return nil, r.standstill(who, stack, who == id)
		}
		last = look
	}
}

// goroutine returns the number of the running goroutine.
func goroutine() string {
	var buf [64]byte
	return strings.Fields(string(buf[:runtime.Stack(buf[:], false)]))[1]
}

// waits matches the stack of a goroutine that waits for something real.
var waits = regexp.MustCompile(`^goroutine (\d+)[^\[]*\[(chan |select|IO wait|sleep|sync\.|semacquire)`)

// waiting finds what waits for something real, a runner or one of its coroutines, "" if
// neither does.
func waiting(runner string) (id, stack string) {
	buf := make([]byte, 64<<20)
	for stack := range strings.SplitSeq(string(buf[:runtime.Stack(buf, true)]), "\n\n") {
		if m := waits.FindStringSubmatch(stack); m != nil && (m[1] == runner || strings.Contains(stack, " in goroutine "+runner+"\n")) {
			return m[1], stack
		}
	}
	return "", ""
}

// standstill says which call does not return: of a client, the system or a fault, or one that
// the runner itself has made.
func (r *run) standstill(client, stack string, runner bool) error {
	stack, _, _ = strings.Cut(stack, "\ngithub.com/assay-chaos/assay/harness.")
	call, during := called(stack), ""
	if runner {
		call = "a call to a node or to the workload's generator"
	}
	if call == "Client.Invoke" { // whoever invoked it waits, and changes no slot
		for i := range r.slots {
			if s := &r.slots[i]; s.inFlight && s.goroutine == client {
				during = fmt.Sprintf(" for a %v on key %q at node %d", s.sent.F, r.test.Workload.Keys[s.sent.Key], s.node)
			}
		}
	}
	return fmt.Errorf("%w: %s%s does not return, because it is blocked on something outside the simulation, such as a channel or a socket; a simulated client or fault may block only in calls to its World, and a node must never block\n%s", ErrStandstill, call, during, stack)
}

// outermost matches the method that the last frame of a stack is in.
var outermost = regexp.MustCompile(`\.(\w+)\([^\n(]*\n\t[^\n]*$`)

// called names the call of the harness that a stack begins with.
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
