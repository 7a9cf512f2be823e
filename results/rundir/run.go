package rundir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/domain/formats"
)

// Schema is the first version of the JSON files. Each file has a version of its own; see
// docs/reference/formats.md.
const Schema = 1

// Run is all that is known of one run.
type Run struct {
	// Path is the run directory, as a user can open it; "" if there is none.
	Path string
	Test Test
	// History is nil if none was recorded.
	History *history.History
	// Verdicts is nil if the run was never judged, for example because the
	// harness was killed.
	Verdicts *Verdicts
	// Replicas is nil if the final states were not taken.
	Replicas *Replicas
	// Account is what was asked of the run and what its world saw; nil for a
	// history from elsewhere, and in directories of older versions.
	Account *harness.Account
	// Reading says how the operations are to be understood. Runs of our own
	// need nothing but the zero value; it is not stored.
	Reading checkers.Options
	// Trace is nil if there is none.
	Trace *Trace
	// Statements is nil unless clients reported what they sent for a counterexample.
	Statements *Statements
	// Stacks is nil unless programs broke a liveness claim.
	Stacks *Stacks
	// Explanation is nil unless assay explain has saved one, or a test or campaign has saved its Life.
	Explanation *Explanation
	// HasReport says that the directory has a [ReportFile].
	HasReport bool
	// Logs[i] is the file of a node's log and KeyPages those of pictures of
	// single keys, relative to Path.
	Logs, KeyPages []NumberedFile
	// LogInfo is nil in directories of older versions, and if there are no logs.
	LogInfo *LogInfo
	// Counterexamples are the files with the smallest violations.
	Counterexamples []string
}

// Plan describes what a run does to a subject. It is part of an experiment.Spec, and test.json stores it with the
// resolved values, so a new field is saved and replayed automatically.
type Plan struct {
	Setting  string `json:"profile,omitempty"` // of the subject; the name in files is older
	Workload string `json:"workload"`          // "" in a specification: as fits the setting
	Nemesis  string `json:"nemesis"`           // as on the command line; "" for no fault
	Nodes    int    `json:"nodes"`
	// N is how many replicas a key has, and R and W are how many of them a read and a write
	// wait for. 0 in a specification: all nodes, and as the setting says for that N; 0 in
	// test.json: the store has no such numbers.
	N       int `json:"n,omitempty"`
	R       int `json:"r,omitempty"`
	W       int `json:"w,omitempty"`
	Clients int `json:"clients"`
	Keys    int `json:"keys"` // in use at a time, see workloads.Workload.OpsPerKey
	// Rate is the total number of operations per second; 0 is unlimited.
	Rate float64 `json:"rate"`
	// Burst multiplies Rate around every fault; 0: no bursts. See harness.Test.Burst.
	Burst int `json:"burst,omitempty"`
	// MaxOps is after how many operations the clients stop; 0: no bound.
	MaxOps int `json:"max_ops,omitempty"`
	// Reads is the share of the operations that read (0: half), Deletes the share that delete, and
	// Skew the share that goes to one hot key; see workloads.RegisterOptions.
	Reads   float64 `json:"reads,omitempty"`
	Deletes float64 `json:"deletes,omitempty"`
	Skew    float64 `json:"skew,omitempty"`
	// Reread is when clients read only one key, as workloads.ParseReread reads it; "": never.
	Reread string `json:"reread,omitempty"`
	// WriteOnce is the share of the writes that go to keys of their own; 0: none, as in the plans of
	// older versions. See workloads.WriteOnce.
	WriteOnce float64 `json:"write_once,omitempty"`
	// Conflicts makes clients at several nodes change each of those keys at once.
	Conflicts bool `json:"conflicts,omitempty"`
	// ColdKeys keeps one of the keys in use hot, and lets reads observe the writes to the others. The plans of
	// older versions use all keys evenly. See workloads.Options.
	ColdKeys bool `json:"cold_keys,omitempty"`
	// LateReads adds reads of keys that the load has left, which show how long a replica lags. It has no flag: a run
	// sets it if it measures staleness. The plans of older versions have no such reads.
	LateReads bool `json:"late_reads,omitempty"`
	// Speculate makes compare-and-sets expect values that are not acknowledged yet; see
	// workloads.CASRegisterOptions.
	Speculate bool `json:"speculate,omitempty"`
	// LargeValues is how many writes approach the system's size limit; see harness.LargeValues.
	LargeValues int `json:"large_values,omitempty"`
	// Values lists the unusual forms in which values are stored, as in "empty,binary"; "": as decimal numbers.
	Values string `json:"values,omitempty"`
	// MoveEvery is after how many operations a client goes on to the next node; 0: it stays.
	MoveEvery int `json:"move_every,omitempty"`
	// Zones places the nodes and clients in zones, as on the command line; "": there are none.
	Zones string `json:"zones,omitempty"`
	// InTurn gives operations to the clients in rotation, so that a slow node receives as many as the others.
	// It has no flag, so only a stored run repeats it.
	InTurn bool `json:"in_turn,omitempty"`
	// With is a list of the subject's variations and options, as on the command line.
	With string `json:"with,omitempty"`
	// Release is the version of the system under test; "": the subject's default.
	Release string `json:"release,omitempty"`
	// NodeArgs and NodeEnv change the arguments and the environment of every node; see docker.Override.
	NodeArgs []string `json:"node_args,omitempty"`
	NodeEnv  []string `json:"node_env,omitempty"`
	// Freeze draws the faults for half of their phase, and keeps the last ones in force for the
	// rest of it.
	Freeze bool `json:"freeze,omitempty"`
	// QuietChecks stops the load after each heal until the system has recovered; see harness.QuietChecks.
	QuietChecks bool `json:"quiet_checks,omitempty"`
	// PlainDelays makes every message and every sync of the simulator take the same time,
	// instead of some of them long.
	PlainDelays bool `json:"plain_delays,omitempty"`
	// TailDelay is the delay that one in a hundred messages between the simulator's nodes exceeds;
	// 0: the usual one.
	TailDelay time.Duration `json:"tail_delay_ns,omitempty"`
	// Faster divides the default latency of the simulator's messages and syncs; 0 leaves it unchanged.
	Faster int `json:"faster,omitempty"`
	// Backlog is how many messages wait for a paused node of the simulator; 0: all.
	Backlog int `json:"backlog,omitempty"`
	// Preempt deschedules the goroutines of the program world's nodes at seeded points.
	Preempt bool `json:"preempt,omitempty"`
	// Seed is a string in JSON, where numbers end at 2^53.
	Seed      uint64        `json:"seed,string"`
	OpTimeout time.Duration `json:"op_timeout_ns"`
	// Before, During and Recovery are the phases, and Settle comes after them; see
	// harness.Test.
	Before   time.Duration `json:"before_ns"`
	During   time.Duration `json:"during_ns"`
	Recovery time.Duration `json:"recovery_ns"`
	Settle   time.Duration `json:"settle_ns"`
	// RecoverWithin is the bound of the claim "recovers", and StartTimeout how long a node may take
	// to be ready; see harness.Test. 0 in a specification: as the setting says. 0 in test.json: the
	// run is of an earlier version, which did not wait for either.
	RecoverWithin time.Duration `json:"recover_within_ns,omitempty"`
	StartTimeout  time.Duration `json:"start_timeout_ns,omitempty"`
	// PaceStuck is set in test.json if the run is brief or changes the membership, except by earlier versions; see
	// harness.Test. A specification need not set it.
	PaceStuck bool `json:"pace_stuck,omitempty"`
	// FullWaits is set in test.json, except by earlier versions; see harness.Test.ShortWaits. A specification need
	// not set it.
	FullWaits bool `json:"full_waits,omitempty"`
	// ChecksConnections is set in the test.json of simulated programs, except by earlier versions; see
	// harness.Test.TrustConnections. A specification need not set it.
	ChecksConnections bool `json:"checks_connections,omitempty"`
	// ConnectionLimit is how many open connections a node served in the client check; 0: it found no limit. A run
	// whose clients would approach it closes each connection after one request. A specification need not set it.
	ConnectionLimit int `json:"connection_limit,omitempty"`
	// WarmUp is how long the store refused requests in the client check, after it had reported that it was ready. The load
	// begins that much later. A specification need not set it.
	WarmUp time.Duration `json:"warm_up_ns,omitempty"`
	// StopOnViolation ends the load when linearizability or an isolation level is certainly broken.
	StopOnViolation bool `json:"stop_on_violation,omitempty"`
	// StopOn lists the claims whose first certain violation ends a simulated run, whether or not they are judged.
	StopOn []checkers.Claim `json:"stop_on,omitempty"`
	// Brief bounds the work of a simulated run; see harness.Test.
	Brief bool `json:"brief,omitempty"`
	// LogNever and LogExpect are log patterns in addition to those of the setting; see
	// harness.LogPatterns.
	LogNever  []string `json:"log_never,omitempty"`
	LogExpect []string `json:"log_expect,omitempty"`
	// Checker selects the checker of linearizability; "": both, and in a simulated series on a sample.
	Checker checkers.Engine `json:"checker,omitempty"`
	// Claims are what is judged; nil in a specification: what people claim of the setting.
	Claims []checkers.Claim `json:"claims,omitempty"`
	// UntilExcepted lists claims that count only until a fault that their promise excepts. A run adds those that it
	// broke before such a fault.
	UntilExcepted []checkers.Claim `json:"until_excepted,omitempty"`
	// Forks change the seed during a simulated run. They have no flag, so only a stored run repeats them.
	Forks []harness.Fork `json:"forks,omitempty"`
	// Script has the steps that a script took. They replace the schedule, and Nemesis lists their faults.
	Script []harness.Step `json:"script,omitempty"`
}

// Test describes a run completely enough to repeat it.
type Test struct {
	Schema  int    `json:"schema"`
	Name    string `json:"name"`
	World   string `json:"world"` // sim, program, docker or local
	System  string `json:"system"`
	Subject string `json:"subject,omitempty"` // "" in directories of older versions
	// SubjectFile is the name of the subject file in [SubjectDir]; "" if there is none.
	SubjectFile string `json:"subject_file,omitempty"`
	Plan
	// DefaultQuorums reports that R and W are the defaults that the setting declared in its Quorums. A regression case
	// then follows a change of those defaults.
	DefaultQuorums bool `json:"default_quorums,omitempty"`
	// Emulated is set if clients built the workload's data structure from other requests.
	Emulated Emulation `json:"emulated,omitempty"`
	// Native is set if the store has its own requests for a data structure that could have been emulated.
	Native bool `json:"native,omitempty"`
	// Theory is what is expected of the claims; nil where nobody knows the setting.
	Theory []Theory `json:"theory,omitempty"`
	// Survives is how many simultaneously faulty nodes the setting claims to tolerate, or nil if unspecified.
	Survives *int `json:"survives,omitempty"`
	// Schedule is the faults in their stored form, see package nemesis.
	Schedule json.RawMessage `json:"schedule,omitempty"`
	// Small reports that the run was shrunk for one claim, so it is weak evidence about the others.
	Small bool `json:"small,omitempty"`
	// RejectMasked is set for a run that is the only evidence about its faults; see checkers.TestedOptions.
	RejectMasked bool `json:"reject_masked,omitempty"`
	// OptionalActions is set for a run that counts even if none of its actions was possible.
	OptionalActions bool `json:"optional_actions,omitempty"`
	// Started is the wall-clock time at which the run began.
	Started time.Time `json:"started,omitzero"`
	Assay   Build     `json:"assay,omitzero"`
	// Programs are what ran in the world of programs, zero in the others.
	Programs Programs `json:"programs,omitzero"`
	// Replay are the words of the command that runs it again.
	Replay []string `json:"replay,omitempty"`
	// Standalone runs it again from the subject file alone, where Replay is a go test command.
	Standalone []string `json:"standalone,omitempty"`
	// Local repeats its load in the local world. It is set if a simulated program failed without faults, because the
	// native build of that program may behave differently.
	Local []string `json:"local,omitempty"`
	// HistoryHash is the hash of the history that failed, in a regression case or a known failure
	// that records it. A run directory has it in [Verdicts].
	HistoryHash string `json:"history_hash,omitempty"`
	// Failures identifies what failed, in a regression case or a known failure that records it.
	Failures []failure.Kind `json:"failures,omitempty"`
	// Recurrence is how often the failure recurred with other seeds, if that was measured when it was saved.
	Recurrence *Recurrence `json:"recurrence,omitempty"`

	// Nemesis and Profile mirror Plan.Nemesis and Plan.Setting; see [Test.Synced].
	//
	// Deprecated: Use Plan.Nemesis and Plan.Setting.
	Nemesis, Profile string `json:"-"`
	// Cuts are the links that the partitions of the schedule cut.
	//
	// Deprecated: Use the field Partition of the faults in the history.
	Cuts []Cut `json:"cuts,omitempty"`

	synced struct{ nemesis, profile string } // the mirrors after the last Synced
}

// Recurrence is the rate of a failure: Failed of Runs had it, not counting the run that was saved.
type Recurrence struct {
	Failed int `json:"failed"`
	Runs   int `json:"runs"`
	// Activity is that of a run that failed.
	Activity failure.Activity `json:"activity,omitzero"`
	// Plan and Schedule are what ran, with the seeds after the plan's. They are nil if that was the test itself.
	Plan     *Plan           `json:"plan,omitempty"`
	Schedule json.RawMessage `json:"schedule,omitempty"`
	// Exposure names a kind of [harness.Exposure] at which each run had further faults, or is "".
	Exposure string `json:"exposure,omitempty"`
}

// ReplayCommand is the command that runs the test again, quoted for a shell.
func (t *Test) ReplayCommand() string { return textfmt.Command(t.Replay) }

// Programs are the hashes of the WebAssembly that nodes and clients were.
type Programs struct {
	Nodes   string `json:"nodes"`
	Clients string `json:"clients"`
}

// Verdicts are the results of checking the claims.
type Verdicts struct {
	Schema int `json:"schema"`
	// Verdict is the worst of Results; see [checkers.Overall].
	Verdict checkers.Verdict `json:"verdict"`
	// Error is why the run itself failed; "" if it did not. It is [Interrupted] where
	// somebody ended it early.
	Error   string            `json:"error,omitempty"`
	Results []checkers.Result `json:"results"`
	Phases  []PhaseStats      `json:"phases,omitempty"`
	// HistoryHash is the hash of the history in hexadecimal, to compare a
	// replay with.
	HistoryHash string `json:"history_hash,omitempty"`
	// Stopped says that the load was ended at the first violation.
	Stopped bool `json:"stopped,omitempty"`
	// Severity is nil if no node was faulty, or the setting does not say what it survives.
	Severity *Severity `json:"severity,omitempty"`
	// Agreement is nil if the run had no fault, or if its replicas were not compared while the clients ran.
	Agreement *Agreement `json:"agreement,omitempty"`
	// Descriptions has the violations of a saved run in words. Earlier releases stored none.
	Descriptions map[checkers.Claim]Description `json:"descriptions,omitempty"`
}

// Agreement is how long the replicas took to agree after the last fault of a run was healed. They agree once each
// key that differed then has been seen with equal replicas, so later writes in progress do not count.
type Agreement struct {
	// Fault is the kind of that fault.
	Fault string `json:"fault"`
	// Agreed is false if the replicas differed at the end of the run.
	Agreed bool `json:"agreed"`
	// After is the time from the healing to the first comparison that found agreement, or else to the last one.
	After time.Duration `json:"after_ns"`
	// Resolution is how much sooner than After the replicas may have agreed.
	Resolution time.Duration `json:"resolution_ns,omitempty"`
	// MostKeys is the greatest number of keys that differed in one comparison, and KeysLeft the number in the last.
	MostKeys int `json:"most_keys"`
	KeysLeft int `json:"keys_left,omitempty"`
	// Replayed means that a second execution measured it, because reading a simulated program changes its run. That
	// execution was the same until the fault was healed, and compared the replicas only from then on.
	Replayed bool `json:"replayed,omitempty"`
}

// Description is a violation as every report shows it.
type Description struct {
	Sentence string   `json:"sentence"`
	Steps    []string `json:"steps,omitempty"`
}

// Severity compares the faults that occurred with [Test.Survives].
type Severity struct {
	Survivable bool  `json:"survivable"`
	Faulty     []int `json:"faulty"` // the most nodes at one time
}

// Interrupted is the Error of a run that was ended early, by Ctrl-C for example.
const Interrupted = "interrupted"

// Interrupted reports whether the run was ended early. It may be called on nil.
func (v *Verdicts) Interrupted() bool { return v != nil && v.Error == Interrupted }

// PhaseStats are the figures of one phase for a group of operations.
type PhaseStats struct {
	Phase string `json:"phase"`
	// Group says which operations they are: "all", "read", "node 3", "majority
	// side", …
	Group string `json:"group"`
	OK    int    `json:"ok"`
	Fail  int    `json:"fail"`
	Info  int    `json:"info"`
	// Latencies of the ok operations; 0 if there are none.
	P50 time.Duration `json:"p50_ns"`
	P95 time.Duration `json:"p95_ns"`
	P99 time.Duration `json:"p99_ns"`
	Max time.Duration `json:"max_ns"`
}

// Replicas are the final states.
type Replicas struct {
	// Of is the hash of the history that they belong to, see [Verdicts].HistoryHash; "" in
	// older runs.
	Of string
	// Settled is how long the replicas took to agree after the clients had
	// stopped; negative if they never did within the bound.
	Settled time.Duration
	// States[node][key] is parallel to History.Keys; a nil row is a node
	// that could not be read.
	States [][]harness.Replica
	// Samples are how far they differed, by time.
	Samples []harness.Sample
	// Reads are what clients read back at the end, see
	// harness.Result.FinalReads.
	Reads [][]harness.Replica
	// ReadBack and ReadBackSettled are States and Settled after clients had read the keys on
	// which replicas differed; nil if they had not.
	ReadBack        [][]harness.Replica
	ReadBackSettled time.Duration
}

// Input is what checkers see of the run.
func (r *Run) Input() checkers.Input {
	in := checkers.Input{History: r.History, Settled: -1, Account: r.Account}
	if r.Replicas != nil {
		in.Replicas, in.Settled, in.FinalReads = r.Replicas.States, r.Replicas.Settled, r.Replicas.Reads
		in.ReadBack, in.ReadBackSettled = r.Replicas.ReadBack, r.Replicas.ReadBackSettled
	}
	return in
}

// WriteTest stores what is run. Write it first: it makes the directory a run
// directory.
func (d *Dir) WriteTest(t Test) error {
	t.Schema = formats.Test.Current
	return d.writeJSON(TestFile, t)
}

// WriteVerdicts stores the verdicts.
func (d *Dir) WriteVerdicts(v Verdicts) error {
	v.Schema = formats.Verdicts.Current
	return d.writeJSON(VerdictsFile, verdictsJSON{v, versionOf(v.HistoryHash)})
}

type verdictsJSON struct {
	Verdicts
	hashVersion
}

// WriteAccount stores the run manifest.
func (d *Dir) WriteAccount(a *harness.Account) error {
	return d.writeJSON(accountFile, accountJSON{formats.Account.Current, *a})
}

type accountJSON struct {
	Schema int `json:"schema"`
	harness.Account
}

func (d *Dir) readAccount() (*harness.Account, error) {
	a, err := readOptional[accountJSON](d, accountFile, formats.Account)
	if err != nil || a == nil {
		return nil, err
	}
	return &a.Account, nil
}

// WriteReplicas stores the final states of the replicas.
func (d *Dir) WriteReplicas(r Replicas) error {
	return d.writeJSON(ReplicasFile, replicasJSON{
		Schema: formats.Replicas.Current, Of: r.Of, hashVersion: versionOf(r.Of),
		Settled: r.Settled, Samples: r.Samples, Nodes: toJSON(r.States), Reads: toJSON(r.Reads),
		ReadBack: toJSON(r.ReadBack), ReadBackSettled: r.ReadBackSettled,
	})
}

func toJSON(rows [][]harness.Replica) [][]replicaJSON {
	out := make([][]replicaJSON, len(rows))
	for i, row := range rows {
		if row == nil {
			continue
		}
		out[i] = make([]replicaJSON, len(row))
		for key, s := range row {
			j := replicaJSON{Values: s.Values, Stamp: s.Stamp, Elsewhere: s.Elsewhere, Unanswered: s.Unanswered}
			if s.Present {
				v := int64(s.Value)
				j.Value = &v
			}
			out[i][key] = j
		}
	}
	return out
}

func fromJSON(rows [][]replicaJSON) [][]harness.Replica {
	if rows == nil {
		return nil
	}
	out := make([][]harness.Replica, len(rows))
	for i, row := range rows {
		if row == nil {
			continue
		}
		out[i] = make([]harness.Replica, len(row))
		for key, j := range row {
			s := harness.Replica{Value: history.Nil, Values: j.Values, Stamp: j.Stamp, Elsewhere: j.Elsewhere, Unanswered: j.Unanswered}
			if j.Value != nil {
				s.Present, s.Value = true, history.Value(*j.Value)
			}
			out[i][key] = s
		}
	}
	return out
}

type replicasJSON struct {
	Schema  int              `json:"schema"`
	Of      string           `json:"history_hash,omitempty"`
	Settled time.Duration    `json:"settled_ns"` // negative: never
	Nodes   [][]replicaJSON  `json:"nodes"`      // null: could not be read
	Samples []harness.Sample `json:"samples,omitempty"`
	Reads   [][]replicaJSON  `json:"reads,omitempty"` // null: did not answer

	ReadBack        [][]replicaJSON `json:"read_back,omitempty"`
	ReadBackSettled time.Duration   `json:"read_back_settled_ns,omitempty"`
	hashVersion
}

type replicaJSON struct {
	Value     *int64          `json:"value"`            // null: absent
	Values    []history.Value `json:"values,omitempty"` // all of a key that can have several
	Stamp     string          `json:"stamp,omitempty"`
	Elsewhere bool            `json:"elsewhere,omitempty"` // the node is no replica of the key

	Unanswered bool `json:"unanswered,omitempty"` // the last attempt to read it back failed
}

// WritePicture stores the message diagram, if the run has a trace.
func (d *Dir) WritePicture(run *Run, draw func(io.Writer, *Run) error) error {
	if run.Trace == nil {
		return nil
	}
	return d.write(PictureFile, func(w io.Writer) error { return draw(w, run) })
}

// WriteReport stores the bug report that render writes.
func (d *Dir) WriteReport(run *Run, render func(io.Writer, *Run) error) error {
	return d.write(ReportFile, func(w io.Writer) error { return render(w, run) })
}

// WritePage stores the minimal counterexamples, and the page that links to them, to the logs and to the key pages.
func (d *Dir) WritePage(run *Run, draw func(io.Writer, *Run) error) error {
	if err := d.writeCounterexamples(run); err != nil {
		return err
	}
	withFiles := *run
	withFiles.Path = d.path
	if err := d.list(&withFiles); err != nil {
		return err
	}
	return d.write(PageFile, func(w io.Writer) error { return draw(w, &withFiles) })
}

// Load reads a run directory. Parts that a crashed harness did not write are nil. A damaged file is an error,
// except that a truncated history is read up to its end (see [history.History.Cut]).
func Load(path string) (*Run, error) {
	d, err := Open(path)
	if err != nil {
		return nil, err
	}
	run, err := d.peek()
	if err != nil {
		return nil, err
	}
	if run.History, err = d.readHistory(); err != nil {
		return nil, err
	}
	run.Test.NameValues(run.History)
	if run.Replicas, err = d.readReplicas(); err != nil {
		return nil, err
	}
	if run.Account, err = d.readAccount(); err != nil {
		return nil, err
	}
	if run.Trace, err = d.readTrace(); err != nil {
		return nil, err
	}
	if run.Stacks, err = readOptional[Stacks](d, StacksFile, formats.Stacks); err != nil {
		return nil, err
	}
	if run.Statements, err = readOptional[Statements](d, StatementsFile, formats.Statements); err != nil {
		return nil, err
	}
	if run.Explanation, err = d.readExplanation(); err != nil {
		return nil, err
	}
	if err := d.fit(run); err != nil {
		return nil, err
	}
	return run, d.list(run)
}

// list fills in which files are there.
func (d *Dir) list(run *Run) (err error) {
	if run.Logs, err = d.numbered(logsDir, "node-", ".log"); err != nil {
		return err
	}
	if run.KeyPages, err = d.numbered(".", "key-", ".html"); err != nil {
		return err
	}
	if run.LogInfo, err = readOptional[LogInfo](d, LogInfoFile, formats.Logs); err != nil {
		return err
	}
	_, err = regular(filepath.Join(d.path, ReportFile), mostData)
	run.HasReport = err == nil
	run.Counterexamples, err = d.counterexamples()
	return err
}

// WriteTrace stores what happened between the nodes around a violation.
func (d *Dir) WriteTrace(t Trace) error {
	t.Schema = formats.Trace.Current
	return d.writeJSON(TraceFile, t)
}

func (d *Dir) readTrace() (*Trace, error) {
	t, err := readOptional[Trace](d, TraceFile, formats.Trace)
	if err != nil || t == nil {
		return nil, err
	}
	t.Sort()
	return t, nil
}

// Peek reads the test and the verdicts, without the history.
func Peek(path string) (*Run, error) {
	d, err := Open(path)
	if err != nil {
		return nil, err
	}
	return d.peek()
}

// ReadTest reads a regression case, which has the format of [TestFile].
func ReadTest(path string) (t Test, err error) {
	d := Dir{path: filepath.Dir(path)}
	if there, err := d.readJSON(filepath.Base(path), formats.Case, &t); err != nil || there {
		return t, err
	}
	return t, fmt.Errorf("there is no file %s", path)
}

func (d *Dir) peek() (run *Run, err error) {
	run = &Run{Path: d.Path()}
	if _, err := d.readJSON(TestFile, formats.Test, &run.Test); err != nil {
		return nil, err
	}
	if err := run.Test.numbers(); err != nil {
		return nil, rangecheck.InFile(filepath.Join(d.path, TestFile), err)
	}
	run.Verdicts, err = d.readVerdicts()
	return run, err
}

func (d *Dir) readHistory() (*history.History, error) {
	// An empty file is a run that did not come to its first operation.
	size, err := regular(d.HistoryPath(), mostHistory())
	if errors.Is(err, fs.ErrNotExist) || err == nil && size == 0 {
		return nil, nil
	}
	if err != nil {
		return nil, unread("reading the history", err)
	}
	h, err := history.ReadFile(d.HistoryPath())
	if err != nil {
		return nil, fmt.Errorf("reading the history: %w", err)
	}
	return h, nil
}

func (d *Dir) readVerdicts() (*Verdicts, error) {
	v, err := readOptional[verdictsJSON](d, VerdictsFile, formats.Verdicts)
	if err != nil || v == nil {
		return nil, err
	}
	if err := v.check(filepath.Join(d.path, VerdictsFile)); err != nil {
		return nil, err
	}
	return &v.Verdicts, nil
}

func (d *Dir) readReplicas() (*Replicas, error) {
	in, err := readOptional[replicasJSON](d, ReplicasFile, formats.Replicas)
	if err != nil || in == nil {
		return nil, err
	}
	if err := in.check(filepath.Join(d.path, ReplicasFile)); err != nil {
		return nil, err
	}
	return &Replicas{Of: in.Of, Settled: in.Settled, Samples: in.Samples, States: fromJSON(in.Nodes), Reads: fromJSON(in.Reads),
		ReadBack: fromJSON(in.ReadBack), ReadBackSettled: in.ReadBackSettled}, nil
}
