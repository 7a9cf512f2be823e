package harness

import (
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// A System is a replicated store under test. Each world needs additional methods to start its
// nodes; see sim.System and docker.System. One type may implement both.
type System interface {
	// Name identifies the system in reports, for example "assay-store abd 3/2/2".
	Name() string
	// Open connects a client to one node. The context applies only to connecting.
	//
	// Before the load begins, Open is called for each client until it succeeds. A client is closed,
	// and reopened within the time limit of its next operation:
	//   - after an error that is not [Definite];
	//   - after a Definite error, if a fault on its node has begun or ended since it was opened;
	//   - after 3 consecutive Definite errors for one kind of operation, or 10 for a kind that a
	//     healthy system also rejects, such as a transaction (a [Mismatch] does not count);
	//   - when it moves to a different node.
	//
	// If reopening fails, the operation fails, and the next one calls Open again. The final reads
	// open their own clients. A Client therefore need not reconnect.
	Open(ctx context.Context, w World, node int) (Client, error)
	// Inspect returns one replica's local state for the keys, in the same order, without contacting
	// other nodes or repairing anything. If not every node holds every key, see [Replica.Elsewhere].
	// It is also called during the load and the faults, for several nodes at once.
	Inspect(ctx context.Context, w World, node int, keys []string) ([]Replica, error)
}

// A Client performs one operation at a time against the node it was opened
// for. It is used by one process and never concurrently.
type Client interface {
	// Invoke performs op on the key, and sets op.Out if the function has an output. It may record
	// which node served it; see [history.Op.ServedBy]. A nil error means that the operation took
	// effect, and a [Definite] error that it did not. After any other error it may or may not take
	// effect, now or later. A CAS whose comparison failed returns a [Mismatch].
	//
	// In a simulated world, Invoke runs as a coroutine on virtual time, and must block only in calls
	// to the world.
	Invoke(ctx context.Context, key string, op *history.Op) error
	Close() error
}

// A Lister is a Client whose [history.ReadAll] or [history.Poll] returns a list of values.
type Lister interface {
	Client
	// InvokeAll performs a ReadAll on the key and returns the values, or nil if the key is absent.
	// Errors are as for Invoke. The list must not be modified afterwards.
	InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error)
}

// Replica is what one replica holds for one key.
type Replica struct {
	Present bool
	Value   history.Value
	// Values are the values of a key that can have several, in ascending order. If Values is not
	// nil, Value is ignored.
	Values history.List
	Stamp  string // the version, as the system prints it; may be empty
	// Elsewhere reports that the node is not a replica of the key, so its state is ignored. A
	// replica that should have the key but lacks it has Elsewhere and Present both false.
	Elsewhere bool
	// Unanswered, in [Result.FinalReads], reports that the last attempt to read the key at this
	// member failed. The other fields hold the results of earlier attempts.
	Unanswered bool
}

// Agrees reports whether two replicas of a key hold the same values. Stamps are not compared,
// because clients do not see them. Values that could not be parsed are indistinguishable, so the
// agreement of replicas that are [Replica.Garbled] is no evidence.
func (r *Replica) Agrees(other *Replica) bool {
	if !r.Present || !other.Present {
		return r.Present == other.Present
	}
	if (r.Values == nil) != (other.Values == nil) {
		return false
	}
	if r.Values != nil {
		return slices.Equal(r.Values, other.Values)
	}
	return r.Value == other.Value
}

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
}

// Episode is a scheduled fault.
type Episode struct {
	At    time.Duration // from the start of the fault phase
	For   time.Duration // how long it stays active
	Fault Fault
	// Aim, if not nil, selects the fault at injection time. Fault is then one of the candidates, and
	// represents their kind.
	Aim *Aim
	// UntilFailover extends a fault whose Aim is the leader until another node leads and has served writes.
	UntilFailover bool
	// FailoverFactor extends any other fault to this multiple of the failover time that the run has measured so far.
	FailoverFactor float64
	// Waits delays the episode until all episodes planned to end before it are healed. Otherwise it
	// waits only for those that would interfere with its verification.
	Waits bool
	// Eager starts the episode without waiting for restarted nodes to be ready, so that it can hit
	// them during start-up or overlap with another episode.
	Eager bool
	// Entry, if not empty, is the requested fault in more detail than its kind, such as "kill:all".
	// The faults of an entry are verified separately from the rest of their kind.
	Entry string
	// Traits are those of the fault's kind and variant. They are recorded in the [Account].
	Traits Traits
	// Retarget, if not nil, replaces Fault if some of its nodes have stopped for good.
	Retarget Retargeter
	// Step, if not nil, makes the episode a step. Either all episodes of a test are steps, or none.
	Step *Waits
}

// Fault is one fault on specific targets, expressed as calls to a [World]. Every fault has a lease:
// the world heals it when the lease expires, even if the harness has exited.
type Fault interface {
	Kind() string   // partition, kill, pause, clock, …
	String() string // a description of the targets
	Nodes() []int   // the nodes it acts on, ascending
	Apply(ctx context.Context, w World, lease time.Duration) error
	// ProveApplied verifies that the fault is active, and describes the evidence. An error or empty
	// evidence means that the fault did not take effect.
	ProveApplied(ctx context.Context, w World) (evidence string, err error)
	// ProveInForce verifies, just before Heal, that the fault has been active since ProveApplied and
	// has affected the system's own messages, syncs, clock readings or responses. A probe is not
	// enough, because it may take a different path. An error means that the fault ended early or had
	// no observed effect.
	ProveInForce(ctx context.Context, w World) (evidence string, err error)
	Heal(ctx context.Context, w World) error
	// ProveHealed verifies that the fault has ended.
	ProveHealed(ctx context.Context, w World) (evidence string, err error)
}

// A Partitioning is a Fault that cuts links between nodes. The history records those links.
type Partitioning interface {
	Fault
	Partition() *history.Partition
}
