package harness

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// outage tracks the total outages of a system that needs an action to recover from them; see
// [Action.AfterOutage]. They are detected at run time, because overlapping faults can add up to one.
// The tasks of the faults share it.
type outage struct {
	actions []Action        // nil: the system needs none, and nothing is tracked
	user    context.Context // the run's context; done if the user interrupts the run
	begin   int64           // of the fault phase

	mu      sync.Mutex
	active  int   // faults in force that the actions have to wait for
	open    bool  // all nodes were down, and the actions have not finished
	claimed bool  // a task is about to perform them
	since   int64 // from when processes may exit for lack of a cluster
	ended   int64 // when the latest outage was closed
	excused []Crash
	planned []PlannedFault
}

func (o *outage) locked(f func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	f()
}

func (o *outage) performed() (all []PlannedFault) {
	o.locked(func() { all = slices.Clone(o.planned) })
	return all
}

func (o *outage) lastEnded() (at int64) {
	o.locked(func() { at = o.ended })
	return at
}

// tracks reports whether a fault and the actions exclude each other. Actions reach the nodes over
// the clients' links.
func (o *outage) tracks(f Fault) bool {
	_, changes := f.(Reconfiguration) // it may need a working cluster in order to end
	return o.actions != nil && !changes && (!onLinks(f) || StrikesClients(f))
}

// watchOutages prepares for the fault phase.
func (r *run) watchOutages(ctx context.Context, begin int64) {
	r.outage.user, r.outage.begin = ctx, begin
	for _, a := range ActionsOf(r.world.System()) {
		if a.AfterOutage {
			r.outage.actions = append(r.outage.actions, a)
		}
	}
}

// awaitOutage polls until a condition on the outage holds. It reports false if ctx is done first.
func (r *run) awaitOutage(ctx context.Context, condition func(*outage) bool) bool {
	for {
		var met bool
		if r.outage.locked(func() { met = condition(&r.outage) }); met {
			return true
		}
		if r.world.Sleep(ctx, time.Duration(overPoll)) != nil {
			return false
		}
	}
}

// admit delays a fault until no outage is open. It reports false if the run ends first.
func (r *run) admit(ctx context.Context, f Fault) bool {
	admitted := !r.reached(r.test.Cutoff.Faults)
	if !admitted || !r.outage.tracks(f) {
		return admitted
	}
	return r.awaitOutage(ctx, func(o *outage) bool {
		if admitted = !o.open && !r.reached(r.test.Cutoff.Faults); admitted {
			o.active++
		}
		return !o.open
	}) && admitted
}

// noteOutage opens an outage if all nodes that serve clients are down. It is called just before a fault is healed, with
// the time at which the fault began.
func (r *run) noteOutage(ctx context.Context, f Fault, started int64) {
	if !r.outage.tracks(f) || onLinks(f) {
		return
	}
	since := started // a kill loop starts processes while it is in force
	for _, n := range r.roster.serving() {
		if s, err := r.status(ctx, n); err != nil || s.Up {
			return
		}
		if !slices.Contains(f.Nodes(), n) {
			since = r.now()
		}
	}
	r.outage.locked(func() {
		if o := &r.outage; !o.open {
			o.open, o.since = true, since
		}
	})
}

// endOutage is called when a fault was healed. If an outage is open, endOutage returns true once
// the other faults on nodes are healed too, and the actions have been performed.
func (r *run) endOutage(ctx context.Context, f Fault) (wasOpen bool) {
	if !r.outage.tracks(f) {
		return false
	}
	o, mine := &r.outage, false
	o.locked(func() {
		o.active--
		wasOpen, mine = o.open, o.open && !o.claimed
		o.claimed = o.open
	})
	if !mine {
		r.awaitOutage(ctx, func(o *outage) bool { return !o.open })
		return wasOpen
	}
	defer o.locked(func() { o.open, o.claimed, o.ended = false, false, r.now() })
	if r.awaitOutage(ctx, func(o *outage) bool { return o.active == 0 }) {
		r.rebuildCluster(ctx)
	}
	return true
}

// rebuildCluster performs the actions, and starts the nodes that they have left down.
func (r *run) rebuildCluster(ctx context.Context) {
	members := r.roster.members()
	limited, cancel := r.world.Timeout(ctx, r.startLimit())
	defer cancel()
	watch := r.watchRestarted(ctx, members, cancel)
	last := 0 // the ID of the latest action
	for _, a := range r.outage.actions {
		if r.outage.user.Err() == nil {
			last = r.performAfterOutage(limited, a)
		}
	}
	r.excuseExits(ctx, watch())
	for _, n := range members {
		if s, err := r.status(ctx, n); err != nil || s.Up || r.crashedForGood(ctx, n, 0) {
			continue
		}
		if err := r.step(ctx, func(ctx context.Context) error { return r.world.Start(ctx, n) }); err != nil {
			r.ready.record(Rejoin{
				Node: n, Fault: last, From: r.now(), To: history.Never,
				Error: "could not be started: " + r.errorText(err),
			})
		}
	}
	r.faults.epochs.advance(members)
}

// performAfterOutage performs one action and records it as a fault.
func (r *run) performAfterOutage(ctx context.Context, a Action) (id int) {
	node := r.targetAfterOutage(a)
	detail := fmt.Sprintf("%s: n%d, after a total outage", a.Name, node)
	record := history.Fault{Kind: ActionKind, Detail: detail, Nodes: []int{node}, Start: r.now()}
	id = r.rec.FaultStart(record)
	var evidence string
	err := guard("System.Act", func() (err error) {
		evidence, err = Act(ctx, r.world, a.Name, node)
		return err
	})
	proof := r.proof(evidence, err)
	r.rec.FaultEffect(id, proof)
	r.rec.FaultInForce(id, proof)
	r.rec.FaultRecovery(id, r.proof("an action is not undone", nil), r.now())
	r.outage.locked(func() {
		r.outage.planned = append(r.outage.planned, PlannedFault{
			ID: &id, Kind: ActionKind, Variant: a.Name, Traits: Operates | Restarts | Brief, Detail: record.Detail, Nodes: record.Nodes,
			At: time.Duration(record.Start - r.outage.begin), Entry: ActionKind + ":" + a.Name + " (after an outage)", AfterOutage: true,
		})
	})
	return id
}

// targetAfterOutage returns the first member that the action's target allows. Without a cluster
// there is no leader and no state to ask for, so any other target means a node that serves clients.
func (r *run) targetAfterOutage(a Action) int {
	for _, n := range r.roster.members() {
		role := RoleOf(r.roster.roles, n).Name
		if a.Target == fmt.Sprint("n", n) || role != "" && (a.Target == role || a.Target == "role="+role) {
			return n
		}
	}
	return r.roster.serving()[0]
}

// watchRestarted records when each node's current process is replaced, and calls abort if the run is interrupted.
// Calling stop ends the watch and returns those times by node. A node that was not restarted gets the time at which the
// watch ended.
func (r *run) watchRestarted(ctx context.Context, nodes []int, abort func()) (stop func() map[int]int64) {
	first, replaced := map[int]uint64{}, map[int]int64{}
	look := func(ctx context.Context) {
		for _, n := range nodes {
			s, err := r.status(ctx, n)
			switch was, seen := first[n]; {
			case err != nil:
			case !seen:
				first[n] = s.Incarnation
			case was != s.Incarnation && replaced[n] == 0:
				replaced[n] = r.now()
			}
		}
	}
	look(ctx)
	var stopping, stopped atomic.Bool
	r.world.Go(ctx, func(ctx context.Context) {
		defer stopped.Store(true)
		for !stopping.Load() && r.world.Sleep(ctx, readyPoll) == nil {
			if look(ctx); r.outage.user.Err() != nil || r.lost() != nil {
				abort()
			}
		}
	})
	return func() map[int]int64 {
		stopping.Store(true)
		if !r.awaitOutage(ctx, func(*outage) bool { return stopped.Load() }) {
			return nil
		}
		for _, n := range nodes {
			replaced[n] = cmp.Or(replaced[n], r.now())
		}
		return replaced
	}
}

// excuseExits marks the exits of the processes that were started during the outage and before the
// actions replaced them. A panic is still a crash.
func (r *run) excuseExits(ctx context.Context, until map[int]int64) {
	crashes, _ := r.world.Crashes(ctx) // the run manifest reports the error
	r.outage.locked(func() {
		for _, c := range crashes {
			end, watched := until[c.Node]
			if at := c.At - r.start; watched && r.outage.since <= at && at <= end && !c.Excused() && !panicked(c) {
				r.outage.excused = append(r.outage.excused, c)
			}
		}
	})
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

// crashes returns the world's crashes, with [Crash.Outage] and [Crash.Reconfigured] set.
func (r *run) crashes(ctx context.Context) ([]Crash, error) {
	all, err := r.world.Crashes(ctx)
	all = slices.Clone(all)
	r.outage.locked(func() {
		for i, c := range all {
			all[i].Outage = slices.ContainsFunc(r.outage.excused, func(e Crash) bool { return e.Node == c.Node && e.At == c.At })
		}
	})
	for i, c := range all {
		all[i].Reconfigured = !c.Excused() && !panicked(c) && !bySignal(c) && r.roster.changing(c.Node, c.At-r.start)
	}
	return all, err
}
