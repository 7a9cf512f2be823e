package harness

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness/history"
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
// actions replaced them.
func (cl *crashLog) excuseExits(ctx context.Context, since int64, until map[int]int64) {
	crashes, _ := cl.world.Crashes(ctx) // the run manifest reports the error
	cl.mu.Lock()
	defer cl.mu.Unlock()
	for _, c := range crashes {
		end, watched := until[c.Node]
		if at := c.At - cl.start; watched && since <= at && at <= end && mayLackCluster(c) {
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

// faulted reports whether the processor refused an instruction of the process. SIGTRAP does not count, because the
// abort of a container's first process ends with it on arm64.
func faulted(c Crash) bool {
	const sigill, sigbus, sigfpe, sigsegv = 4, 7, 8, 11
	switch c.Signal {
	case sigill, sigbus, sigfpe, sigsegv:
		return !c.MayBeAbort
	}

	// The Go runtime names the signal, and then exits with an ordinary status.
	_, line := LastWords(c.Log)
	name, _, _ := strings.Cut(line, ":")
	return slices.Contains([]string{"SIGILL", "SIGBUS", "SIGFPE", "SIGSEGV"}, name)
}

// redactCrash removes the secrets from the texts of a crash.
func (e *env) redactCrash(c *Crash) {
	c.How = e.secrets.Text(c.How)
	c.Log = e.secrets.Text(c.Log)
	c.Fatal = e.secrets.Text(c.Fatal)
}

const (
	// skewGrace is how long a clock fault counts after its end, which is another jump. Isolation has no grace period,
	// because many bugs end a node just when it rejoins.
	skewGrace = int64(time.Second)
	// leastAbsence is how long a process must have run beside a stopped peer before that peer counts as unreachable.
	leastAbsence = int64(time.Second)
)

// fenceLog records faults, to determine the [Fence] of a node at any time. It is safe for concurrent use.
type fenceLog struct {
	mu     sync.Mutex
	faults []*fenceFault
}

type fenceFault struct {
	history.Fault
	traits  Traits
	members []int // when it began
}

// begin records a fault, and returns a function that records its end.
func (l *fenceLog) begin(f history.Fault, traits Traits, members []int) (end func(at int64)) {
	f.End = history.Never
	entry := &fenceFault{f, cmp.Or(traits, unrecordedTraits(&f, "")), slices.Clone(members)}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.faults = append(l.faults, entry)
	return func(at int64) {
		l.mu.Lock()
		defer l.mu.Unlock()
		entry.End = at
	}
}

// asCut returns the record of a fault, with a partition in place of links that a node cannot distinguish from cut ones.
func asCut(f Fault, record history.Fault) history.Fault {
	if severs(f) {
		record.Partition = &history.Partition{Links: record.Impaired}
	}
	return record
}

// severs reports whether a fault impairs links so much that they seem to be cut.
func severs(f Fault) bool {
	link, ok := f.(interface{ severs() bool })
	return ok && link.severs()
}

// started returns when the last kill of a node up to the time at was healed. It is later than at during a kill.
func (l *fenceLog) started(node int, at int64) (started int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, f := range l.faults {
		if f.Start <= at && f.traits.Any(Kills) && slices.Contains(f.Nodes, node) {
			started = max(started, f.End)
		}
	}
	return started
}

// partitionedSince reports whether a fault that spares the clients has cut links at any moment after a time.
func (l *fenceLog) partitionedSince(at int64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	return slices.ContainsFunc(l.faults, func(f *fenceFault) bool {
		return f.Partition != nil && f.End > at && !slices.ContainsFunc(f.Partition.Links, Link.OfClients)
	})
}

// of returns a condition of a node at a time that is not forbidden, or "" if the node has no such reason to stop.
func (l *fenceLog) of(node int, at int64, forbidden []Fence) Fence {
	started := min(l.started(node, at), at)
	l.mu.Lock()
	defer l.mu.Unlock()
	var members, skewed, unhealthy, unreachable []int
	for _, f := range l.faults {
		if f.Start > at || f.End < max(started, at-skewGrace) {
			continue
		}
		members = f.members
		var lost []int
		switch {
		case f.Partition != nil:
			lost = peersOver(f.Partition.Links, node)
		case f.Impaired != nil:
			unhealthy = append(unhealthy, peersOver(f.Impaired, node)...)
		case f.traits.Any(SkewsClock | SkewsTimers):
			skewed = append(skewed, f.Nodes...)
		case f.traits.Any(Kills|Pauses) && at-max(f.Start, started) >= leastAbsence:
			lost = f.Nodes
		default:
			unhealthy = append(unhealthy, f.Nodes...)
		}
		unhealthy = append(unhealthy, lost...)
		if at <= f.End {
			unreachable = append(unreachable, lost...)
		}
	}
	majorityWithout := func(peers []int) bool {
		left := slices.DeleteFunc(slices.Clone(members), func(n int) bool { return n != node && slices.Contains(peers, n) })
		return 2*len(left) > len(members)
	}
	outvoted := skewed != nil && !majorityWithout(slices.Concat(skewed, unhealthy))
	isolated := unreachable != nil && !majorityWithout(unreachable)
	switch {
	case (outvoted || slices.Contains(skewed, node)) && !slices.Contains(forbidden, FenceClock):
		return FenceClock
	case isolated && !slices.Contains(forbidden, FenceIsolation):
		return FenceIsolation
	}
	return ""
}

// peersOver returns the other ends of those links that begin or end at a node.
func peersOver(links []Link, node int) (peers []int) {
	for _, l := range links {
		switch node {
		case l.From:
			peers = append(peers, l.To)
		case l.To:
			peers = append(peers, l.From)
		}
	}
	return peers
}

// The rest of this file restarts the nodes that have stopped themselves, as a supervisor would; see
// [Crash.Fenced].

// fencedNodes returns the members that have stopped themselves, are still down, and are not held down by a fault.
func (in *injector) fencedNodes(ctx context.Context) (nodes []int) {
	crashes, _ := in.crashes.all(ctx) // the run manifest reports the error
	waiting := map[int]bool{}
	for _, c := range crashes {
		waiting[c.Node] = c.Fenced != "" && in.crashes.fences.started(c.Node, in.now()) != history.Never
	}
	for _, n := range in.roster.members() {
		if !waiting[n] {
			continue
		}
		if s, err := in.status(ctx, n); err == nil && !s.Up {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// revive starts nodes that are down, and returns them. One that another fault still affects may stop again.
func (in *injector) revive(ctx context.Context, nodes []int) []int {
	for _, n := range nodes {
		end := in.crashes.fences.begin(history.Fault{Nodes: []int{n}, Start: in.now()}, Kills, in.roster.members())
		if err := in.step(ctx, func(ctx context.Context) error { return in.world.Start(ctx, n) }); err != nil {
			in.warn("node %d stopped under a fault, and could not be restarted: %s", n, in.errorText(err))
		}
		end(in.now())
	}
	in.epochs.advance(nodes)
	return nodes
}

// reviveAfter ends the fences of an episode that was just undone, and revives the nodes.
func (in *injector) reviveAfter(ctx context.Context, e *episode) {
	now := in.now()
	e.endFence(now)
	var fences []Fence
	for _, n := range in.roster.members() {
		if fence := in.crashes.fences.of(n, now, in.test.ForbiddenFences); fence != "" {
			fences = append(fences, fence)
		}
	}
	if slices.Contains(fences, FenceClock) {
		in.grace.Store(&gracePeriod{e.faultID(), now + skewGrace})
	}

	killed := func(node int) bool { return in.crashes.fences.started(node, now) == history.Never }
	down := slices.DeleteFunc(slices.Clone(e.restarted), killed)
	if fences != nil { // otherwise asking a container engine would only delay the run
		down = append(down, in.fencedNodes(ctx)...)
	}
	if len(down) > 0 {
		e.revived = in.revive(ctx, down)
	}
}

// gracePeriod is the [skewGrace] of a fault.
type gracePeriod struct {
	fault int
	end   int64
}

// reviveLate revives the nodes that stopped in the latest grace period, if that ends by the given time.
func (in *injector) reviveLate(ctx context.Context, by int64) {
	g := in.grace.Load()
	if g == nil || g.end >= by || !in.grace.CompareAndSwap(g, nil) {
		return
	}
	if in.world.Cooperative() && in.fencedNodes(ctx) == nil {
		return // a task would change the schedule
	}
	in.spawn(in.faultCtx, func(ctx context.Context) {
		reviving := in.now()
		uncancelled := context.WithoutCancel(ctx)
		nodes := in.revive(uncancelled, in.fencedNodes(uncancelled))
		in.ready.awaitRejoin(ctx, nodes, g.fault, in.now(), reviving, in.now(), in.outage.lastEnded)
	})
}

// verifyEffect is verify for a fault in force. The clock of a node that has stopped itself cannot be read, so the exit
// is the evidence.
func (in *injector) verifyEffect(ctx context.Context, e *episode, prove verification) (string, error) {
	evidence, err := in.verify(ctx, e, prove)
	if err == nil || !e.Traits.Any(SkewsClock|SkewsTimers) {
		return evidence, err
	}
	crashes, _ := in.crashes.all(ctx) // the run manifest reports the error
	for _, c := range crashes {
		if c.Fenced == FenceClock && slices.Contains(e.injected.Nodes(), c.Node) && c.At-in.start >= e.started {
			return fmt.Sprintf("n%d stopped itself while its clock was skewed", c.Node), nil
		}
	}
	return evidence, err
}
