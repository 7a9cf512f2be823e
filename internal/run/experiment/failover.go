package experiment

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
)

// extraLoad returns for how long beyond its duration a run should have fresh keys, because its faults may be extended.
// After that the load returns to its first keys, and may overwrite the evidence of a lost write. Every key costs time
// when the replicas are compared, so the allowance is less than the longest possible extension.
func (d *deployment) extraLoad() time.Duration {
	if isStepped(d.given.Schedule) || slices.ContainsFunc(d.faults, nemesis.Spec.IsStep) {
		schedule, _ := d.drawSchedule() // Resolve reports the error
		return time.Duration(len(schedule)) * time.Second
	}
	if d.world.Simulated || d.setting.NoFailover {
		return 0
	}
	schedule, _ := d.drawSchedule()
	if !slices.ContainsFunc(schedule, awaitsFailover) {
		return 0
	}
	bound, _ := d.given.waits(&d.deployed)
	return min(bound, harness.DefaultRecoverWithin)
}

func isStepped(schedule []harness.Episode) bool { return len(schedule) > 0 && schedule[0].Step != nil }

func awaitsFailover(e harness.Episode) bool { return e.UntilFailover }

// failoverAttempt identifies the runs whose first wait for a failover should have the same result.
type failoverAttempt struct {
	subject                       *subject.Subject
	world, setting, with, release string
	nodeArgs, nodeEnv             string
	fault                         string
	nodes                         int
	bound                         time.Duration
}

// attempt returns the zero value for a run that waits for no failover.
func (r *Run) attempt() failoverAttempt {
	i := slices.IndexFunc(r.schedule, awaitsFailover)
	if i < 0 {
		return failoverAttempt{}
	}
	s, f := &r.spec, r.schedule[i].Fault
	return failoverAttempt{
		subject: s.Subject, world: s.World, setting: s.Setting, with: s.With, release: s.Release,
		nodeArgs: strings.Join(s.NodeArgs, "\x00"), nodeEnv: strings.Join(s.NodeEnv, "\x00"),
		fault: f.Kind() + " " + f.String(), nodes: s.Nodes, bound: s.RecoverWithin,
	}
}

// failoverLog remembers the results of attempts, so that a series of runs on a system without automatic failover does
// not wait for one in every run. Simulated runs neither affect it nor depend on it. A nil log remembers nothing.
type failoverLog struct {
	mu      sync.Mutex
	results map[failoverAttempt]failoverResults
}

type failoverResults struct{ changes, timeouts int }

func newFailoverLog() *failoverLog {
	return &failoverLog{results: map[failoverAttempt]failoverResults{}}
}

func (l *failoverLog) record(a failoverAttempt, seen *harness.Leadership) {
	if l == nil || a == (failoverAttempt{}) || seen == nil || !seen.Polled {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	results := l.results[a]
	results.changes += seen.Changes
	if seen.GaveUp {
		results.timeouts++
	}
	l.results[a] = results
}

// bound returns [harness.Test.FailoverWithin] for an attempt: 0 if two runs have timed out and none changed the leader.
func (l *failoverLog) bound(a failoverAttempt, configured time.Duration) time.Duration {
	if l == nil || a == (failoverAttempt{}) {
		return configured
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if results := l.results[a]; results.changes == 0 && results.timeouts >= 2 {
		return 0
	}
	return configured
}
