// Package subject describes a store under test. Most tests need three names, which package assay also exports:
//
//   - A [Subject] is the store, with its workloads and its settings.
//   - A [Setting] is one configuration. It needs a Name, and a System that starts nodes and connects clients.
//   - A [Promise] is a claim that a setting guarantees, perhaps only without certain faults.
//
// Pass the subject to assay.Test or assay.Main. Package subjectfile loads one from YAML instead.
//
// A store whose quorums are configurable adds [Setting.Quorums]. One whose promises depend on the run in other
// ways uses [Setting.Deploy]; see internal/simstore.
package subject

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/refusal"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/workloads"
)

// Subject describes a replicated store under test. It must not be modified once it is in use.
type Subject struct {
	// Name is one word, used in commands and run directories.
	Name string
	// Doc is a one-line description.
	Doc string
	// Settings are the configurations to test, the weakest first. There must be at least one.
	// [Subject.For] chooses the default.
	Settings []Setting
	// Workloads names the workloads that the clients support, the default first. Nil means register.
	// Key-value workloads need clients that implement workloads.KV, and transactional ones need
	// harness.Transactor or harness.Beginner.
	Workloads []string
	// Deletes means that the clients can delete keys, so aimed runs and hunts include deletions.
	Deletes bool
	// ExplicitDeletes means that no driver has merely assumed that. A delete without effect is then a violation.
	ExplicitDeletes bool
	// OptionalDeletes means that the store may lack the request that deletes a key, because only a driver's default
	// names it. No answer to that request is then a violation, except a crash, until a delete has succeeded.
	OptionalDeletes bool
	// Variations are optional changes to the settings that have a Deploy function.
	Variations []Variation
	// Options are the parameters that a run can set. The System must be [Configurable].
	Options []Option
	// Releases says what --release accepts, such as "a version of example.org/kv, such as v1.2.0". It is
	// empty if the subject has only one release. The System must be [Configurable].
	Releases string
	// Grid is the default setting of runs and matrices that choose R and W. If it is empty, a matrix
	// uses all settings that have quorums, and a run the last of them.
	Grid string
	// Beside means that this is not the program's default subject, so commands must name it.
	// assay.Main sets it.
	Beside bool

	// Files are copied into the directory "subject" of every run directory, by relative name.
	Files map[string][]byte
	// File is the name, among Files, of the subject file; "" if the subject was not loaded from one.
	File string
	// Path is the subject file as the user named it.
	Path string
	// Secrets are texts, such as passwords, that are replaced by "[redacted]" in everything that is saved or printed.
	Secrets []string
}

// Setting is one configuration of a subject.
type Setting struct {
	// Name is one word, for commands, tables and run directories.
	Name string
	// Doc says in a few words how the setting works. A matrix prints it to explain its rows.
	Doc string
	// Says is what people claim of the setting, which may be wrong. Source is where they claim it.
	Says, Source string
	// Workload is the setting's default workload. Empty means the subject's default.
	Workload string
	// Shows lists the workloads for which this is the default setting.
	Shows []string

	// Nodes is the default size of the setting's cluster. Zero means the default of each command.
	// A matrix, a hunt and a nightly run do not vary a size that is set here, unless MinNodes is set too.
	Nodes int
	// MinNodes, if not 0, lets a simulated hunt vary Nodes, down to this size, and aimed runs add nodes beyond N,
	// unless the store then copies a key to every node.
	MinNodes int

	// System starts nodes and connects clients. It must implement sim.System, program.System or
	// docker.System. One value serves many runs, including concurrent ones.
	System harness.System
	// Configure, if not nil, stands in for the method of a [Configurable] System.
	Configure func(Configuration) (harness.System, error)
	// Quorums is the default N/R/W of a store in which a run can choose them, such as "3/2/2". R and W can
	// also be one, quorum or all, and N is all if every node holds every key. Configure receives the
	// numbers of each run, so System may be nil unless it has roles.
	Quorums string
	// Levels are the store's own names for R and W, and its only choices. Quorums, rules and tables use them.
	// Configure still receives numbers, and the first level with a number of replicas stands for that number.
	Levels []Level
	// CAS means that the clients support compare-and-set.
	CAS bool
	// SpuriousCAS means that a compare-and-set may fail although the key has the expected value.
	// Otherwise such a failure is a violation.
	SpuriousCAS bool
	// Native lists the workloads whose operations the clients implement directly, such as "queue" for
	// a broker. Other workloads are built from get, put and compare-and-set.
	Native []string
	// Types lists a workload for each data type of the store, such as register, set and counter. A Go test or a hunt
	// that names no workload runs each of them. Nil means that a Go test runs only the default workload.
	Types []string
	// SetRemovals means that the clients of a native set also perform history.Remove.
	SetRemovals bool
	// Amounts says what the clients can add to a native counter: [AmountsOne] (the default), [AmountsPositive] or
	// [AmountsAny].
	Amounts string
	// Unfelt lists the faults that do not apply, such as "clock" for a store that never reads the
	// time. A run with such a fault would test nothing, so the fault is rejected when requested by
	// name, and omitted from default lists. A variant, such as "power:reorder", leaves the rest of its kind in use.
	Unfelt string
	// Survives returns how many faulty nodes a cluster of the given size tolerates while still
	// serving. It may be nil. See nemesis.Limit.
	Survives func(nodes int) int
	// Promises lists what the setting guarantees. Nil means linearizable, no-lost-write, converges,
	// recovers and, for transactions, strict-serializable, under all faults.
	Promises []Promise
	// Claimed lists what people assume of the setting, although it does not promise it. A run checks
	// these claims by default, and a violation makes it broken, as expected.
	Claimed []checkers.Claim

	// Rate, Duration, OpTimeout and Nemesis are the values of --rate, --duration, --op-timeout and
	// --nemesis in every command and Go test that does not set them. Zero means the default of each
	// command. Faults that do not apply to the setting or the world are omitted. An aimed run may have a
	// lower rate and a longer duration.
	Rate                float64
	Duration, OpTimeout time.Duration
	Nemesis             string
	// Zones is the default of --zones in the same way, such as "east,west,rtt=40ms".
	Zones string

	// RecoverWithin is how long after the last fault every node has to serve again: the bound of
	// the claim "recovers", and at least the time that replicas have to converge. 0 means one
	// minute. The flag --recover-within overrides it.
	RecoverWithin time.Duration
	// StartTimeout is how long a node may take from a start or restart until Ready passes. 0 means
	// five minutes. The flag --start-timeout overrides it.
	StartTimeout time.Duration
	// NoFailover means that no node replaces a faulty leader, so faults on it do not wait for a successor.
	NoFailover bool
	// RestartAfterDiskError means that a node deliberately refuses writes after a disk error, until it is restarted.
	// A run then restarts such a node when its disk is healed, and checks all promises as usual.
	RestartAfterDiskError bool
	// BinaryValues promises that values keep bytes that are not UTF-8. Some runs of a test then write such values.
	BinaryValues bool

	// LogNever lists regular expressions that no line of a node's log may match. If there are any,
	// every run checks the claim no-forbidden-log. See [harness.LogPatterns].
	LogNever []string
	// LogExpect lists regular expressions that some run should log. A run reports which appeared,
	// and a hunt in how many runs. They change no verdict.
	LogExpect []string
	// Invariants are conditions on the replicas' states. If there are any, every run checks the claim
	// invariants.
	Invariants []harness.Invariant

	// Unavailable, if not nil, is why the setting cannot run on this machine, such as a missing file.
	// Runs of the setting fail with this error, and other settings are not affected.
	Unavailable error

	// Deploy, if set, replaces the fields from System to Promises, so that they can depend on the run.
	// It must be deterministic.
	Deploy func(Deployment) Deployed
}

// Promise is a claim that a setting guarantees.
type Promise struct {
	Claim checkers.Claim
	// Except lists the faults under which the claim is not promised, such as "clock,kill". For no-crash, it lists
	// those under which a node may stop itself; a panic is never accepted.
	Except string
	// Because says in one sentence why the claim holds, or why it does not under those faults.
	Because string
	// If restricts the promise to some of the setting's Quorums, as in "r + w > n". It has Go's syntax:
	// whole numbers, n, r, w, one, quorum, all, the Levels with _ for -, + - * /, comparisons, && and ||.
	If string
	// Types restricts the promise to some data types, as in "set,counter". By default it covers each type on which
	// its claim has a meaning.
	Types string
}

// Deployment is what a run requests from a setting.
type Deployment struct {
	Nodes int // in the cluster
	// N is the number of replicas of a key, and R and W are the read and write quorums. Zero means the
	// setting's default.
	N, R, W   int
	Workload  *workloads.Workload
	Faults    []nemesis.Spec
	OpTimeout time.Duration // how long a client waits for one operation
	// With names the requested Variations. Deploy reports an unsupported one in [Deployed.Unfit].
	With []string
	// Configuration is applied to the System that Deploy returns.
	Configuration Configuration
	// Programs means that the nodes are whole programs, as in every world but sim.
	Programs bool
	// RoundTrip is the longest round-trip time between zones, or 0 without zones.
	RoundTrip time.Duration
}

// Deployed is a setting as configured for one run.
type Deployed struct {
	System harness.System
	CAS    bool // clients can compare and set
	// SpuriousCAS is as in [Setting].
	SpuriousCAS bool
	Native      bool // clients perform the workload's operations themselves
	// N, R and W are the numbers in force; 0 where the store has no such numbers.
	N, R, W int
	// Nodes is the least number of nodes on which the setting shows what is said of it.
	Nodes int
	// Claimed lists what people claim of the setting under these faults, which may be wrong.
	Claimed []checkers.Claim
	// Expect returns what is promised of a claim under the deployment's faults.
	Expect func(checkers.Claim) Expectation
	// CoversDiskLoss means that Expect accounts for faults that destroy a node's data. Otherwise a matrix
	// assumes no promise under such faults, unless they were requested.
	CoversDiskLoss bool
	// Measured, if set, returns how often matrix runs broke a claim that is not promised, and the key
	// of that rate in the subject's table.
	Measured func(checkers.Claim) (key string, r Rate)
	// SideReads and SideWrites are how many nodes one side of a partition needs to serve reads and
	// writes. Zero means unknown.
	SideReads, SideWrites int
	// SideMayRead, if not zero, is the size from which a smaller side may still serve some reads.
	SideMayRead int
	// Survives is how many faulty nodes the cluster tolerates. It may be nil.
	Survives *int
	// RecoverWithin and StartTimeout replace those of the [Setting] unless they are 0.
	RecoverWithin, StartTimeout time.Duration
	// Partial means that operations wait for R or W of N replicas and do nothing more for consistency,
	// so staleness can be predicted from the delays.
	Partial bool
	// ForbiddenFences lists the conditions under which a node must not stop itself. A promise of no-crash sets it.
	ForbiddenFences []harness.Fence
	// Warning describes a part of the setting that has no effect, if there is one.
	Warning string
	// Wrong reports an invalid configuration, such as inconsistent numbers.
	Wrong error
	// Unfit reports that the workload is unsupported, or that a fault does not apply. A matrix omits
	// such runs.
	Unfit error
}

// Expectation is what theory or the store's author says about a claim.
type Expectation struct {
	// Holds means that the claim is promised, so any violation is a bug. Otherwise the claim is
	// expected to break sooner or later.
	Holds  bool
	Reason string // one sentence
	// Unsaid means that the setting does not mention the claim. It is checked only on request.
	Unsaid bool
}

// Validate returns an error if the subject is incomplete or inconsistent.
func (s *Subject) Validate() error {
	if s == nil {
		return errors.New("the subject is nil: pass the subject under test")
	}
	if err := textfmt.CheckName("a subject", s.Name); err != nil {
		return err
	}
	if len(s.Settings) == 0 {
		return fmt.Errorf("subject %s has no setting: add one with a System", s.Name)
	}
	if err := s.validateFiles(); err != nil {
		return err
	}
	for _, name := range s.workloads() {
		w, err := workloads.ByName(name)
		if err != nil {
			return fmt.Errorf("subject %s: %w", s.Name, err)
		}
		for _, c := range slices.Concat(w.Claims, w.Also) {
			if _, known := checkers.Define(c); !known {
				return fmt.Errorf("workload %s of subject %s checks %q, which is not a claim; the claims are: %s",
					name, s.Name, c, checkers.ListClaims(checkers.Claims()))
			}
		}
	}
	for i, set := range s.Settings {
		if err := textfmt.CheckName("a setting of "+s.Name, set.Name); err != nil {
			return err
		}
		if slices.ContainsFunc(s.Settings[:i], func(x Setting) bool { return x.Name == set.Name }) {
			return fmt.Errorf("subject %s has two settings named %s", s.Name, set.Name)
		}
		if set.Nodes < 0 {
			return fmt.Errorf("setting %s of subject %s has %d nodes: use 0 for the default",
				set.Name, s.Name, set.Nodes)
		}
		if set.MinNodes < 0 || set.MinNodes > set.Nodes {
			return fmt.Errorf("setting %s of subject %s has MinNodes %d: use 0, or at most its Nodes (%d)",
				set.Name, s.Name, set.MinNodes, set.Nodes)
		}
		if err := set.checkQuorums(); err != nil {
			return fmt.Errorf("setting %s of subject %s: %w", set.Name, s.Name, err)
		}
		system := set.Default().System
		if missing(system) {
			return fmt.Errorf("setting %s of subject %s has no System (got %T): set Setting.System",
				set.Name, s.Name, system)
		}
		if set.Nodes > 0 {
			if _, err := harness.RolesOf(system, set.Nodes); err != nil {
				return fmt.Errorf("setting %s of subject %s, its number of nodes: %w", set.Name, s.Name, err)
			}
		}
		if err := set.inSomeCluster(0, nemesis.Cluster.Validate); err != nil {
			return fmt.Errorf("setting %s of subject %s: %w", set.Name, s.Name, err)
		}
		if set.RecoverWithin < 0 || set.StartTimeout < 0 {
			return fmt.Errorf("setting %s of subject %s has a negative RecoverWithin or StartTimeout: "+
				"use 0 for the default", set.Name, s.Name)
		}
		if err := cmp.Or(set.checkDefaults(), set.checkWatched(system), s.checkTypes(&set)); err != nil {
			return fmt.Errorf("setting %s of subject %s: %w", set.Name, s.Name, err)
		}
		if err := set.checkFaults(set.Unfelt); err != nil {
			return fmt.Errorf("setting %s of subject %s, not-applicable (in Go, Unfelt): %w", set.Name, s.Name, err)
		}
		for _, c := range set.Claimed {
			if _, known := checkers.Define(c); !known {
				return fmt.Errorf("setting %s of subject %s claims %q, which is not a claim; the claims are: %s",
					set.Name, s.Name, c, checkers.ListClaims(checkers.Claims()))
			}
		}
		for _, p := range set.Promises {
			if _, known := checkers.Define(p.Claim); !known {
				return fmt.Errorf("setting %s of subject %s promises %q, which is not a claim; the claims are: %s",
					set.Name, s.Name, p.Claim, checkers.ListClaims(checkers.Claims()))
			}
			if err := set.checkFaults(p.Except); err != nil {
				return fmt.Errorf("setting %s of subject %s promises %s except under %q: %w",
					set.Name, s.Name, p.Claim, p.Except, err)
			}
		}
		for _, w := range append(slices.Concat(set.Shows, set.Native, set.Types), set.Workload) {
			if w != "" && !slices.Contains(s.workloads(), w) {
				return fmt.Errorf("setting %s of subject %s names the workload %s, "+
					"which is not among the subject's: %s", set.Name, s.Name, w, strings.Join(s.workloads(), ", "))
			}
		}
	}
	if s.Grid != "" {
		if _, err := s.Setting(s.Grid); err != nil {
			return fmt.Errorf("subject %s, Grid: %w", s.Name, err)
		}
	}
	if err := s.validateOptions(); err != nil {
		return err
	}
	return refusal.OfNewRuns(s.findMistake())
}

// findMistake has the checks without which a run is still possible. Every new check of an existing field belongs here,
// so that it does not apply to stored runs.
func (s *Subject) findMistake() error {
	for _, set := range s.Settings {
		for i, p := range set.Promises {
			if slices.ContainsFunc(set.Promises[:i], func(x Promise) bool { return x.overlaps(&p) }) {
				return fmt.Errorf("setting %s of subject %s promises %s twice: list it once, "+
					"with all excluded faults in its except", set.Name, s.Name, p.Claim)
			}
			if !slices.ContainsFunc(s.Offers(), func(w workloads.Workload) bool { return w.CanJudge(p.Claim) }) {
				return fmt.Errorf("setting %s of subject %s promises %s, which none of its workloads (%s) can check: "+
					"add one that can to the subject's Workloads", set.Name, s.Name, p.Claim,
					strings.Join(s.workloads(), ", "))
			}
		}
	}
	return nil
}

// missing reports whether there is no System: nil, a nil pointer, or a struct that embeds
// nil, which panics when it is asked for its name.
func missing(s harness.System) (none bool) {
	if v := reflect.ValueOf(s); !v.IsValid() || v.Kind() == reflect.Pointer && v.IsNil() {
		return true
	}
	defer func() { none = recover() != nil }()
	s.Name()
	return false
}

// Setting returns a setting by name.
func (s *Subject) Setting(name string) (*Setting, error) {
	for i := range s.Settings {
		if s.Settings[i].Name == name {
			return &s.Settings[i], nil
		}
	}
	return nil, textfmt.Unknown("setting", name, s.Names())
}

// Names returns the names of the settings, in order.
func (s *Subject) Names() []string {
	names := make([]string, len(s.Settings))
	for i := range s.Settings {
		names[i] = s.Settings[i].Name
	}
	return names
}

func (s *Subject) workloads() []string {
	if len(s.Workloads) == 0 {
		return []string{"register"}
	}
	return s.Workloads
}

// Offers returns the supported workloads, the default first.
func (s *Subject) Offers() []workloads.Workload {
	var all []workloads.Workload
	for _, name := range s.workloads() {
		if w, err := workloads.ByName(name); err == nil { // Validate reports unknown workloads
			all = append(all, w)
		}
	}
	return all
}

// Workload returns a supported workload by name. The empty name means the setting's default.
func (s *Subject) Workload(name string, set *Setting) (workloads.Workload, error) {
	name = cmp.Or(name, set.Workload, s.workloads()[0])
	w, err := workloads.ByName(name)
	if w.NeedsTxn && !slices.ContainsFunc(s.Offers(), func(x workloads.Workload) bool { return x.NeedsTxn }) {
		return w, fmt.Errorf("workload %s needs transactions, and subject %s offers none: "+
			"see docs/reference/workloads.md and examples/isolation", name, s.Name)
	}
	if w.NeedsWatch && !slices.Contains(s.workloads(), name) {
		return w, fmt.Errorf("workload %s needs a change feed, and subject %s offers none: "+
			"see docs/reference/workloads.md and bench/etcd", name, s.Name)
	}
	if err == nil && !slices.Contains(s.workloads(), name) {
		return w, fmt.Errorf("subject %s has no workload %s; it has: "+
			"%s (a subject file has the workloads of its driver; in Go, "+
			"add it to the subject's Workloads if the clients support it)", s.Name, name,
			strings.Join(s.workloads(), ", "))
	}
	return w, err
}

// For returns the default setting for a workload: the first that shows it, or else the last.
func (s *Subject) For(workload string) string {
	for i := range s.Settings {
		if slices.Contains(s.Settings[i].Shows, workload) {
			return s.Settings[i].Name
		}
	}
	return s.Settings[len(s.Settings)-1].Name
}

// In configures the setting for a run.
func (set *Setting) In(d Deployment) Deployed {
	deploy := set.Deploy
	if deploy == nil {
		deploy = set.fromFields
	}
	out := deploy(d)
	if set.Quorums != "" {
		d.Configuration.N, d.Configuration.R, d.Configuration.W = out.N, out.R, out.W
	}
	d.Configuration.configure(set, &out)
	out.Wrong = cmp.Or(set.Unavailable, out.Wrong)
	out.RecoverWithin = cmp.Or(out.RecoverWithin, set.RecoverWithin)
	out.StartTimeout = cmp.Or(out.StartTimeout, set.StartTimeout)
	if set.Deploy != nil && out.Expect != nil {
		out.Expect = completing(out.Expect)
	}
	if d.Workload != nil && out.Expect != nil {
		out.Expect = exempting(out, d.Workload)
	}
	return out
}

// exempting returns the expectations of a deployment without the promises that do not extend to its workload.
func exempting(d Deployed, w *workloads.Workload) func(checkers.Claim) Expectation {
	use := workloads.UsePlain
	if !d.Native {
		use = w.UseOf(d.CAS)
	}

	return func(c checkers.Claim) Expectation {
		x := d.Expect(c)
		if !x.Holds || w.AimsAt(c) {
			return x
		}
		if why := cmp.Or(use.Breaks(c), w.Exempts(c, use, d.Expect(checkers.Linearizable).Holds)); why != "" {
			return Expectation{Reason: why, Unsaid: true}
		}
		return x
	}
}

// Default configures the setting for a run of its default size, without faults.
func (set *Setting) Default() Deployed {
	return set.In(Deployment{Nodes: cmp.Or(set.Nodes, 3), OpTimeout: time.Second})
}

// fromFields deploys a setting that has no Deploy.
func (set *Setting) fromFields(d Deployment) Deployed {
	layout, wrongSizes := set.layoutOf(d)
	promises, wrong := set.promisesUnder(d.Workload, d.Faults, layout.Sizes)
	never, err := set.parseFaults(set.Unfelt)
	wrong = cmp.Or(wrongSizes, wrong, err)
	use := workloads.UsePlain
	native := d.Workload != nil && slices.Contains(set.Native, d.Workload.Name)
	if d.Workload != nil && !native {
		use = d.Workload.UseOf(set.CAS)
	}
	out := Deployed{
		System: set.System, CAS: set.CAS, SpuriousCAS: set.SpuriousCAS, Native: native,
		Survives: set.survives(d), Wrong: wrong, ForbiddenFences: set.forbiddenFences(d.Faults),
		Warning: set.needlessException(),
		N:       layout.N, R: layout.R, W: layout.W, Nodes: layout.nodes,
	}
	out.Expect = func(c checkers.Claim) Expectation {
		if why := use.Breaks(c); why != "" {
			return Expectation{Reason: why}
		}
		if why := use.Outlived(c); why != "" && len(d.Faults) > 0 {
			return Expectation{Reason: why}
		}
		x := expect(promises, c)
		if !x.Holds && x.Unsaid && slices.Contains(set.Claimed, c) {
			return Expectation{Reason: "the setting does not promise it"}
		}
		return x
	}
	out.Claimed = slices.Clone(set.Claimed)
	for _, p := range promises {
		// Nobody has stated a default promise, so it is checked only by the workloads that aim at it.
		presumed := set.Promises == nil && d.Workload != nil && d.Workload.CanJudge(p.claim) && !d.Workload.AimsAt(p.claim)
		if p.Holds && !presumed && !slices.Contains(out.Claimed, p.claim) {
			out.Claimed = append(out.Claimed, p.claim)
		}
	}
	if use.SeveralKeys() && layout.N > 0 && layout.nodes < d.Nodes {
		out.Unfit = fmt.Errorf("workload %s compares several keys at each node, so every node must hold all keys: "+
			"use %d nodes, or a larger N", d.Workload.Name, layout.nodes)
	}
	if w := d.Workload; w != nil && w.NeedsCAS && !set.CAS {
		out.Unfit = fmt.Errorf("workload %s needs compare-and-set, which setting %s lacks: use another workload, "+
			"or configure the driver for it (http: cas; redis: commands; exec: supports); in Go, "+
			"set CAS in the setting if its clients support it", w.Name, set.Name)
	}
	if len(d.With) > 0 {
		out.Unfit = errors.Join(out.Unfit, fmt.Errorf("setting %s has no variations: omit --with", set.Name))
	}
	if i := slices.IndexFunc(d.Faults, overlapsAny(never)); i >= 0 {
		out.Unfit = errors.Join(out.Unfit,
			fmt.Errorf("the fault %s does not apply to setting %s: remove it from --nemesis, "+
				"or use a variant that applies", d.Faults[i], set.Name))
	}
	return out
}

// survives calls Survives with the smallest size that the cluster reaches.
func (set *Setting) survives(d Deployment) *int {
	if set.Survives == nil {
		return nil
	}
	for _, f := range d.Faults {
		if f.Leaves() {
			d.Nodes--
		}
	}
	n := set.Survives(d.Nodes)
	return &n
}

// Felt returns a fault list without the faults that do not apply to the setting. Of a kind that
// applies in some variants or roles, these remain. If nothing would remain, or if either list is
// invalid, the list is returned unchanged.
func (set *Setting) Felt(list string) string {
	faults, err := set.parseFaults(list)
	never, unfeltErr := set.parseFaults(set.Unfelt)
	if err != nil || unfeltErr != nil || set.Unfelt == "" {
		return list
	}
	excluded := overlapsAny(never)
	var felt []nemesis.Spec
	for _, f := range faults {
		if !excluded(f) {
			felt = append(felt, f)
			continue
		}
		felt = append(felt, set.inOtherRoles(f, never)...)
		felt = append(felt, slices.DeleteFunc(f.Variants(), func(v nemesis.Spec) bool {
			return excluded(v) || slices.Contains(faults, v)
		})...)
	}
	return cmp.Or(nemesis.List(felt), list)
}

// overlapsAny returns a predicate for the faults that may be among those of a list. A variant of the list may be
// an option of the fault: kill:all covers kill:quick:all.
func overlapsAny(list []nemesis.Spec) func(nemesis.Spec) bool {
	return func(f nemesis.Spec) bool {
		return slices.ContainsFunc(list, func(listed nemesis.Spec) bool {
			if slices.Contains(strings.Split(f.Options, ":"), listed.Variant) {
				listed.Variant = ""
			}
			return f.Overlaps(listed)
		})
	}
}

// implies reports whether a claim holds wherever a stronger one does.
func implies(strong, weak checkers.Claim) bool {
	d, _ := checkers.Define(strong)
	return slices.ContainsFunc(d.Implies, func(c checkers.Claim) bool { return c == weak || implies(c, weak) })
}

// Named returns the subject with the given name. The empty name means the first.
func Named(of []*Subject, name string) (*Subject, error) {
	var names []string
	for _, s := range of {
		if name == "" || s.Name == name {
			return s, nil
		}
		names = append(names, s.Name)
	}
	return nil, textfmt.Unknown("subject", name, names)
}
