package planner

import (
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

// chooseSteps gives a mix the steps of a run. Each takes the first of its faults that is possible and that permit adds
// to the mix. Each round of the catalogue begins one place later among them.
func (a *aimer) chooseSteps(run *Run, m *mix, permit func(nemesis.Spec) bool) bool {
	steps := slices.Clone(run.Entry.Steps)
	if run.Entry.Walks > 0 {
		steps = catalogue.Walk(run.Spec.Seed, nemesis.LimitOf(a.listed) != nemesis.Limit{})
	}
	known := map[nemesis.Spec]bool{}
	for i, step := range steps {
		steps[i].Faults = nil
		steps[i].Sleep += time.Duration(step.Timeouts) * run.Spec.OpTimeout
		if step.Await == string(harness.Elected) && !reportsLeader(run.Spec) {
			steps[i].Await = ""
		}
		step.Faults = a.withVariants(step.Faults)
		for j := range step.Faults {
			f := a.limited(step.Faults[(j+a.round)%len(step.Faults)])
			if run.step != "" {
				f.Options = atSite(f.Options, run.step)
			}
			if _, tried := known[f]; !tried {
				known[f] = a.possible(run.Spec, f) && permit(f)
			}
			if known[f] {
				steps[i].Faults = []nemesis.Spec{f}
				break
			}
		}
		switch {
		case step.Faults == nil || step.Optional:
		case steps[i].Faults == nil:
			return false
		case !steps[i].Faults[0].Traits().Any(harness.AtSite): // see ledger.Run.SitesUnreached
			m.essential = append(m.essential, ledger.FaultName(steps[i].Faults[0]))
		}
	}
	if a.compile(run, &m.spec, steps) {
		return true
	}
	// Faults that are possible alone may together exceed the limit on faulty nodes.
	return a.compile(run, &m.spec, slices.DeleteFunc(steps, func(s catalogue.Step) bool { return s.Optional }))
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
func (a *aimer) withVariants(faults []nemesis.Spec) (all []nemesis.Spec) {
	for _, f := range faults {
		if f.Variant == "" && len(a.wholeKind(f.Kind)) > 1 {
			all = append(all, f.Variants()...)
		} else {
			all = append(all, f)
		}
	}
	return all
}

// compile gives a spec some steps as its faults, and a duration that fits them. If the user has chosen the duration,
// it omits rounds and shortens sleeps instead.
func (a *aimer) compile(run *Run, s *experiment.Spec, steps []catalogue.Step) bool {
	list, length := catalogue.Compile(steps)
	if len(list) == 0 {
		return false
	}
	rounds := run.Entry.Repeat
	if !experiment.Simulated(s.World) {
		rounds = (rounds + 1) / 2
	}
	if !a.pins("duration") {
		a.set(&run.Spec, "duration", catalogue.DurationFor(steps, rounds).String())
		s.SetDuration(run.Spec.Duration())
	}
	if run.Entry.FullLength && length > s.During {
		return false
	}
	list = catalogue.CompileWithin(steps, rounds, s.During)
	list[0].When.Patient = run.Entry.Exposes(checkers.Progresses)
	s.Nemesis = nemesis.List(list)
	return resolves(s)
}

// possible reports whether a run can have a fault as a step.
func (a *aimer) possible(s experiment.Spec, f nemesis.Spec) bool {
	if _, permitted := a.originsOf(f); !permitted {
		return false
	}
	// Unlike a plain kill, one at a site needs faulty disks in real time.
	if f.Traits().Any(harness.AtSite) && experiment.CheckDefault(a.Spec, f) != nil {
		return false
	}
	f.When = nemesis.Timing{To: s.During, Rounds: 1}
	s.Nemesis, s.Claims = nemesis.List([]nemesis.Spec{f}), a.wanted
	return resolves(&s)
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
	run.Spec.Nemesis = nemesis.List(list)
	return run, true
}
