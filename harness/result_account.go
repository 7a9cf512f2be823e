package harness

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/logquote"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Account is the run manifest: what was planned for a run, and what its world observed. Checkers
// compare the history with it, because a history cannot show what is missing from it. It is plain
// data, so that a run directory can store it for later checks.
type Account struct {
	// Nodes is the initial cluster size. Members are the final members, in ascending order.
	Nodes   int   `json:"nodes"`
	Members []int `json:"members"`
	Clients int   `json:"clients"`
	// Roles are those of a [RoleSystem].
	Roles []Role `json:"roles,omitempty"`
	// Zones is nil for a run without [Test.Zones].
	Zones *ZoneRecord `json:"zones,omitempty"`
	// OpTimeout is how long a client waits for an operation, or 0 if unknown.
	OpTimeout time.Duration `json:"op_timeout_ns,omitempty"`
	// RecoverWithin is the limit up to which the recovery phase was extended, or 0 if it was not.
	RecoverWithin time.Duration `json:"recover_within_ns,omitempty"`
	// Settle is how long the replicas could take to converge, or 0 if unknown.
	Settle time.Duration `json:"settle_ns,omitempty"`
	// Invoked is the number of operations passed to clients, counted independently of the history,
	// or 0 if unknown.
	Invoked int `json:"invoked,omitempty"`
	// Phases are the planned phases in order, without those of zero length.
	Phases []PlannedPhase `json:"phases,omitempty"`
	// Planned are the planned faults in time order, and then the actions that followed an outage.
	Planned []PlannedFault `json:"planned,omitempty"`
	// Script is nil unless a [Script] directed the run. Clients then includes its client for each node.
	Script *ScriptRecord `json:"script,omitempty"`
	// ProbeKeys are the keys that the runner wrote during a script, to verify that an added node stores records.
	ProbeKeys []string `json:"probe_keys,omitempty"`
	// Upgradable are the nodes that have the variant [Upgraded], if the run has an upgrade.
	Upgradable []int `json:"upgradable,omitempty"`
	// Rejoins are the times that restarted nodes took to become ready.
	Rejoins []Rejoin `json:"rejoins,omitempty"`
	// FinalReadsFrom and FinalReadsTo bound the times of [Result.FinalReads], on the history's clock. They can be long
	// after the last phase. Both are 0 if there were no such reads, and in earlier releases' files.
	FinalReadsFrom int64 `json:"final_reads_from,omitempty"`
	FinalReadsTo   int64 `json:"final_reads_to,omitempty"`
	// QuietWaits are the waits of the quiet checks, in time order; see [Test.Quiet].
	QuietWaits []QuietWait `json:"quiet_waits,omitempty"`
	// MissedStep describes the first [Condition] that was not met in time, or is "".
	MissedStep string `json:"missed_step,omitempty"`
	// InferredReplicas is [Test.Replicas] if the replicas of each key were inferred from that number, and otherwise 0.
	InferredReplicas int `json:"inferred_replicas,omitempty"`
	// Leadership is nil if the run did not look for a leader.
	Leadership *Leadership `json:"leadership,omitempty"`
	// Crashes are the process crashes, in time order.
	Crashes []Crash `json:"crashes,omitempty"`
	// DeadAnswers lists the nodes that appeared to answer while they were killed or paused.
	DeadAnswers []DeadAnswer `json:"dead_answers,omitempty"`
	// Unwatched is why the world can detect no further crashes. It is empty if it can.
	Unwatched string `json:"unwatched,omitempty"`
	// Losses are the failures of the world itself, in time order.
	Losses []Loss `json:"losses,omitempty"`
	// Overloads are in time order, and nil unless the world is an [OverloadWatcher].
	Overloads []Overload `json:"overloads,omitempty"`
	// Spikes are those that are long enough to fail a request. They are nil unless the world is a [SpikeWatcher].
	Spikes []LatencySpike `json:"spikes,omitempty"`
	// Disks are, by node, what the load wrote to the files that faults act on. They are nil
	// for a run without faults, and unless the world is a [FileWatcher].
	Disks []DiskUse `json:"disks,omitempty"`
	// Sites are the sites that the nodes passed, if the world is a [SiteCounter]. Their times are on the
	// history's clock, and negative during the first start.
	Sites []Site `json:"sites,omitempty"`
	// Interrupted reports that the user or Options.Observe ended the run before its plan was
	// complete.
	Interrupted bool `json:"interrupted,omitempty"`
	// EndedEarly is why [Test.StopOn], [Test.Brief] or [Options.Unrecovered] ended the run, or "".
	EndedEarly string `json:"ended_early,omitempty"`
	// CutShort is the first wait that [Options.Failed] or [Test.Unjudged] ended before its bound, or "". The later waits
	// were skipped.
	CutShort Wait `json:"cut_short,omitempty"`
	// Aborted is set if the run ended without its final states, as by cancellation or an error.
	Aborted *Abort `json:"aborted,omitempty"`
	// Warnings are one-line descriptions of problems that did not invalidate the run, such as a
	// replica that could not be read.
	Warnings []string `json:"warnings,omitempty"`
	// ValueForms means that the clients have stored values in the forms that the workload asked for, such as binary.
	ValueForms bool `json:"value_forms,omitempty"`
	// UnsupportedDeletes counts the deletes whose error wrapped [errors.ErrUnsupported], by which a client says that the
	// store does not have that request.
	UnsupportedDeletes int `json:"unsupported_deletes,omitempty"`
	// RemovalProbes has the probes of the nodes that have rejected a removal as absent.
	RemovalProbes []RemovalProbe `json:"removal_probes,omitempty"`
	// FinalReadsHung means that the last attempt at some final read got no reply, as opposed to an error.
	FinalReadsHung bool `json:"final_reads_hung,omitempty"`
	// LargeWrites counts the writes of [Test.Large] values.
	LargeWrites LargeWrites `json:"large_writes,omitzero"`
	// ClientWarning says what the options of the client may hide from the checkers. Warnings includes it.
	ClientWarning string `json:"client_warning,omitempty"`
	// WholeContexts reports that each delete of siblings had the whole context of its client's last read, unless
	// it has [history.Op.PartialContext]. A [System] declares that with a method WholeContexts() bool.
	WholeContexts bool `json:"whole_contexts,omitempty"`
	// SessionTokens reports that a node serves a process only if it has all that the process has seen at other nodes;
	// see [SessionSystem].
	SessionTokens bool `json:"session_tokens,omitempty"`
	// InspectError is why the final state of a replica could not be read, or "".
	InspectError string `json:"inspect_error,omitempty"`
	// Versions are those of the nodes that answered, in order, if the system is [Versioned].
	Versions []NodeVersion `json:"versions,omitempty"`
	// Logs is what the nodes' logs contained, if the run had log patterns.
	Logs *LogScan `json:"logs,omitempty"`
	// Invariants has a record for each of Test.Invariants.
	Invariants []InvariantRecord `json:"invariants,omitempty"`
	// Assertions is what the nodes reported through an Antithesis SDK. It is nil if they have no assertions.
	Assertions *AssertionScan `json:"assertions,omitempty"`
}

// LargeWrites counts the outcomes of the writes of large values, which a history does not tell from other writes.
type LargeWrites struct {
	Acknowledged int `json:"acknowledged"`
	Unanswered   int `json:"unanswered"` // until their timeout
}

// Abort is the point at which cancellation or an error ended a run.
type Abort struct {
	Phase string `json:"phase"` // as in a [Snapshot]
	At    int64  `json:"at"`    // nanoseconds on the history's clock
	// Crashed reports that the cause was a crash that no fault can excuse.
	Crashed bool `json:"crashed,omitempty"`
}

// Serving returns the final members that serve clients, in ascending order.
func (a *Account) Serving() []int { return Serving(a.Roles, a.Members) }

// PlannedPhase is one phase as planned. The fault phase is extended until faults are healed and
// nodes are ready, and the recovery phase until the system serves requests.
type PlannedPhase struct {
	Name string        `json:"name"` // as in the history
	For  time.Duration `json:"for_ns"`
}

// PlannedFault is one episode as planned.
type PlannedFault struct {
	// ID identifies the resulting fault in the history. It is nil if the fault never began.
	ID      *int          `json:"id,omitempty"`
	Kind    string        `json:"kind"`
	Variant string        `json:"variant,omitempty"` // see [VariantOf]
	Traits  Traits        `json:"traits,omitempty"`  // see [Account.Traits]
	Detail  string        `json:"detail"`
	Nodes   []int         `json:"nodes,omitempty"`
	At      time.Duration `json:"at_ns"` // from the start of the fault phase
	For     time.Duration `json:"for_ns"`
	// Late is how long the fault was delayed by waiting for restarted nodes and extended faults.
	Late time.Duration `json:"late_ns,omitempty"`
	// Extended is how much longer than For it lasted; see [Test.FailoverWithin].
	Extended time.Duration `json:"extended_ns,omitempty"`
	// Leader is the node that an [Aim] selected, or nil. State is the Aim's.
	Leader *int   `json:"leader,omitempty"`
	State  string `json:"state,omitempty"`
	// AfterOutage marks an action that no episode requested; see [Action.AfterOutage].
	AfterOutage bool `json:"after_outage,omitempty"`
	// Entry is the Entry of its [Episode].
	Entry string `json:"entry,omitempty"`
	// Lost lists the files that lost data in a power loss. It is nil if there are none or they are
	// unknown.
	Lost *DataLoss `json:"lost,omitempty"`
	// Hits are the files and offsets that a disk fault acted on. It is nil if there are none or they
	// are unknown.
	Hits *DiskHits `json:"hit,omitempty"`
	// Idle reports that the fault was active but had nothing to act on, like a partition between two
	// followers or around a node that is still starting. It counts as neither verified nor failed.
	// So does a fault that was skipped because its target had stopped for good, or by [Aim.Optional].
	Idle bool `json:"idle,omitempty"`
	// Unreached reports that the fault waited for a [Site] which none of its nodes passed in that time. It is false
	// for a power loss that stayed idle because the node had synced everything at the site.
	Unreached bool `json:"unreached,omitempty"`
	// Site is the name of the last [Site] at which the fault crashed its node. It is empty if that crash came later.
	Site string `json:"site,omitempty"`
	// Restarted lists the nodes that were restarted when the fault was healed; see [Test.RestartAfterDiskError].
	Restarted []int `json:"restarted,omitempty"`
}

// VariantOf returns the variant of a fault, if the fault has a method Variant() string.
func VariantOf(f Fault) string {
	if v, ok := f.(interface{ Variant() string }); ok {
		return v.Variant()
	}
	return ""
}

// Crash is a node's process that ended or failed to start without being stopped by a fault: it
// exited, panicked, ran out of memory, or rejected the data on its disk.
type Crash struct {
	Node int `json:"node"`
	// At is nanoseconds on the history's clock.
	At int64 `json:"at"`
	// How is one line: "exited with status 2", "panicked: index out of range",
	// "was killed for want of memory", "refused to start: …".
	How string `json:"how"`
	// Status is the exit status, or 128 plus Signal. It is 0 if the process has none, and in earlier releases' files.
	Status int `json:"status,omitempty"`
	// Signal is the Linux number of the signal that ended the process, or 0.
	Signal int `json:"signal,omitempty"`
	// MayBeAbort reports that Signal is SIGSEGV, but that the process may have called abort instead. For the
	// first process of a container, nothing distinguishes the two.
	MayBeAbort bool `json:"may_be_abort,omitempty"`
	// Panicked reports that the world recovered a panic or a trap of the node.
	// A program's panic is in Log; see [LastWords].
	Panicked bool `json:"panicked,omitempty"`
	// Log is the end of the node's log at that time.
	Log string `json:"log,omitempty"`
	// Fatal is the message with which the process reported a fatal error, which can be further back than Log
	// reaches. If it is empty, reports look for such a message in Log.
	Fatal string `json:"fatal,omitempty"`
	// DiskError is "EIO" or "ENOSPC" if the process exited or called panic after a fault injected
	// that error, either during the fault or within [ShuttingDown] of the error. The world restarts such a
	// node when its disk is healed.
	DiskError string `json:"disk_error,omitempty"`
	// OutOf is the resource whose [Limit] ended the process: it was killed for lack of memory, or
	// exited after a failed call. The world restarts it when the limit is lifted.
	OutOf Resource `json:"out_of,omitempty"`
	// Damaged reports that the process has no DiskError, and exited, called panic or refused to
	// start after a fault destroyed durable data (see [Felt.Betrayed]). The world does not restart
	// it.
	Damaged bool `json:"damaged,omitempty"`
	// Outage reports that the process was started after a total outage, and exited for lack of a
	// cluster; see [Action.AfterOutage]. The run restarts it.
	Outage bool `json:"outage,omitempty"`
	// Reconfigured reports that the process exited without a panic because of a membership change:
	// the node was removed, it could not join yet and was started again, or its join timed out.
	Reconfigured bool `json:"reconfigured,omitempty"`
	// Fenced is the condition under which the process stopped itself, without a panic or a fatal signal. The run
	// restarts it when a fault is healed. See also [Test.ForbiddenFences].
	Fenced Fence `json:"fenced,omitempty"`
}

// LastWords returns the offset and text of the log line with which the Go runtime ended a program:
// a panic, a fatal error, or a signal ("SIGABRT: abort"). Goroutine stacks may follow it. The
// offset is -1 if there is no such line.
func LastWords(log string) (at int, line string) { return logquote.GoRuntime(log) }

// Panicked reports whether the exit status and log show that the Go runtime ended the process. That
// is a crash even if the process was asked to stop.
func Panicked(status int, log string) bool {
	at, _ := LastWords(log)
	return status == 2 && at >= 0
}

// Loss is a failure of the test infrastructure, not of the system: an agent, an address holder, the
// reaper or the container engine ended, or the harness stalled. What that part did or verified
// afterwards is unreliable.
type Loss struct {
	// At is when the loss was detected, in nanoseconds on the history's clock.
	At   int64  `json:"at"`
	What string `json:"what"` // a one-line description
	// Fatal reports that the run cannot continue: the cluster is gone, or its state is unknown.
	Fatal bool `json:"fatal,omitempty"`
}

// ErrWorldLost means that a run ended early because its world is gone or unreachable. It does not
// indicate a bug in the system under test.
var ErrWorldLost = errors.New("the world was lost")

// ErrExited is why a node in a real world is not ready if its process ended by itself.
var ErrExited = errors.New("its process has exited")

// planned returns the test's phases, without those of zero length.
func (t *Test) planned(script *ScriptRecord) []PlannedPhase {
	if script != nil {
		var rest Test
		if script.Own == nil {
			rest.Recovery = t.Recovery
		}
		return append([]PlannedPhase{{Name: history.PhaseBefore}, {Name: history.PhaseFaults}}, rest.planned(nil)...)
	}
	return slices.DeleteFunc([]PlannedPhase{
		{history.PhaseBefore, t.Before}, {history.PhaseFaults, t.During}, {history.PhaseRecovery, t.Recovery},
	}, func(p PlannedPhase) bool { return p.For <= 0 })
}

// Rejoin is the time from the restart of a node until it was ready. The node counts as faulty
// during that time.
type Rejoin struct {
	Node int `json:"node"`
	// Fault is the ID of the fault whose healing restarted the node.
	Fault int `json:"fault"`
	// From and To are nanoseconds on the history's clock. To is [history.Never] if the node did
	// not become ready. If another fault stopped the node first, To is when that was noticed.
	From int64 `json:"from"`
	To   int64 `json:"to"`
	// Until is when the run stopped waiting for a node that did not start after a [BootFault], and
	// otherwise 0.
	Until int64 `json:"until,omitempty"`
	// TimedOut means that the node was not ready within [Test.StartTimeout], although no fault was in force.
	TimedOut bool `json:"timed_out,omitempty"`
	// Error says why the node did not become ready. It is empty if it did.
	Error string `json:"error,omitempty"`
}

// QuietWait is one wait of a quiet check; see [QuietChecks].
type QuietWait struct {
	// From and To are nanoseconds on the history's clock.
	From int64 `json:"from"`
	To   int64 `json:"to"`
	// Loaded is true for a wait until the members serve, and false for a wait without load until the replicas agree.
	Loaded bool `json:"loaded,omitempty"`
	// Missed reports that the wait reached its bound and ended the run.
	Missed bool `json:"missed,omitempty"`
}

// MissedWait returns the wait of a quiet check that ended the run, or nil. It may be called on nil.
func (a *Account) MissedWait() *QuietWait {
	if a == nil || len(a.QuietWaits) == 0 || !a.QuietWaits[len(a.QuietWaits)-1].Missed {
		return nil
	}
	return &a.QuietWaits[len(a.QuietWaits)-1]
}

// A Wait is one of the bounded waits at the end of a run; see [Account.CutShort].
type Wait string

// The waits, in the order in which they occur.
const (
	WaitRecovery Wait = "recovery" // for every node to serve, up to Test.RecoverWithin
	WaitReplicas Wait = "replicas" // for the replicas to converge, up to Test.Settle
	WaitReads    Wait = "reads"    // for the final reads to show every write, up to Test.Settle
)

// Leadership is what a run observed of the system's leader.
type Leadership struct {
	// Changes counts the Checks that found a different leader. It is a lower bound.
	Changes int `json:"changes"`
	// Checks is how often a leader was found after the first time. If it is 0, Changes was not measured.
	Checks int `json:"checks"`
	// Polled reports that the nodes were asked throughout the load. In a simulated world that would change the run,
	// so they are asked only when a fault is aimed at the leader.
	Polled bool `json:"polled,omitempty"`
	// Targeted counts the faults that were aimed at the leader and took effect.
	Targeted int `json:"targeted"`
	// Failover is the median time from such a fault until another node led and had served a write, or 0 if that was
	// never measured. It includes the delay of polling.
	Failover time.Duration `json:"failover_ns,omitempty"`
	// GaveUp reports that a fault lasted for all of [Test.FailoverWithin], and no other node became the leader.
	GaveUp bool `json:"gave_up,omitempty"`
}

// NodeVersion is what a [Versioned] system reported about a node.
type NodeVersion struct {
	Node int `json:"node"`
	// Start is the answer before the load. It is empty for a node that joined later or did not answer.
	Start string `json:"start,omitempty"`
	// End is the answer at the end of the run, if there was one and it differs from Start.
	End string `json:"end,omitempty"`
}

// A Fence is a condition under which a correct node may stop itself; see [Crash.Fenced].
type Fence string

const (
	// FenceClock means that the node's clock is skewed, or that the skew of a peer leaves it without a healthy majority.
	FenceClock Fence = "clock"
	// FenceIsolation means that the node cannot exchange messages with a majority of the members.
	FenceIsolation Fence = "isolation"
)

// DeadAnswer counts the answers that were attributed to a killed or paused node. They show that requests for
// that node go to a different one, so the run has not tested it.
type DeadAnswer struct {
	Node        int `json:"node"`
	Operations  int `json:"operations,omitempty"`
	Inspections int `json:"inspections,omitempty"`
}

// String describes the problem and its remedy.
func (d DeadAnswer) String() string {
	if d.Operations == 0 {
		return fmt.Sprintf("the replica of node %d was read while the node had no process: "+
			"inspect must read only the node that it is given", d.Node)
	}
	return fmt.Sprintf("node %d answered %s while it was not running: connect each client to the node that it is "+
		"opened for, or declare failover (in driver.exec.supports, or with harness.FailoverSystem)",
		d.Node, textfmt.Plural(d.Operations, "operation"))
}
