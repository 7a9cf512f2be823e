package planner

import (
	"errors"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

var errNoFirstFault = errors.New("its first fault is not available")

// addSteps adds the steps of a scenario.
func (c *chooser) addSteps() error {
	e, calm := c.run.Entry, c.mix
	steps := c.forEachAction(e)
	if e.Walks > 0 {
		steps = catalogue.Walk(c.run.Spec.Seed, nemesis.LimitOf(c.listed) != nemesis.Limit{})
	}

	err := errors.New("its steps cannot be frozen")
	if !c.general || !c.space.freezes {
		err = c.followSteps(slices.Clone(steps))
	}
	if err == nil || !e.Named || !c.userRulesOutSteps() {
		return err
	}

	// The faults of the same kinds are the nearest that the run can come to the scenario.
	c.mix = calm
	kinds := slices.DeleteFunc(slices.Clone(c.listed), func(listed nemesis.Spec) bool {
		sameKind := func(f nemesis.Spec) bool { return f.Kind == listed.Kind }
		return !slices.ContainsFunc(steps, func(s catalogue.Step) bool { return slices.ContainsFunc(s.Faults, sameKind) })
	})
	if len(kinds) == 0 {
		return err
	}
	return c.addListed(kinds)
}

// userRulesOutSteps reports whether the user has chosen faults, claims or a cluster that steps may not fit.
func (a *fitter) userRulesOutSteps() bool {
	return a.space.NamedFaults() != nil || a.space.freezes || a.Spec.Nodes == 1
}

// followSteps gives each step the first of its faults that is possible. Each turn begins one place later among them.
func (c *chooser) followSteps(steps []catalogue.Step) error {
	added := map[nemesis.Spec]catalogue.Pattern{}
	for i, step := range steps {
		steps[i].Faults = nil
		steps[i].Sleep += time.Duration(step.Timeouts) * c.run.Spec.OpTimeout
		if step.Await == string(harness.Elected) && !reportsLeader(c.run.Spec) {
			steps[i].Await = ""
		}

		alternatives := c.withVariants(step.Faults)
		for j := 0; j < len(alternatives) && steps[i].Faults == nil; j++ {
			f := alternatives[(j+c.turn)%len(alternatives)]
			if _, tried := added[f]; !tried {
				added[f] = c.addStep(f)
			}
			steps[i].Faults = added[f]
		}

		if step.Faults == nil || step.Optional {
			continue
		}
		if steps[i].Faults == nil {
			return errNoFirstFault
		}
		if f := steps[i].Faults[0]; !f.Traits().Any(harness.AtSite) { // see ledger.Run.SitesUnreached
			c.essential = append(c.essential, ledger.FaultName(f))
		}
	}

	if c.compile(steps) == nil {
		return nil
	}
	// Faults that are possible alone may together exceed the limit on faulty nodes.
	return c.compile(slices.DeleteFunc(steps, func(s catalogue.Step) bool { return s.Optional }))
}

// addStep adds the fault of a step, and returns it as the run has it. It returns nil if that is not possible.
func (c *chooser) addStep(wanted nemesis.Spec) catalogue.Pattern {
	if c.run.step != "" {
		wanted.Options = atSite(wanted.Options, c.run.step)
	} else if !c.general && wanted.Has(catalogue.AllFiles) {
		wanted.Options = atSite(wanted.Options, c.newFile())
	}
	faults, origins, ok := c.permit(wanted)
	// A fault that the user has restricted stands in for that of the scenario, but it cannot be a step.
	if !ok || (c.general && slices.Contains(c.listed, faults[0]) && !plain(faults[0])) {
		return nil
	}

	faults = c.complete(faults)
	if !c.possible(faults[0]) || c.add(faults, origins) != nil {
		return nil
	}
	return faults
}

// newFile returns a site at which a compaction creates a file, or "*" if none is known. The steps of a run take turns.
func (c *chooser) newFile() string {
	sites := c.know(Details).Steps[catalogue.Compaction]
	sites = slices.DeleteFunc(slices.Clone(sites), func(s harness.Site) bool { return !isAt(s, harness.AfterCreate) })
	if len(sites) == 0 {
		return "*"
	}
	return sites[(c.turn+len(c.faults))%len(sites)].Name
}

// numberInSite matches what stands for a number in the name of a site.
var numberInSite = regexp.MustCompile(`\bN\b|N_|_N`)

// atSite aims the options of a fault at a site, or at its file.
func atSite(options, site string) string {
	if strings.Contains(options, catalogue.AllFiles) {
		site = numberInSite.ReplaceAllString(path.Base(site), "*")
	}
	return strings.Replace(options, "=*", "="+site, 1)
}

// withVariants replaces each kind of which the setting leaves out a variant by the variants of that kind.
func (a *fitter) withVariants(faults []nemesis.Spec) (all []nemesis.Spec) {
	for _, f := range faults {
		if f.Variant == "" && len(a.wholeKind(f.Kind)) > 1 {
			all = append(all, f.Variants()...)
		} else {
			all = append(all, f)
		}
	}
	return all
}

// compile gives the mix some steps as its faults, and a duration that fits them. If the user has chosen the duration,
// it omits rounds and shortens sleeps instead.
func (c *chooser) compile(steps []catalogue.Step) error {
	e, s := c.run.Entry, &c.spec
	list, length := catalogue.Compile(steps)
	if len(list) == 0 {
		return errNoFirstFault
	}

	rounds := e.Repeat
	if !c.repeatable() {
		rounds = (rounds + 1) / 2
	}
	if !c.pins("duration") {
		timed := c.run.Spec
		c.set(&timed, "duration", catalogue.DurationFor(steps, rounds).String())
		s.SetDuration(timed.Duration())
	}
	if e.FullLength && length > s.During {
		return errors.New("it needs a longer run")
	}

	list = catalogue.CompileWithin(steps, rounds, s.During)
	list[0].When.Patient = e.Exposes(checkers.Progresses)
	if c.general {
		// A patient crash at a rare site would wait far beyond the moment that it is aimed at.
		list[0].When.Patient = !slices.ContainsFunc(list, func(f nemesis.Spec) bool { return f.Traits().Any(harness.AtSite) })
		s.Recovery = max(s.Recovery, c.run.Spec.Recovery) // At a low rate, every client needs time to be served again.
	}
	if slices.ContainsFunc(e.Steps, func(s catalogue.Step) bool { return s.PerAction != nil }) {
		for i, f := range list { // Such a scenario does not know which action leads to the state that another one needs.
			list[i].When.Optional = f.Kind == harness.ActionKind
		}
	}
	s.Nemesis = nemesis.List(list)

	_, err := s.Resolve()
	return err
}

// possible reports whether a run can have a fault as a step.
func (c *chooser) possible(f nemesis.Spec) bool {
	// Unlike a plain kill, one at a site needs faulty disks in real time.
	if f.Traits().Any(harness.AtSite) && !c.reachesFiles(f) {
		return false
	}

	s := c.run.Spec
	f.When = nemesis.Timing{To: s.During, Rounds: 1}
	s.Nemesis = nemesis.List([]nemesis.Spec{f})
	s.Claims = c.wanted
	return resolves(&s)
}

// reachesFiles reports whether a fault that needs faulty disks in real time can have them.
func (a *fitter) reachesFiles(f nemesis.Spec) bool {
	return a.unlisted != nil || experiment.CheckDefault(a.Spec, f) == nil
}

func reportsLeader(s experiment.Spec) bool {
	s.Nemesis = "kill:part=lead@0s-1ms@until=elected"
	_, err := s.Faults()
	return err == nil
}

// resolves reports whether a spec is valid, and its faults can be drawn.
func resolves(s *experiment.Spec) bool {
	_, err := s.Resolve()
	return err == nil
}

// needsEveryNode reports whether a store is known to stop serving when one node fails.
func needsEveryNode(s experiment.Spec) bool {
	setting, _ := s.Subject.Setting(s.Setting) // the spec is valid
	d, _ := s.Deployed()
	survivesNone := d.Survives != nil && *d.Survives == 0
	return setting.NoFailover || survivesNone || (d.N > 0 && max(d.R, d.W) == d.N)
}

// withPatience returns a run whose steps wait for as long as the subject may take to recover. It returns false if they
// already do.
func withPatience(run Run) (Run, bool) {
	list, _ := run.Spec.FaultList() // the run is valid
	if list[0].When.Patient {
		return run, false
	}
	list[0].When.Patient = true
	run.Flags = strings.Replace(run.Flags, run.Spec.Nemesis, nemesis.List(list), 1)
	run.Spec = withFaults(run.Spec, list)
	return run, true
}
