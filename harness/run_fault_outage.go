package harness

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// outage tracks the total outages of a system that needs an action to recover from them; see
// [Action.AfterOutage]. They are detected at run time, because overlapping faults can add up to one.
// The tasks of the faults share it.
type outage struct {
	*env
	roster  *roster
	epochs  epochs
	crashes *crashLog
	ready   *readiness

	actions    []Action        // nil: the system needs none, and nothing is tracked
	needsPeers bool            // some action does
	user       context.Context // the run's context; done if the user interrupts the run
	begin      int64           // of the fault phase

	mu      sync.Mutex
	active  int   // faults in force that the actions have to wait for
	open    bool  // all nodes were down, and the actions have not finished
	claimed bool  // a task is about to perform them
	since   int64 // from when processes may exit for lack of a cluster
	ended   int64 // when the latest outage was closed
	failure error // of the actions after that outage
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

func (o *outage) lastFailure() (err error) {
	o.locked(func() { err = o.failure })
	return err
}

// tracks reports whether a fault and the actions exclude each other. Actions reach the nodes over the clients' links.
func (o *outage) tracks(f Fault) bool {
	_, changes := f.(Reconfiguration) // it may need a working cluster in order to end
	if o.actions == nil || changes {
		return false
	}

	_, partitions := f.(Partitioning)
	cutsPeers := partitions || severs(f)
	return !onLinks(f) || StrikesClients(f) || (cutsPeers && o.needsPeers)
}

// awaits reports whether an outage is open, and cannot end while a fault is in force. Such a fault can then neither
// begin nor finish its healing, so a plan that waits for that while it holds another would wait for itself.
func (o *outage) awaits(f Fault) (open bool) {
	o.locked(func() { open = o.open })
	return open && o.tracks(f)
}

// crashesSoFar returns the crashes without secrets, and already excuses those that an open outage will excuse.
func (o *outage) crashesSoFar(ctx context.Context) ([]Crash, error) {
	since := history.Never
	o.locked(func() {
		if o.open {
			since = o.since
		}
	})

	all, err := o.crashes.all(ctx)
	for i, c := range all {
		if c.At-o.start >= since && mayLackCluster(c) {
			all[i].Outage = true
		}
		o.redactCrash(&all[i])
	}
	return all, err
}

// mayLackCluster reports whether a total outage can excuse an exit. A server may give up with an exception or, as
// Galera does, by calling abort, and the action may end it with any signal.
func mayLackCluster(c Crash) bool { return !c.Excused() && !panicked(c) && !faulted(c) }

// watch prepares for the fault phase.
func (o *outage) watch(ctx context.Context, begin int64) {
	o.user, o.begin = ctx, begin
	for _, a := range ActionsOf(o.world.System()) {
		if a.AfterOutage {
			o.actions = append(o.actions, a)
			o.needsPeers = o.needsPeers || a.NeedsPeers
		}
	}
}

// await polls until a condition on the outage holds. It reports false if ctx is done first.
func (o *outage) await(ctx context.Context, condition func() bool) bool {
	err := o.waitFor(ctx, polling{}, func() (met bool) {
		o.locked(func() { met = condition() })
		return met
	})
	return err == nil
}

// admit delays a fault until no outage is open. It reports false if the run ends first.
func (o *outage) admit(ctx context.Context, f Fault) bool {
	admitted := !o.reached(o.test.Cutoff.Faults)
	if !admitted || !o.tracks(f) {
		return admitted
	}
	return o.await(ctx, func() bool {
		if admitted = !o.open && !o.reached(o.test.Cutoff.Faults); admitted {
			o.active++
		}
		return !o.open
	}) && admitted
}

// noteOutage opens an outage if all nodes that serve clients are down. It is called just before a fault is healed, with
// the time at which the fault began.
func (o *outage) noteOutage(ctx context.Context, f Fault, started int64) {
	if !o.tracks(f) || onLinks(f) {
		return
	}
	since := started // a kill loop starts processes while it is in force
	for _, n := range o.roster.serving() {
		if s, err := o.status(ctx, n); err != nil || s.Up {
			return
		}
		if !slices.Contains(f.Nodes(), n) {
			since = o.now()
		}
	}
	o.locked(func() {
		if !o.open {
			o.open, o.since, o.failure = true, since, nil
		}
	})
}

// endOutage is called when a fault was healed. If an outage is open, endOutage returns true once
// the other tracked faults are healed too, and the actions have been performed.
func (o *outage) endOutage(ctx context.Context, f Fault) (wasOpen bool) {
	if !o.tracks(f) {
		return false
	}
	mine := false
	o.locked(func() {
		o.active--
		wasOpen, mine = o.open, o.open && !o.claimed
		o.claimed = o.open
	})
	if !mine {
		o.await(ctx, func() bool { return !o.open })
		return wasOpen
	}
	defer o.locked(func() { o.open, o.claimed, o.ended = false, false, o.now() })
	if o.await(ctx, func() bool { return o.active == 0 }) {
		o.rebuildCluster(ctx)
	}
	return true
}

// rebuildCluster performs the actions, and starts the nodes that they have left down.
func (o *outage) rebuildCluster(ctx context.Context) {
	members := o.roster.members()
	limited, cancel := o.world.Timeout(ctx, o.startLimit())
	defer cancel()
	watch := o.watchRestarted(ctx, members, cancel)
	last := 0 // the ID of the latest action
	for _, a := range o.actions {
		if o.user.Err() == nil {
			last = o.performAfterOutage(limited, a)
		}
	}
	o.crashes.excuseExits(ctx, o.since, watch()) // since is constant while the outage is open
	for _, n := range members {
		if s, err := o.status(ctx, n); err != nil || s.Up || o.crashes.crashedForGood(ctx, n, 0) {
			continue
		}
		if err := o.step(ctx, func(ctx context.Context) error { return o.world.Start(ctx, n) }); err != nil {
			o.ready.record(Rejoin{
				Node: n, Fault: last, From: o.now(), To: history.Never,
				Error: "could not be started: " + o.errorText(err),
			})
		}
	}
	o.epochs.advance(members)
}

// performAfterOutage performs one action and records it as a fault.
func (o *outage) performAfterOutage(ctx context.Context, a Action) (id int) {
	node := o.targetAfterOutage(a)
	detail := fmt.Sprintf("%s: n%d, after a total outage", a.Name, node)
	record := history.Fault{Kind: ActionKind, Detail: detail, Nodes: []int{node}, Start: o.now()}
	id = o.rec.FaultStart(record)
	var evidence string
	err := guard("System.Act", func() (err error) {
		evidence, err = Act(ctx, o.world, a.Name, node)
		return err
	})
	proof := o.proof(evidence, err)
	o.rec.FaultEffect(id, proof)
	o.rec.FaultInForce(id, proof)
	o.rec.FaultRecovery(id, o.proof("an action is not undone", nil), o.now())

	if !o.needsPeers && o.crashes.fences.partitionedSince(record.Start) {
		o.warn("the action %s ran during a partition; if the nodes must reach each other for it, "+
			"give it needs-peers: true (in Go, Action.NeedsPeers)", a.Name)
	}

	o.locked(func() {
		if err != nil && o.failure == nil {
			o.failure = fmt.Errorf("the action %s, which follows a total outage, has failed: %w", a.Name, err)
		}
		o.planned = append(o.planned, PlannedFault{
			ID: &id, Kind: ActionKind, Variant: a.Name, Traits: Operates | Restarts | Brief,
			Detail: record.Detail, Nodes: record.Nodes,
			At: time.Duration(record.Start - o.begin), Entry: ActionKind + ":" + a.Name + " (after an outage)",
			AfterOutage: true,
		})
	})
	return id
}

// targetAfterOutage returns the first member that the action's target allows. Without a cluster
// there is no leader and no state to ask for, so any other target means a node that serves clients.
func (o *outage) targetAfterOutage(a Action) int {
	for _, n := range o.roster.members() {
		role := RoleOf(o.roster.roles, n).Name
		if a.Target == fmt.Sprint("n", n) || role != "" && (a.Target == role || a.Target == "role="+role) {
			return n
		}
	}
	return o.roster.serving()[0]
}

// watchRestarted records when each node's current process is replaced, and calls abort if the run is interrupted.
// Calling stop ends the watch and returns those times by node. A node that was not restarted gets the time at which the
// watch ended.
func (o *outage) watchRestarted(ctx context.Context, nodes []int, abort func()) (stop func() map[int]int64) {
	first, replaced := map[int]uint64{}, map[int]int64{}
	look := func(ctx context.Context) {
		for _, n := range nodes {
			s, err := o.status(ctx, n)
			switch was, seen := first[n]; {
			case err != nil:
			case !seen:
				first[n] = s.Incarnation
			case was != s.Incarnation && replaced[n] == 0:
				replaced[n] = o.now()
			}
		}
	}
	look(ctx)
	var stopping, stopped atomic.Bool
	o.world.Go(ctx, func(ctx context.Context) {
		defer stopped.Store(true)
		for !stopping.Load() && o.world.Sleep(ctx, readyPoll) == nil {
			if look(ctx); o.user.Err() != nil || o.lost() != nil {
				abort()
			}
		}
	})
	return func() map[int]int64 {
		stopping.Store(true)
		if !o.await(ctx, stopped.Load) {
			return nil
		}
		for _, n := range nodes {
			replaced[n] = cmp.Or(replaced[n], o.now())
		}
		return replaced
	}
}

// mayBeOpen reports whether an outage is open, or a fault in force may still turn out to be one.
func (o *outage) mayBeOpen() (may bool) {
	o.locked(func() { may = o.open || o.active > 0 })
	return may
}
