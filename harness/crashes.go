package harness

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// crashLog adds to the world's crashes the excuses that only the run knows. It is safe for concurrent use.
type crashLog struct {
	*env
	roster *roster
	fences fenceLog

	mu      sync.Mutex
	excused []Crash // by a total outage
}

// all returns the world's crashes, with [Crash.Outage], [Crash.Reconfigured] and [Crash.Fenced] set.
func (cl *crashLog) all(ctx context.Context) ([]Crash, error) {
	all, err := cl.world.Crashes(ctx)
	all = slices.Clone(all)
	cl.mu.Lock()
	defer cl.mu.Unlock()
	for i, c := range all {
		all[i].Outage = slices.ContainsFunc(cl.excused, func(e Crash) bool { return e.Node == c.Node && e.At == c.At })
	}
	for i, c := range all {
		all[i].Reconfigured = !c.Excused() && !panicked(c) && !bySignal(c) && cl.roster.changing(c.Node, c.At-cl.start)
	}
	for i, c := range all {
		if !c.Excused() && orderly(c) {
			all[i].Fenced = cl.fences.of(c.Node, c.At-cl.start, cl.test.ForbiddenFences)
		}
	}
	return all, err
}

// excuseExits marks the exits of the processes that were started during the outage and before the
// actions replaced them. A panic is still a crash.
func (cl *crashLog) excuseExits(ctx context.Context, since int64, until map[int]int64) {
	crashes, _ := cl.world.Crashes(ctx) // the run manifest reports the error
	cl.mu.Lock()
	defer cl.mu.Unlock()
	for _, c := range crashes {
		end, watched := until[c.Node]
		if at := c.At - cl.start; watched && since <= at && at <= end && !c.Excused() && !panicked(c) {
			cl.excused = append(cl.excused, c)
		}
	}
}

// crashedForGood reports whether a node has crashed since the given time, and will not be restarted.
func (cl *crashLog) crashedForGood(ctx context.Context, node int, since int64) bool {
	crashes, _ := cl.all(ctx) // the run manifest reports the error
	return slices.ContainsFunc(crashes, func(c Crash) bool {
		final := c.DiskError == "" && c.OutOf == "" && !c.Outage && !c.Reconfigured && c.Fenced == ""
		return final && c.Node == node && c.At-cl.start >= since
	})
}

// lostForGood returns the members that have crashed and are down. Once all faults are healed, nothing restarts
// them, so a brief run does not wait for them.
func (cl *crashLog) lostForGood(ctx context.Context) (nodes []int) {
	if !cl.test.Brief {
		return nil
	}
	crashes, _ := cl.all(ctx) // the run manifest reports the error
	for _, c := range crashes {
		if s, err := cl.world.Status(ctx, c.Node); err == nil && !s.Up && (c.Damaged || !c.Excused()) {
			nodes = append(nodes, c.Node)
		}
	}
	return nodes
}

// uncaught matches a recovered runtime error of Go, and a panic or an exception in other languages. These end a process
// with an ordinary exit status.
var uncaught = regexp.MustCompile(
	`runtime error: |panicked at |Traceback \(most recent call last\)|Exception in thread "|Unhandled exception|\nNode\.js v\d`)

// orderly reports whether a process chose to exit.
func orderly(c Crash) bool {
	return !panicked(c) && !bySignal(c) && !Unintended([]byte(c.Log)) && !uncaught.MatchString(c.Log)
}

func panicked(c Crash) bool {
	at, line := LastWords(c.Log)
	return c.Panicked || (at >= 0 && !strings.HasPrefix(line, "SIG"))
}

// bySignal reports whether a signal, such as SIGSEGV or SIGABRT, ended the process. SIGINT and SIGTERM do not count,
// because a procedure may stop a node with them.
func bySignal(c Crash) bool {
	const sigint, sigterm = 2, 15
	_, line := LastWords(c.Log)
	fatal := c.Signal != 0 && c.Signal != sigint && c.Signal != sigterm
	return fatal || strings.HasPrefix(line, "SIG")
}
