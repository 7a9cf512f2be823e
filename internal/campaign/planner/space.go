package planner

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// A Space is what the later rounds may vary in the runs of one workload. It does not change once it has been created.
type Space struct {
	Request
	// Calm is the request's spec without faults.
	Calm experiment.Spec
	// StoresFiles means that faults can reach the data of a node.
	StoresFiles bool

	// explores means that runs may go beyond what the subject declares; see [Explore].
	explores bool
	deployed subject.Deployed
	design   catalogue.Design
	random   *catalogue.Entry // has the values of the parameters
	fixed    []string         // the pinned flags, and those that the subject rules out
	options  options

	// Only a space that explores has the following.
	pool            pool
	led             bool // faults can target the leader
	staysSurvivable bool // random faults stay within what the setting survives
	freezes         bool // every requested claim needs frozen faults
	doubted         []checkers.Claim
}

func newSpace(r Request, explores bool) *Space {
	w := &Space{Request: r, explores: explores, random: catalogue.Find(catalogue.Later(r.Spec.World), "random")}
	w.Calm = withFaults(r.Spec, nil)
	w.grow(&w.Calm)
	w.Spec.Nodes = w.Calm.Nodes
	w.Spec.N = w.Calm.N

	w.deployed, _ = w.Calm.Deployed() // An invalid spec fails the first run.
	w.design = w.deriveDesign()
	w.fixed = slices.Concat(r.Pinned, w.ruledOut())
	w.options = optionsOf(w.Calm, explores)
	return w
}

// exploredSpace returns the space of a hunt. The error says why it has no run.
func exploredSpace(r Request) (w *Space, err error) {
	if _, err := r.Spec.Subject.Setting(r.Spec.Setting); err != nil {
		return nil, err
	}

	w = newSpace(r, true)
	if _, err := w.Calm.Resolve(); err != nil {
		return nil, err
	}

	hasData := func(c node.Container) bool { return c.DataDir != "" }
	w.StoresFiles = r.world().StateMachines || slices.ContainsFunc(linked.Containers(w.deployed.System, w.Calm.Nodes), hasData)

	// In a cluster of one node, no other node could take over.
	leaderErr := nemesis.ClusterOf(w.deployed.System, w.Calm.Nodes).Check(nemesis.Spec{Kind: "kill", Options: "leader"})
	w.led = leaderErr == nil && (w.Calm.Nodes > 1 || r.repeatable())

	// Beyond what they declare that they survive, many real systems need an operator.
	w.staysSurvivable = !r.repeatable() && r.AnyFault && survivesAFault(w.deployed)

	if w.pool, err = w.newPool(); err != nil {
		return nil, err
	}
	if w.pool.timed() { // A frozen fault would exceed the requested time.
		w.fixed = append(w.fixed, "freeze")
	}
	w.doubted = w.doubtedClaims()
	return w, w.decideFreezing()
}

// ruledOut returns the flags that the subject does not let a run draw.
func (w *Space) ruledOut() (flags []string) {
	s := &w.Calm
	setting, _ := s.Subject.Setting(s.Setting) // It exists.

	declaresSizes := setting.MinNodes > 0 && w.repeatable()
	sizeVaries := declaresSizes && w.deployed.N == 0
	if w.explores {
		sizeVaries = declaresSizes || setting.Nodes == 0
	}

	// The meaning of R and W depends on the number of replicas.
	choseQuorums := s.R != 0 || s.W != 0
	if choseQuorums || !sizeVaries {
		flags = append(flags, "nodes")
	}
	if choseQuorums || setting.Quorums != "" {
		flags = append(flags, "n")
	}
	if w.Workload().NeedsWatch { // A client that moves closes its watch.
		flags = append(flags, "move-every")
	}
	return flags
}

// Free reports whether runs may change a flag.
func (w *Space) Free(flag string) bool { return !slices.Contains(w.fixed, flag) }

// hasParameter reports whether a flag has a meaning for the subject in the world. One file of scenarios may serve
// several, so any other flag in it is ignored.
func (w *Space) hasParameter(flag string) bool {
	if flag == catalogue.OptionsFlag {
		return w.options.variations != nil || w.options.values != nil
	}
	return w.random.Load[flag] != nil || !w.repeatable()
}

// steady are the parameters that only random runs draw, because they would change the timing of a scenario.
var steady = []string{"faster", "freeze", "quiet-checks", "large-values"}

// variable returns the values from which a run chooses, for the flags that its scenario does not set.
func (w *Space) variable(e *catalogue.Entry, rng *rand.Rand) map[string][]string {
	values := map[string][]string{}
	if with := w.DrawOptions(rng); with != "" && w.Spec.With == "" {
		values[catalogue.OptionsFlag] = []string{with}
	}

	for flag, all := range w.random.Load {
		drawn := !slices.Contains(steady, flag)
		if e.Aimed() {
			drawn = flag == "nodes" && !e.ExtraNodes
		}
		if drawn && w.Free(flag) {
			values[flag] = all
		}
	}
	return values
}

// grow adds the nodes that the faults of a run need, and the time that so many nodes need.
func (w *Space) grow(s *experiment.Spec) {
	if w.explores && !w.pins("nodes") {
		s.Adjust(experiment.AddNodes)
	}

	// The short default suits three nodes. Background repair takes longer if each node has more peers to visit.
	if w.explores && s.Nodes > 3 && s.Settle == campaign.ShortSettle && !w.pins("settle") {
		s.Settle = experiment.AutoSettle
	}
}

// Resolve returns a spec with its schedule and its time bounds. In an exploration, one of its claims has to count.
func (w *Space) Resolve(s experiment.Spec) (experiment.Spec, error) {
	w.grow(&s)
	run, err := s.Resolve()
	if err != nil {
		return s, err
	}
	if w.explores && !slices.ContainsFunc(run.Claims(), func(c checkers.Claim) bool { return w.Counts(run, c) }) {
		return s, fmt.Errorf("nothing promises %s", checkers.ListClaims(run.Claims()))
	}

	s = run.Spec()
	s.Schedule = run.Schedule()
	return s, nil
}

// Counts reports whether a violation of a claim in a run is a failure. Claims with a time bound do not count if the
// plan has slowed the network for the whole run.
func (w *Space) Counts(run *experiment.Run, c checkers.Claim) bool {
	d, _ := checkers.Define(c)
	if run.Spec().TailDelay > w.Spec.TailDelay && d.Models == nil && d.Always == "" {
		return false
	}
	return run.Deployed().Expect(c).Holds || w.Doubts(c) || (c == checkers.Progresses && w.impliesProgress())
}

// countsIn is [ledger.Ending.Counts] for a run of an exploration.
func (w *Space) countsIn(s *experiment.Spec, out *trial.Outcome) func(checkers.Claim) bool {
	run, err := s.Resolve()
	isViolation := func(r checkers.Result) bool {
		return r.Verdict == checkers.Broken && err == nil && w.Counts(run, r.Claim)
	}
	endedEarly := out.Run.Stopped || out.Run.Account.EndedEarly != ""
	cutShort := endedEarly && slices.ContainsFunc(out.Results, isViolation)

	return func(c checkers.Claim) bool {
		unasked := needsSteadyFaults(c) && !s.Freeze && s.Claims == nil
		mayBeUnknown := unasked || cutShort
		return err == nil && w.Counts(run, c) && (!mayBeUnknown || out.Result(c).Verdict != checkers.Unknown)
	}
}

// Doubts reports whether a claim was requested or is commonly made, although the setting does not promise it under the
// default faults. Such a claim counts in every run, and any other only where it is promised.
func (w *Space) Doubts(c checkers.Claim) bool { return slices.Contains(w.doubted, c) }

func (w *Space) doubtedClaims() []checkers.Claim {
	s := w.Spec
	if s.Promised {
		return nil
	}
	if w.DefaultFaults != "" && !w.repeatable() {
		// A promise that excepts power must not count under a power fault that nobody has named.
		faults, _ := s.FaultList() // The pool has parsed it.
		s = withFaults(s, slices.DeleteFunc(faults, func(f nemesis.Spec) bool { return f.Kind == "power" }))
	}

	promised, informational := Promises(&s), s.Informational()
	return slices.DeleteFunc(slices.Clone(s.Claimed()), func(c checkers.Claim) bool {
		return promised(c) || slices.Contains(informational, c)
	})
}

// Workload returns the workload of the runs.
func (w *Space) Workload() workloads.Workload {
	setting, _ := w.Spec.Subject.Setting(w.Spec.Setting) // It exists.
	load, _ := w.Spec.Subject.Workload(w.Spec.Workload, setting)
	return load
}

func survivesAFault(d subject.Deployed) bool { return d.Survives != nil && *d.Survives > 0 }

func pick[T any](rng *rand.Rand, of []T) T { return of[rng.IntN(len(of))] }
