package harness

import (
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// Workload defines the operations that clients perform.
type Workload struct {
	Name      string
	Keys      []string // names of the keys, indexed by Op.Key
	Generator gen.Generator
	Model     string // the model of its open operations, if any; see [OpenClient]
	// Permits is the capacity of each semaphore, if the workload has any. If it is 0, semaphores are
	// not read back at the end.
	Permits int
	// Type is the data type of the keys, which clients get from [DataTypeOf]. Empty means registers.
	Type DataType
}

// Test describes one test. The same Test runs in every world.
type Test struct {
	Name     string
	Seed     uint64
	System   System
	Workload Workload
	Faults   []Episode // sorted by At
	// Clients is the maximum number of operations in flight. Client i connects to node i mod nodes.
	// If there are fewer clients than nodes, they rotate so that every node is used. Only nodes that
	// serve clients count; see [Role].
	Clients int
	// MoveEvery is the number of operations after which a client moves to the next node, as the same
	// process on a new connection. If it is 0, clients move only if there are fewer clients than
	// nodes.
	MoveEvery int
	// Burst, if above 1, multiplies the rate of the load for [BurstLength] when a phase begins, when
	// a fault is healed, and from just before a fault begins. Every fault then begins 50 ms later.
	Burst float64
	// OpTimeout is how long a client waits for one operation.
	OpTimeout time.Duration
	// Before, During and Recovery are the lengths of the three phases. Episode times are relative to
	// the start of the second. Recovery starts when every fault is healed.
	Before, During, Recovery time.Duration
	// RecoverWithin is the time, from the start of the recovery phase, within which every node must
	// serve every kind of operation. The phase is extended until they do, up to this limit. If it is
	// 0, the phase is not extended. See [DefaultRecoverWithin].
	RecoverWithin time.Duration
	// StartTimeout is how long a node may take to become ready, if the world is a [ReadyChecker]. A
	// restarted node counts as faulty until then, and later episodes and the recovery phase wait for
	// it. After a timeout no further episode begins. 0 disables waiting. See [DefaultStartTimeout].
	StartTimeout time.Duration
	// FailoverWithin bounds the length to which an episode is extended; see [Episode.UntilFailover]. Later episodes
	// and the end of the phase are postponed by as much. Once an episode has waited in vain, the others wait for at
	// most twice the measured failover time, if there is one. Nothing is extended if FailoverWithin is 0, in a
	// simulated world, or for a system that does not report its leader.
	FailoverWithin time.Duration
	// KeepClients disables reopening a client after [Definite] errors. It is needed to replay runs
	// saved by earlier versions.
	KeepClients bool
	// ShortConnections, if not nil, is called whenever a client is opened, and so after Options.Preflight. If it
	// returns true, the drivers http and redis close their connection after each request. A server with a bounded
	// pool of workers can then serve more clients than it has workers.
	ShortConnections func() bool
	// TrustConnections makes the driver redis reuse an idle connection even if the server has closed it. It is needed
	// to replay runs saved by earlier versions.
	TrustConnections bool
	// ShortWaits lets the load end during an outage, and ends a step's wait for a number of writes after 5 s. It is
	// needed to replay runs saved by earlier versions.
	ShortWaits bool
	// Settle limits how long replicas may take to converge after the clients stop. The final replica
	// states are read when all replicas agree and have every acknowledged register write, or when
	// Settle expires.
	Settle time.Duration
	// ReadBack, if not 0, is the function that reads a key (Read or ReadAll). If replicas have not
	// converged within Settle, clients read the divergent keys at every node, and the replicas get a
	// second Settle period.
	ReadBack history.F
	// Forks change the seed during the run, in ascending order of time. The world must be a [Forker].
	Forks []Fork
	// Invariants are checked from the start of the load until the replicas have settled. In the
	// program world, pass them through program.Invariants.
	Invariants []Invariant
	// Cutoff ends the faults or the load early.
	Cutoff Cutoff
	// Quiet, if not nil, enables quiet checks during the fault phase.
	Quiet *QuietChecks
	// StopOn aborts a simulated run at a violation, without reading the final states.
	StopOn StopOn
	// Brief bounds the work of a simulated run, but not the time that the system has to start, recover or
	// converge. A step of a fault gets RecoverWithin instead of StartTimeout, and a fault that outlasts its plan
	// by twice that aborts the run. No fault begins once the plan is late by both During and RecoverWithin.
	// The load thins out during a long wait. A Recovery of up to 10 s ends after a second if the system serves,
	// and the final reads do not wait for nodes that have crashed.
	Brief bool
	// Unjudged lists the waits whose bounds no claim needs. Such a wait for recovery ends once every member and every
	// kind of operation has had a success. The others are skipped; see [Account.CutShort].
	Unjudged []Wait
	// PaceStuck thins out the load while a step of a membership change takes longer than all planned phases
	// together. The change keeps its time limits. Once a brief run has outlasted its planned phases, clients also
	// pause after each failed operation.
	PaceStuck bool
	// Large makes a few writes approach the system's size limit.
	Large LargeValues
	// Modes lists the values of each client mode that is drawn per operation; see [OpOptions].
	Modes map[string][]string
	// Zones, if not empty, place every node, including the spares. Their delays apply from before the setup
	// until the world is closed. The world must be a [ZoneWorld].
	Zones Zones
	// Replicas is the number of nodes that hold each key; 0 means all. It matters only if the system never sets
	// [Replica.Elsewhere]: a node that lacks a key is then not its replica, provided that this many others hold it.
	Replicas int
	// Script, if not nil, replaces Faults, Before and During. The workload runs only when the script asks for it,
	// and in the recovery phase.
	Script Script
	// ScriptClients is how many clients a Script has for concurrent operations, besides one for each node.
	ScriptClients int
	// NoClients means that the System's clients cannot perform operations, because a Script has its own.
	NoClients bool
	// ForbiddenFences lists the conditions that do not excuse an exit; see [Crash.Fenced].
	ForbiddenFences []Fence
	// RestartAfterDiskError restarts each process whose disk calls a fault has failed, when that fault is healed.
	// It is for a system that deliberately refuses writes until then. See [PlannedFault.Restarted].
	RestartAfterDiskError bool
}

// Cutoff ends parts of a run early, at times of the history's clock. Unlike a shorter schedule or
// phase, it changes nothing before those times. A zero time means no cutoff.
type Cutoff struct {
	// Faults is the time from which no fault begins. Active faults end as planned.
	Faults time.Duration
	// Load is the time after which the load ends, as if Options.Observe had ended it.
	Load time.Duration
}

// StopOn selects the violations that abort a simulated run. Looking for them changes nothing before that.
type StopOn struct {
	// Crash is a crash that no fault excuses, Log a line that matches [LogPatterns.Never], Invariant a
	// conflict of facts, and Assertion a failed assertion that must always hold.
	Crash, Log, Invariant, Assertion bool
}

// LargeValues makes a few writes approach a size limit. The first write of the run has exactly that size. The
// others have at least half of it, and are spread over the fault phase. Only [history.Write] is affected, and the
// workload must not compare values, as a compare-and-set does.
type LargeValues struct {
	Count int // of writes
	Limit int // in bytes
}

// QuietChecks suspend the plan whenever all faults are healed and all members are up, so that later writes and faults
// cannot hide a livelock. A check has three waits, each of which ends as soon as its condition is met:
//
//  1. The load stops until the replicas agree, for the longer of Test.Settle and Test.RecoverWithin.
//  2. The load resumes until every member has served an operation and one write has succeeded, for Test.RecoverWithin.
//  3. The load stops again until the replicas agree on those writes.
//
// There is no check before an episode that is Eager or that begins as the previous one ends. A run whose
// faults are steps has only the checks of the condition [Agreed].
type QuietChecks struct {
	// MustConverge and MustServe make a missed bound end the run. Otherwise the run continues, and omits
	// that kind of wait from then on.
	MustConverge, MustServe bool
}

// A Fork changes the seed of a simulated run at one instant. Before At, the run is identical to the
// run without the fork. From At on, the world and the workload's generator draw from Seed.
//
// A fork does not change the fault schedule, or the time of an event that is already queued, such as
// the arrival of a message in flight. It does not reach a generator that a node has seeded for
// itself, which in the program world includes that of the Go runtime. Such a generator diverges only
// when different timing changes the order of its draws.
type Fork struct {
	At time.Duration `json:"at_ns"` // on the history's clock
	// Seed is encoded as a string, because JSON numbers lose precision above 2^53.
	Seed uint64 `json:"seed,string"`
}

// CheckForks returns an error unless the forks are in ascending order of time, from 0 on.
func CheckForks(forks []Fork) error {
	var earliest time.Duration
	for i, f := range forks {
		if f.At < earliest || f.At > latestFork {
			return fmt.Errorf("fork %d is at %v: it must be from %v to %v", i, f.At, earliest, latestFork)
		}
		earliest = f.At
	}
	return nil
}

// latestFork keeps the world's time of a fork from overflowing.
const latestFork = 1_000_000 * time.Hour

// seedAt returns the seed that is in force at a time of the history.
func (t *Test) seedAt(now int64) uint64 {
	seed := t.Seed
	for _, f := range t.Forks {
		if int64(f.At) > now {
			break
		}
		seed = f.Seed
	}
	return seed
}

// The default time bounds. They suit real systems, whose elections take many seconds and whose
// starts take minutes. A run stops waiting as soon as the condition is met.
const (
	// DefaultRecoverWithin is the bound of the claim "recovers". See [Test.RecoverWithin].
	DefaultRecoverWithin = time.Minute
	// DefaultStartTimeout is how long a node may take to become ready. See [Test.StartTimeout].
	DefaultStartTimeout = 5 * time.Minute
)

// validate returns an error that lists all problems of the test.
func (t *Test) validate(w World) error {
	var errs []error
	bad := func(wrong bool, format string, args ...any) {
		if wrong {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	if w == nil {
		return fmt.Errorf("test %q has no world to run in", t.Name)
	}
	nodes := w.Nodes()
	bad(nodes < 1 || nodes > math.MaxInt16, "the world has %d nodes: it must have 1 to %d", nodes, math.MaxInt16)
	bad(t.System == nil, "Test.System is nil: set it to the system under test")
	bad(t.Workload.Generator == nil, "Workload.Generator is nil: see package gen")
	bad(len(t.Workload.Keys) == 0, "Workload.Keys is empty: name at least one key")
	seen := make(map[string]bool, len(t.Workload.Keys))
	for i, k := range t.Workload.Keys {
		bad(seen[k], "Workload.Keys[%d] repeats %q: name each key once", i, k)
		seen[k] = true
	}
	bad(t.Clients < 1 || t.Clients > 1<<20, "Test.Clients is %d: it must be 1 to %d", t.Clients, 1<<20)
	bad(t.MoveEvery < 0, "Test.MoveEvery is %d: it must not be negative", t.MoveEvery)
	bad(t.Large.Count > 0 && t.Large.Limit <= 0, "Test.Large.Limit is %d: it must be positive", t.Large.Limit)
	bad(!(t.Burst >= 0), "Test.Burst is %v: it must not be negative", t.Burst)
	bad(t.OpTimeout <= 0, "Test.OpTimeout is %v: it must be positive", t.OpTimeout)
	bad(t.Before < 0 || t.During < 0 || t.Recovery < 0 || t.Settle < 0, "Test.Before, During, Recovery and Settle must not be negative")
	bad(t.RecoverWithin < 0 || t.StartTimeout < 0, "Test.RecoverWithin and StartTimeout must not be negative")
	bad(t.FailoverWithin < 0, "Test.FailoverWithin must not be negative")
	bad(t.ReadBack != 0 && !t.ReadBack.ReadOnly(), "Test.ReadBack is %v: it must be a function that reads, or 0", t.ReadBack)
	bad(t.length() <= 0 && t.Script == nil, "Test.Before, During and Recovery are all 0: nothing would be tested")
	bad(t.Script != nil && len(t.Faults) > 0, "Test.Script and Test.Faults exclude each other")
	for i, e := range t.Faults {
		bad(e.Fault == nil, "Test.Faults[%d].Fault is nil", i)
		bad(e.At < 0 || e.At >= t.During, "Test.Faults[%d] starts at %v, outside the fault phase of %v", i, e.At, t.During)
		bad(e.For <= 0, "Test.Faults[%d] lasts %v: it must be positive", i, e.For)
	}
	_, forks := w.(Forker)
	bad(len(t.Forks) > 0 && !forks, "Test.Forks needs a simulated world")
	if err := CheckForks(t.Forks); err != nil {
		errs = append(errs, err)
	}
	if len(errs) > 0 {
		return fmt.Errorf("test %q cannot run: %w", t.Name, errors.Join(errs...))
	}
	return nil
}
