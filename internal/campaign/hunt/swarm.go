package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

func pick[T any](rng *rand.Rand, of []T) T { return of[rng.IntN(len(of))] }

// swarm draws runs that each have a few of the faults and their own load. With all at once, one
// feature keeps another from going deep. It does not change once it is made.
//
// Source: Groce, Zhang, Eide, Chen, Regehr, Swarm testing, ISSTA 2012.
type swarm struct {
	base      experiment.Spec
	calm      experiment.Spec // the base without faults
	free      []choice
	servers   bool // the nodes are whole programs
	grows     bool // nodes are added where a run needs them
	lengthens bool // a strike may make the fault phase longer
	rereads   bool // a strike may have the clients read its key
	stills    bool // all claims that are hunted need faults that stand still
	faults    pool
	scenarios []fittedScenario
	// unfit says, by name, why a scenario does not apply.
	unfit       map[string]error
	deployed    subject.Deployed // without faults
	led         bool             // faults can target the leader
	storesFiles bool
	fileClasses func() []string
	// doubted are claims that were named, or that people make, though nothing promises them under
	// the usual faults. They count in every run; others only where they are promised.
	doubted []checkers.Claim
}

func newSwarm(ctx context.Context, c *Config, scenarios []scenario) (*swarm, error) {
	base, pinned, servers := c.Base, c.Pinned, experiment.WorldNamed(c.Base.World).Compiled
	if servers {
		base, pinned = forServers(base, pinned)
	}
	w := &swarm{servers: servers, unfit: map[string]error{}, grows: !slices.Contains(pinned, "nodes"), lengthens: !slices.Contains(pinned, "duration")}
	if w.grows {
		base.Adjust(experiment.DefaultNodes)
		if set, err := base.Subject.Setting(base.Setting); err == nil && set.Nodes > 0 {
			pinned = append(slices.Clone(pinned), "nodes")
		}
	}
	if set, err := base.Subject.Setting(base.Setting); err == nil {
		if load, _ := base.Subject.Workload(base.Workload, set); load.NeedsWatch { // a client that moves closes its watch
			pinned = append(slices.Clone(pinned), "move-every")
		}
	}
	w.base, w.calm = base, base
	w.calm.Nemesis = ""
	calm, err := w.fit(&w.calm)
	if err != nil {
		return nil, err
	}
	w.describeSystem(calm.Deployed())
	w.fileClasses = sync.OnceValue(func() []string { return w.survey(ctx, c.Run) })
	if w.faults, err = w.newPool(ctx); err != nil {
		return nil, err
	}
	if w.faults.timed() { // a fault that stays would outlast its time
		pinned = append(slices.Clone(pinned), "freeze")
	}
	w.stills = stillness(&base, base.Claims...) > 0 && (base.Freeze || !slices.Contains(pinned, "freeze"))
	if all := base; w.stills && w.faults.requested != nil { // or the others would stand in for one that is never drawn
		if err := w.standStill(&all, all.Claims...); err != nil {
			return nil, fmt.Errorf("%s needs survivable faults that can be frozen: %w", checkers.ListClaims(base.Claims), err)
		}
	}
	if base.R != 0 || base.W != 0 { // they would mean something else among more replicas
		pinned = append(slices.Clone(pinned), "nodes", "n")
	}
	w.free = w.choices(pinned)
	w.rereads = base.Reread == "" && w.accepts(func(s *experiment.Spec) {
		s.Reread = workloads.Reread{To: time.Millisecond}.String()
	})
	if usual := w.calm; !base.Promised {
		usual.Nemesis = usual.Felt(cmp.Or(base.Nemesis, "all"))
		d, err := usual.Deployed()
		if err != nil {
			return nil, err
		}
		informational := usual.Informational()
		w.doubted = slices.DeleteFunc(slices.Clone(usual.Claimed()), func(c checkers.Claim) bool {
			return d.Expect(c).Holds || slices.Contains(informational, c)
		})
	}
	if servers { // before the scenarios, which could start the survey
		if _, err := w.next(rand.New(rand.NewPCG(0, 0)), 0, &lead{}); err != nil {
			return nil, err
		}
	}
	for i := range scenarios {
		s := &scenarios[i]
		if f, err := w.fitScenario(s); err != nil {
			w.unfit[s.Name] = err
		} else {
			w.scenarios = append(w.scenarios, slices.Repeat([]fittedScenario{f}, max(1, s.Weight))...)
		}
	}
	if !servers {
		_, err = w.next(rand.New(rand.NewPCG(0, 0)), 0, &lead{})
	}
	return w, err
}

// describeSystem records what scenarios need to know of the system.
func (w *swarm) describeSystem(d subject.Deployed) {
	w.deployed, w.storesFiles = d, true
	w.led = nemesis.ClusterOf(d.System, w.calm.Nodes).Check(nemesis.Spec{Kind: "kill", Options: "leader"}) == nil
	if w.servers {
		w.storesFiles = storesFiles(d.System, w.calm.Nodes)
	}
}

// counts reports whether it is a failure if a run breaks the claim. Where the swarm has made the
// network slow for all of a run, nobody has promised to serve or to agree in time.
func (w *swarm) counts(run *experiment.Run, c checkers.Claim) bool {
	if d, _ := checkers.Define(c); run.Spec().TailDelay > w.base.TailDelay && d.Models == nil && d.Always == "" {
		return false
	}
	return run.Deployed().Expect(c).Holds || slices.Contains(w.doubted, c) || c == checkers.Progresses && w.impliesProgress()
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

// attempts is how often a run is drawn before it is taken for impossible.
const attempts = 200

// next returns a run that can be made: one that follows the lead, or without one a fresh draw. Where
// no strike fits, the lead loses its exposure, and the run is a mutant; where none of these does, it
// loses its parent.
func (w *swarm) next(rng *rand.Rand, seed uint64, l *lead) (s experiment.Spec, err error) {
	// The most frequent error is the obstacle; the others come from single unlucky draws.
	var obstacle error
	errorCounts := map[string]int{}
	for attempt := range attempts {
		if attempt == attempts/2 {
			l.parent = nil
		}
		if attempt%10 == 9 { // the faults whose turn it is do not fit
			l.first, l.due = nemesis.Spec{}, l.due[:max(0, len(l.due)-1)]
		}
		switch {
		case l.parent == nil && len(l.due) > 0:
			s, err = w.random(rng, seed, w.faults.entries(rng, l.due)), nil
		case l.parent == nil:
			s, l.drew, err = w.draw(rng, seed, l.scenario.startingWith(l.first))
		case l.exposure != nil:
			s, err = w.strike(*l)
		case l.moved:
			s, err = w.move(rng, seed, l.parent)
		default:
			s, err = w.mutate(rng, seed, l.parent)
		}
		if err == nil && w.stills && s.Schedule == nil { // strikes and most mutants have their own
			err = w.standStill(&s, s.Claims...)
		}
		var run *experiment.Run
		if err == nil {
			run, err = w.fit(&s)
		}
		if err == nil {
			if slices.ContainsFunc(run.Claims(), func(c checkers.Claim) bool { return w.counts(run, c) }) {
				s = run.Spec()
				s.Schedule = run.Schedule()
				return s, nil
			}
			err = fmt.Errorf("nothing promises %s", checkers.ListClaims(run.Claims()))
		}
		if errorCounts[err.Error()]++; obstacle == nil || errorCounts[err.Error()] > errorCounts[obstacle.Error()] {
			obstacle = err
		}
		l.exposure = nil
	}
	return s, fmt.Errorf("no run can be drawn: %w", obstacle)
}

// standStill gives a run a schedule whose faults are survivable and freeze: few have such a
// one by chance. The limit stays out of its list, since a strike does not keep to it.
func (w *swarm) standStill(s *experiment.Spec, claims ...checkers.Claim) error {
	list, err := s.FaultList()
	if len(list) == 0 {
		return cmp.Or(err, errors.New("there is no fault to freeze"))
	}
	defer func(list string) { s.Nemesis = list }(s.Nemesis)
	if nemesis.LimitOf(list).Word == "" {
		for i := range list {
			list[i].Limit = nemesis.Limit{Word: "survivable"}
		}
		s.Nemesis = nemesis.List(list)
	}
	s.Freeze = true
	if w.lengthens { // they stand for half of it at least; the rest is for calls that were under way
		s.During = max(s.During, 2*stillness(s, claims...)+s.OpTimeout)
	}
	_, err = w.fit(s)
	return err
}

// stillness returns for how long faults have to stand still for some claims. It is
// zero if one of them has no such need: that one is not to see survivable faults only.
func stillness(s *experiment.Spec, claims ...checkers.Claim) (longest time.Duration) {
	for _, c := range claims {
		d, _ := checkers.Define(c)
		if d.Stillness == nil {
			return 0
		}
		recovery := checkers.ProgressOptions{Recovery: s.WithWaits().RecoverWithin}
		longest = max(longest, d.Stillness(s.OpTimeout), recovery.Stillness(s.OpTimeout))
	}
	return longest
}

// pickScenario draws the scenario of a run, or nil. A third of the runs have none, and more if few
// scenarios apply, so that no scenario dominates.
func (w *swarm) pickScenario(rng *rand.Rand) *fittedScenario {
	if rng.IntN(3) == 0 {
		return nil
	}
	if i := rng.IntN(max(len(w.scenarios), 5)); i < len(w.scenarios) {
		return &w.scenarios[i]
	}
	return nil
}

// draw returns a run of the given scenario. Without one it chooses a scenario or none, and returns that too.
func (w *swarm) draw(rng *rand.Rand, seed uint64, f *fittedScenario) (experiment.Spec, *fittedScenario, error) {
	if f == nil {
		f = w.pickScenario(rng)
	}
	if f == nil {
		return w.random(rng, seed, w.faults.draw(rng)), nil, nil
	}
	s := w.base
	s.Seed = seed
	err := w.drawScenario(rng, &s, f)
	return s, f, err
}

// random returns a run with the given faults and random parameters.
func (w *swarm) random(rng *rand.Rand, seed uint64, faults []nemesis.Spec) experiment.Spec {
	s := w.base
	s.Seed, s.Nemesis = seed, nemesis.List(faults)
	vary(rng, &s, w.free...)
	return s
}
