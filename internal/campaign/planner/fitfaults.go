package planner

import (
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// related has the kinds of fault that aimed runs add if nobody chose faults, each with the default kinds that it
// resembles. A setting that rules out those, or excepts them from a promise, does so for the added kind too:
// its author had no reason to mention a fault that ordinary runs lack.
var related = map[string][]string{
	"link": {"partition"}, "power": {"kill"}, "disk": {"power", "kill"}, "clock": nil,
	"join": nil, "leave": nil, "replace": {"kill"},
}

// unlistedPower returns the power faults that apply although the default list lacks them. Ordinary runs in real time have
// them only if the setting promises durability, because other stores may write nothing, and would be undecided.
func (w *Space) unlistedPower() []nemesis.Spec {
	power := nemesis.Spec{Kind: "power"}
	if !w.AnyFault || experiment.CheckDefault(w.Spec, power) == nil || experiment.CheckFiles(w.Spec, power) != nil {
		return nil
	}

	s := w.Calm
	s.Nemesis = s.Felt(power.Kind)
	if s.Unfit() {
		return nil
	}
	faults, _ := s.FaultList() // It is valid.
	return faults
}

// anyClaim asks for faults whichever promises they suspend.
const anyClaim checkers.Claim = ""

// A mix is a choice among the faults of an entry.
type mix struct {
	faults    []nemesis.Spec
	origins   []nemesis.Spec // the faults of the request that they derive from
	spec      experiment.Spec
	essential []string // see Run
	// promised are the claims that are promised both under the faults and under their origins, and disputed are those
	// that are promised under only one of the two.
	promised, disputed []checkers.Claim
}

// A chooser adds faults to a run, as long as they keep a promise.
type chooser struct {
	*fitter
	run     *Run
	promise checkers.Claim
	mix
}

// chooseFaults returns the faults of a run that keep a promise.
func (a *fitter) chooseFaults(run *Run, promise checkers.Claim) (mix, error) {
	c := &chooser{fitter: a, run: run, promise: promise}
	if err := c.add(nil, nil); err != nil {
		return c.mix, err
	}

	var err error
	switch e := run.Entry; {
	case e.HasSteps():
		err = c.addSteps()
	case e.Tracks != nil:
		err = c.addTracks()
	case e.Random:
		c.stretch()
		err = c.add(a.space.drawFaults(a.rng, a.turn, a.due), nil)
	default:
		err = c.addListed(a.listed)
	}
	return c.mix, err
}

// addListed adds as many of the request's own faults as possible. It fails if that is none.
func (c *chooser) addListed(faults []nemesis.Spec) error {
	err := c.add(faults, faults)
	if err == nil {
		return nil
	}

	for f := range slices.Chunk(faults, 1) {
		if c.add(f, f) == nil {
			err = nil
		}
	}
	return err
}

// add adds some faults together, unless the subject rejects them or they suspend the promise.
func (c *chooser) add(faults, origins []nemesis.Spec) error {
	m := mix{faults: slices.Concat(c.faults, faults), origins: slices.Concat(c.origins, origins), essential: c.essential}
	if err := c.resolve(&m); err != nil {
		return err
	}
	if c.promise != anyClaim && !slices.Contains(m.promised, c.promise) {
		return fmt.Errorf("its faults suspend %s", c.promise)
	}

	if !c.run.Entry.HasSteps() { // Steps have no times yet.
		if _, err := m.spec.Resolve(); err != nil {
			return err
		}
	}
	c.mix = m
	return nil
}

// resolve completes a mix from its faults and their origins.
func (c *chooser) resolve(m *mix) error {
	m.spec = c.run.Spec
	m.spec.Nemesis = nemesis.List(m.faults)
	m.spec.Claims = c.wanted
	c.space.grow(&m.spec)

	deployed, err := m.spec.Deployed()
	if err = errors.Join(err, deployed.Unfit); err != nil || c.general {
		return err
	}

	unused := func(f nemesis.Spec) bool { return !slices.Contains(m.origins, f) }
	ordinary := withFaults(c.Spec, slices.DeleteFunc(slices.Concat(c.listed, c.unlisted), unused))
	underOrigins, err := ordinary.Deployed()
	if err != nil {
		return err
	}
	for _, claim := range c.wanted {
		switch holds := deployed.Expect(claim).Holds; {
		case holds != underOrigins.Expect(claim).Holds:
			m.disputed = append(m.disputed, claim)
		case holds:
			m.promised = append(m.promised, claim)
		}
	}
	return nil
}

// permit returns the faults that a run gets for some of its scenario, and their origins. An aimed scenario chooses
// variants and targets within the kinds that the request lists. Any other takes its faults from the pool.
func (c *chooser) permit(wanted ...nemesis.Spec) (faults catalogue.Pattern, origins []nemesis.Spec, ok bool) {
	e := c.run.Entry
	nearlyRandom := e.Composed && !e.Own && c.AnyFault && !c.repeatable()

	for _, f := range wanted {
		var own []nemesis.Spec
		if c.general {
			f, ok = c.space.Offer(f, e.Chosen())
			ok = ok && !(nearlyRandom && c.space.isRare(f))
		} else {
			f.Limit = nemesis.LimitOf(c.listed)
			own, ok = c.originsOf(f)
		}
		if !ok {
			return nil, nil, false
		}

		faults = append(faults, f)
		origins = append(origins, own...)
	}
	return faults, origins, true
}

// limited returns a copy of a list with another limit on the faulty nodes.
func limited(faults []nemesis.Spec, limit nemesis.Limit) []nemesis.Spec {
	faults = slices.Clone(faults)
	for i := range faults {
		faults[i].Limit = limit
	}
	return faults
}

// originsOf returns the faults of the request that permit f. One that has a target, a strength or a time permits no
// other, and one with a variant permits only other times.
func (a *fitter) originsOf(f nemesis.Spec) (origins []nemesis.Spec, permitted bool) {
	for _, listed := range a.listed {
		open := listed.Kind == f.Kind && listed.Options == "" && listed.When == nemesis.Timing{}
		sameVariant := listed.Variant == f.Variant && f.Options == ""
		if open && (listed.Variant == "" || sameVariant) {
			return []nemesis.Spec{listed}, true
		}
	}
	if origins := a.wholeKind(f.Kind); origins != nil {
		return origins, true
	}

	kinds, added := related[f.Kind]
	if f.Kind == "power" {
		added = a.unlisted != nil
	}
	for _, kind := range kinds {
		whole := a.wholeKind(kind)
		if kind == "power" && whole == nil {
			whole = a.unlisted
		}
		if whole == nil {
			return nil, false
		}
		origins = append(origins, whole...)
	}

	losesDisk := f.Reconfigures() && f.Variant == "lost" // No promise covers that unless it says so.
	return origins, added && !losesDisk && a.AnyFault && experiment.CheckFiles(a.Spec, f) == nil
}

// wholeKind returns the faults of the request that stand for a whole kind: the kind itself, or all its variants that
// apply to the setting. It returns nil if the request lacks any.
func (a *fitter) wholeKind(kind string) []nemesis.Spec {
	setting, _ := a.Spec.Subject.Setting(a.Spec.Setting) // the request is valid
	applicable, _ := nemesis.Parse(setting.Felt(kind))
	for _, f := range applicable {
		if f.Options != "" || !slices.Contains(a.listed, f) {
			return nil
		}
	}
	return applicable
}
