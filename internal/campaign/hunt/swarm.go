package hunt

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/domain/optionlist"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// A swarm draws the runs of one workload. Each run has a few of the faults and its own parameters, because
// features that are all enabled at once suppress each other. A swarm is immutable.
//
// Source: Groce, Zhang, Eide, Chen, Regehr, Swarm testing, ISSTA 2012.
type swarm struct {
	base       experiment.Spec
	calm       experiment.Spec // the base without faults
	free       []choice
	variations []optionlist.List
	options    [][]optionlist.Entry // the valid values of each
	strategy   strategy
	costly     bool // runs take much CPU time, and so does the survey
	survivable bool // random runs stay within what the setting survives
	grows      bool // nodes are added where a run needs them
	minNodes   int  // see subject.Setting; 0 if it does not apply
	lengthens  bool // a targeted run may extend the fault phase
	fixedRate  bool // the user or the setting has chosen the rate
	rereads    bool // a targeted run may make the clients read the exposed key
	freezes    bool // every requested claim needs frozen faults
	faults     pool
	scenarios  []fittedScenario
	// unfit has the reason for each scenario that does not apply, by name.
	unfit       map[string]error
	deployed    subject.Deployed // without faults
	led         bool             // faults can target the leader
	storesFiles bool
	survey      survey
	// doubted are requested or commonly made claims that the setting does not promise under the default faults.
	// They count in every run, and other claims only where they are promised.
	doubted []checkers.Claim
}

func newSwarm(ctx context.Context, c *Config, scenarios []scenario, probed []experiment.Ability) (*swarm, error) {
	base, pinned := c.Base, c.Pinned
	w := &swarm{strategy: strategyOf(base.World), survey: noSurvey, unfit: map[string]error{}}
	w.grows = !slices.Contains(pinned, "nodes")
	if w.grows {
		base.Adjust(experiment.DefaultNodes)
		if set, err := base.Subject.Setting(base.Setting); err == nil && set.MinNodes > 0 && experiment.Simulated(base.World) {
			w.minNodes = set.MinNodes
		} else if err == nil && set.Nodes > 0 {
			pinned = append(slices.Clone(pinned), "nodes")
		}
	}
	if set, err := base.Subject.Setting(base.Setting); err == nil {
		if load, _ := base.Subject.Workload(base.Workload, set); load.NeedsWatch { // a client that moves closes its watch
			pinned = append(slices.Clone(pinned), "move-every")
		}
		if set.Quorums != "" { // the setting has chosen N
			pinned = append(slices.Clone(pinned), "n")
		}
	}
	base = experiment.WithNumericQuorums(base)
	base, pinned = w.strategy.defaults(base, pinned)
	w.lengthens, w.fixedRate = !slices.Contains(pinned, "duration"), slices.Contains(pinned, "rate")
	w.base, w.calm = base, base
	w.calm.Nemesis = ""
	calm, err := w.fit(&w.calm)
	if err != nil {
		return nil, err
	}
	w.deployed = calm.Deployed()
	cluster := nemesis.ClusterOf(w.deployed.System, w.calm.Nodes)
	w.led = cluster.Check(nemesis.Spec{Kind: "kill", Options: "leader"}) == nil
	w.strategy.describe(ctx, w, c.Run)
	if w.faults, err = w.newPool(probed); err != nil {
		return nil, err
	}
	if w.faults.timed() { // a frozen fault would exceed the requested time
		pinned = append(slices.Clone(pinned), "freeze")
	}
	w.freezes = freezeTime(&base, base.Claims...) > 0 && (base.Freeze || !slices.Contains(pinned, "freeze"))
	if all := base; w.freezes && w.faults.requested != nil { // otherwise a fault that cannot freeze would silently go untested
		if err := w.freezeFaults(&all, all.Claims...); err != nil {
			return nil, fmt.Errorf("%s needs faults that the setting tolerates and that can be frozen: %w",
				checkers.ListClaims(base.Claims), err)
		}
	}
	if survives := w.deployed.Survives; w.freezes && survives != nil && *survives == 0 {
		return nil, fmt.Errorf("%s needs faults that the setting tolerates, and it tolerates none", checkers.ListClaims(base.Claims))
	}
	if base.R != 0 || base.W != 0 { // their meaning depends on the number of replicas
		pinned = append(slices.Clone(pinned), "nodes", "n")
	}
	w.variations, w.options = variationLists(&w.base), w.acceptedOptions()
	w.free = w.choices(pinned)
	w.rereads = base.Reread == "" && w.accepts(func(s *experiment.Spec) {
		s.Reread = workloads.Reread{To: time.Millisecond}.String()
	})
	if w.doubted, err = w.doubtedClaims(); err != nil {
		return nil, err
	}
	if w.costly { // before the scenarios, which could start the survey
		if _, err := w.next(rand.New(rand.NewPCG(0, 0)), 0, &lead{}); err != nil {
			return nil, err
		}
	}
	w.fitScenarios(scenarios)
	if !w.costly {
		_, err = w.next(rand.New(rand.NewPCG(0, 0)), 0, &lead{})
	}
	return w, err
}

func (w *swarm) doubtedClaims() ([]checkers.Claim, error) {
	if w.base.Promised {
		return nil, nil
	}
	s := w.calm
	list := cmp.Or(w.base.Nemesis, "all")
	if nemesis.IsAll(list) && !experiment.Simulated(s.World) {
		// A promise that excepts power must not count under a power fault that nobody has named.
		all, _ := nemesis.Parse(list) // newPool has parsed it
		list = nemesis.List(slices.DeleteFunc(all, func(f nemesis.Spec) bool { return f.Kind == "power" }))
	}
	s.Nemesis = s.Felt(list)
	d, err := s.Deployed()
	if err != nil {
		return nil, err
	}
	informational := s.Informational()
	return slices.DeleteFunc(slices.Clone(s.Claimed()), func(c checkers.Claim) bool {
		return d.Expect(c).Holds || slices.Contains(informational, c)
	}), nil
}

// fitScenarios lists each applicable scenario as often as its weight, and records why the others do not apply.
func (w *swarm) fitScenarios(scenarios []scenario) {
	for i := range scenarios {
		s := &scenarios[i]
		if f, err := w.fitScenario(s); err != nil {
			w.unfit[s.Name] = err
		} else {
			w.scenarios = append(w.scenarios, slices.Repeat([]fittedScenario{f}, max(1, s.Weight))...)
		}
	}
}

// counts reports whether a violation of the claim fails the hunt. Claims with a time bound do not count if the
// swarm has slowed the network for the whole run.
func (w *swarm) counts(run *experiment.Run, c checkers.Claim) bool {
	if d, _ := checkers.Define(c); run.Spec().TailDelay > w.base.TailDelay && d.Models == nil && d.Always == "" {
		return false
	}
	return run.Deployed().Expect(c).Holds || slices.Contains(w.doubted, c) ||
		c == checkers.Progresses && w.impliesProgress()
}

// fit adds the nodes that a spec needs, resolves it, and fixes its schedule.
func (w *swarm) fit(s *experiment.Spec) (*experiment.Run, error) {
	if w.grows {
		s.Adjust(experiment.AddNodes)
	}
	run, err := s.Resolve()
	if err == nil {
		s.Schedule = run.Schedule()
	}
	return run, err
}

func (w *swarm) workload() workloads.Workload {
	set, _ := w.base.Subject.Setting(w.base.Setting) // the swarm has resolved both
	load, _ := w.base.Subject.Workload(w.base.Workload, set)
	return load
}
