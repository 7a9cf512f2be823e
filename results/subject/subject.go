// Package subject says what is under test, in one value: a [Subject] with its named
// settings, how each is started, what people say of it and what it promises, and what
// its clients can do. All that assay does takes a subject, and knows none by name.
//
// A store of one's own is a few lines, see examples/simulated. One whose numbers can be
// chosen (replicas, quorums) or whose promises follow from theory has [Setting.Deploy];
// see store/sut.
//
// Nothing here runs or judges anything: that is done by the packages that take a subject.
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
	"github.com/assay-chaos/assay/internal/util/textfmt"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/workloads"
)

// Subject is a replicated store under test. It is not changed once it is in use.
type Subject struct {
	// Name is one word, for commands and run directories.
	Name string
	// Doc is one line about it.
	Doc string
	// Settings are the configurations that it is tested in, the weakest first. There is
	// at least one. Where none is named the last is taken, see [Subject.For].
	Settings []Setting
	// Workloads are the names of what its clients can do, the usual one first; none:
	// register. What needs gets, puts and compare-and-sets can be done by clients that
	// are a workloads.KV, and transactions by a harness.Transactor or a harness.Beginner.
	Workloads []string
	// Deletes says that its clients can delete keys, so that a hunt tries that unasked.
	Deletes bool
	// Variations are what a run may change of a setting that has Deploy.
	Variations []Variation
	// Grid is the setting on which all R and W are compared if none is named; "": there
	// are no such numbers to choose.
	Grid string
	// Beside says that the program has a usual subject and this is another one, so that
	// commands have to name it. assay.Main sets it.
	Beside bool
}

// Setting is one configuration of a subject.
type Setting struct {
	// Name is one word, for commands, tables and run directories.
	Name string
	// Says is what people say of the setting, which may be wrong, and Source where.
	Says, Source string
	// Workload is what clients do unless something else is asked for; "": the first of
	// the subject's.
	Workload string
	// Shows are the workloads for which this setting is taken if none is named.
	Shows []string

	// System starts the nodes and connects clients. It has to have what a world asks of
	// it, see sim.System, program.System and docker.System. One value serves many runs, also at a time.
	System harness.System
	// CAS says that its clients can compare and set.
	CAS bool
	// SpuriousCAS says that a compare-and-set may be refused although the key has the expected
	// value. Otherwise such a refusal is a violation.
	SpuriousCAS bool
	// Native are the workloads whose operations its clients perform themselves, such as
	// "queue" for a broker. Others are made of gets, puts and compare-and-sets.
	Native []string
	// Unfelt is a list of the kinds of faults that it cannot feel, such as "clock" for a
	// store that never reads it. They are refused, and left out of mixes with others: a
	// run in which a fault did nothing would show nothing.
	Unfelt string
	// Survives returns with how many faulty nodes at a time a cluster of so many claims to
	// serve; nil: it does not say. See nemesis.Limit.
	Survives func(nodes int) int
	// Promises is what the setting promises; nil: to be linearizable, to lose no
	// acknowledged write, to converge and to recover, whatever happens, and of
	// transactions to be strictly serializable.
	Promises []Promise

	// RecoverWithin is how long after the last fault every node has to serve again: the bound of
	// the claim "recovers", and at least the time that replicas have to converge. 0 means one
	// minute. The flag --recover-within overrides it.
	RecoverWithin time.Duration
	// StartTimeout is how long a node may take from a start or restart until Ready passes. 0 means
	// five minutes. The flag --start-timeout overrides it.
	StartTimeout time.Duration

	// Deploy, if not nil, is asked instead of the fields from System to Promises: what a setting
	// is and promises may depend on the run. It must return the same for the same
	// deployment.
	Deploy func(Deployment) Deployed
}

// Promise is a row in the table of what a setting promises.
type Promise struct {
	Claim checkers.Claim
	// Except is a list of the kinds of faults under which nobody promises it, such as
	// "clock,kill"; "": it holds whatever happens.
	Except string
	// Because is one sentence: why it holds, or why it does not under those faults.
	Because string
}

// Deployment is what a run asks of a setting.
type Deployment struct {
	Nodes int // in the cluster
	// N is how many replicas a key has, R and W how many of them a read and a write wait
	// for; 0: as the setting says.
	N, R, W   int
	Workload  *workloads.Workload
	Faults    []nemesis.Spec
	OpTimeout time.Duration // how long a client waits for one operation
	// With are names of the subject's Variations. Deploy reports those that a setting cannot have
	// as Unfit.
	With []string
	// Programs says that the nodes are whole programs, and no state machines in the world sim.
	Programs bool
}

// Deployed is a setting as one run has it.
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
	// Claimed are the claims that people make of the setting under these faults, which may
	// be wrong.
	Claimed []checkers.Claim
	// Expect says what is promised of a claim, under the faults of the deployment.
	Expect func(checkers.Claim) Expectation
	// Measured, if not nil, reports how often runs of a claims matrix broke a claim that
	// is not promised, and how the table of such rates calls the case.
	Measured func(checkers.Claim) (key string, r Rate)
	// SideReads and SideWrites are how many nodes a side of a partition must have to
	// serve reads, and writes; 0: nobody can say.
	SideReads, SideWrites int
	// SideMayRead, if not 0, is from how many nodes on a smaller side serves some reads all the same.
	SideMayRead int
	// Survives is with how many faulty nodes at a time it claims to serve; nil: it does not say.
	Survives *int
	// RecoverWithin and StartTimeout replace those of the [Setting] unless they are 0.
	RecoverWithin, StartTimeout time.Duration
	// Partial says that R and W of N replicas are asked, and nothing more is done for
	// consistency, so that staleness can be predicted from their delays.
	Partial bool
	// Wrong says that the numbers make no sense together, and what would.
	Wrong error
	// Unfit says that the setting cannot do the workload, or cannot feel one of the
	// faults. A matrix leaves such runs out.
	Unfit error
}

// Expectation is what theory, or the store's author, says of a claim.
type Expectation struct {
	// Holds: the claim is a promise, and one violation is one too many. Otherwise
	// nothing promises it, and it is expected to be broken sooner or later.
	Holds  bool
	Reason string // one sentence
	// Unsaid: nobody speaks of the claim itself. It is judged only if it is asked for.
	Unsaid bool
}

// Validate says what the subject lacks. It is called once, before anything runs.
func (s *Subject) Validate() error {
	if s == nil {
		return errors.New("the subject is nil: say what is under test")
	}
	if err := textfmt.CheckName("a subject", s.Name); err != nil {
		return err
	}
	if len(s.Settings) == 0 {
		return fmt.Errorf("subject %s has no setting: give it one, with its System", s.Name)
	}
	for _, name := range s.workloads() {
		w, err := workloads.ByName(name)
		if err != nil {
			return fmt.Errorf("subject %s: %w", s.Name, err)
		}
		for _, c := range slices.Concat(w.Claims, w.Also) {
			if _, known := checkers.Define(c); !known {
				return fmt.Errorf("workload %s of subject %s is to be judged by %q, which is no claim; there are: %s", name, s.Name, c, checkers.ListClaims(checkers.Claims()))
			}
		}
	}
	for i, set := range s.Settings {
		if err := textfmt.CheckName("a setting of "+s.Name, set.Name); err != nil {
			return err
		}
		if slices.ContainsFunc(s.Settings[:i], func(x Setting) bool { return x.Name == set.Name }) {
			return fmt.Errorf("subject %s has two settings %s", s.Name, set.Name)
		}
		if system := set.In(Deployment{Nodes: 3, OpTimeout: time.Second}).System; missing(system) {
			return fmt.Errorf("setting %s of subject %s has no System (a %T without a value): say how it is started", set.Name, s.Name, system)
		}
		if set.RecoverWithin < 0 || set.StartTimeout < 0 {
			return fmt.Errorf("setting %s of subject %s has a negative RecoverWithin or StartTimeout: use 0 for the default", set.Name, s.Name)
		}
		if _, err := parseFaults(set.Unfelt); err != nil {
			return fmt.Errorf("setting %s of subject %s, Unfelt: %w", set.Name, s.Name, err)
		}
		for i, p := range set.Promises {
			if slices.ContainsFunc(set.Promises[:i], func(x Promise) bool { return x.Claim == p.Claim }) {
				return fmt.Errorf("setting %s of subject %s promises %s twice: say it once, with all faults that it leaves out in Except", set.Name, s.Name, p.Claim)
			}
			if _, known := checkers.Define(p.Claim); !known {
				return fmt.Errorf("setting %s of subject %s promises %q, which is no claim; there are: %s", set.Name, s.Name, p.Claim, checkers.ListClaims(checkers.Claims()))
			}
			if !slices.ContainsFunc(s.Offers(), func(w workloads.Workload) bool { return w.CanJudge(p.Claim) }) {
				return fmt.Errorf("setting %s of subject %s promises %s, which cannot be judged of any of its workloads (%s): name one among the subject's Workloads that has the claim", set.Name, s.Name, p.Claim, strings.Join(s.workloads(), ", "))
			}
			if _, err := parseFaults(p.Except); err != nil {
				return fmt.Errorf("setting %s of subject %s promises %s except under %q: %w", set.Name, s.Name, p.Claim, p.Except, err)
			}
		}
		for _, w := range append(slices.Concat(set.Shows, set.Native), set.Workload) {
			if w != "" && !slices.Contains(s.workloads(), w) {
				return fmt.Errorf("setting %s of subject %s names the workload %s, which is not among the subject's: %s", set.Name, s.Name, w, strings.Join(s.workloads(), ", "))
			}
		}
	}
	if s.Grid != "" {
		if _, err := s.Setting(s.Grid); err != nil {
			return fmt.Errorf("subject %s, Grid: %w", s.Name, err)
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

// Names are those of the settings, in their order.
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

// Offers returns what its clients can do, the usual workload first.
func (s *Subject) Offers() []workloads.Workload {
	var all []workloads.Workload
	for _, name := range s.workloads() {
		if w, err := workloads.ByName(name); err == nil { // Validate has named the others
			all = append(all, w)
		}
	}
	return all
}

// Workload returns one of Offers. "" is the usual one of the setting.
func (s *Subject) Workload(name string, set *Setting) (workloads.Workload, error) {
	name = cmp.Or(name, set.Workload, s.workloads()[0])
	w, err := workloads.ByName(name)
	if w.NeedsTxn && !slices.ContainsFunc(s.Offers(), func(x workloads.Workload) bool { return x.NeedsTxn }) {
		return w, fmt.Errorf("workload %s needs transactions, and subject %s offers none: docs/reference/workloads.md says how a subject does, and examples/isolation is one", name, s.Name)
	}
	if err == nil && !slices.Contains(s.workloads(), name) {
		return w, fmt.Errorf("subject %s has no workload %s; it has: %s (if its clients can do it, name it among the subject's Workloads)", s.Name, name, strings.Join(s.workloads(), ", "))
	}
	return w, err
}

// For returns the setting that is taken for a workload if none is named: the first that
// shows it, or else the last, which is the strongest.
func (s *Subject) For(workload string) string {
	for i := range s.Settings {
		if slices.Contains(s.Settings[i].Shows, workload) {
			return s.Settings[i].Name
		}
	}
	return s.Settings[len(s.Settings)-1].Name
}

// In returns the setting as a run needs it.
func (set *Setting) In(d Deployment) Deployed {
	deploy := set.Deploy
	if deploy == nil {
		deploy = set.fromFields
	}
	out := deploy(d)
	out.RecoverWithin, out.StartTimeout = cmp.Or(out.RecoverWithin, set.RecoverWithin), cmp.Or(out.StartTimeout, set.StartTimeout)
	return out
}

// fromFields deploys a setting that has no Deploy.
func (set *Setting) fromFields(d Deployment) Deployed {
	promises, wrong := set.promisesUnder(d.Workload, d.Faults)
	never, err := parseFaults(set.Unfelt)
	wrong = cmp.Or(wrong, err)
	use := workloads.UsePlain
	native := d.Workload != nil && slices.Contains(set.Native, d.Workload.Name)
	if d.Workload != nil && !native {
		use = d.Workload.UseOf(set.CAS)
	}
	out := Deployed{System: set.System, CAS: set.CAS, SpuriousCAS: set.SpuriousCAS, Native: native, Survives: set.survives(d), Wrong: wrong, Expect: func(c checkers.Claim) Expectation {
		if why := use.Breaks(c); why != "" {
			return Expectation{Reason: why}
		}
		if why := use.Outlived(c); why != "" && len(d.Faults) > 0 {
			return Expectation{Reason: why}
		}
		return expect(promises, c)
	}}
	for _, p := range promises {
		if p.Holds {
			out.Claimed = append(out.Claimed, p.claim)
		}
	}
	if d.N != 0 || d.R != 0 || d.W != 0 {
		out.Wrong = errors.New("this store has no N, R and W that could be chosen: leave out --n, --r and --w")
	}
	if w := d.Workload; w != nil && w.NeedsCAS && !set.CAS {
		out.Unfit = fmt.Errorf("workload %s compares and sets, which setting %s cannot: take another workload, or say CAS in the setting if its clients can", w.Name, set.Name)
	}
	if len(d.With) > 0 {
		out.Unfit = errors.Join(out.Unfit, fmt.Errorf("setting %s has no variations: leave out --with", set.Name))
	}
	if i := slices.IndexFunc(d.Faults, overlapsAny(never)); i >= 0 {
		out.Unfit = errors.Join(out.Unfit, fmt.Errorf("setting %s cannot feel the fault %s: leave it out of --nemesis, or name a variant that it feels", set.Name, d.Faults[i]))
	}
	return out
}

// survives asks Survives about the cluster at its smallest.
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
// applies in some variants, these variants remain. If nothing would remain, or if either list is
// invalid, the list is returned unchanged.
func (set *Setting) Felt(list string) string {
	faults, err := parseFaults(list)
	never, unfeltErr := parseFaults(set.Unfelt)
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
		felt = append(felt, slices.DeleteFunc(f.Variants(), func(v nemesis.Spec) bool { return excluded(v) || slices.Contains(faults, v) })...)
	}
	return cmp.Or(nemesis.List(felt), list)
}

// parseFaults reads the fault lists of subjects.
func parseFaults(list string) ([]nemesis.Spec, error) { return nemesis.Parse(list) }

// overlapsAny returns a predicate for the faults that may be among those of a list.
func overlapsAny(list []nemesis.Spec) func(nemesis.Spec) bool {
	return func(f nemesis.Spec) bool { return slices.ContainsFunc(list, f.Overlaps) }
}

// implies reports whether a claim holds wherever a stronger one does.
func implies(strong, weak checkers.Claim) bool {
	d, _ := checkers.Define(strong)
	return slices.ContainsFunc(d.Implies, func(c checkers.Claim) bool { return c == weak || implies(c, weak) })
}

// Named returns one of some subjects by name; "" is the first of them.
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
