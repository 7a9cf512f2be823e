package planner

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// related has the kinds of fault that aimed runs add if nobody chose faults, each with the default kinds that it
// resembles. A setting that rules out those, or excepts them from a promise, does so for the added kind too:
// its author had no reason to mention a fault that ordinary runs lack.
var related = map[string][]string{"link": {"partition"}, "disk": {"power", "kill"}, "clock": nil}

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

// chooseFaults returns the faults of a run that keep a promise. An entry without steps or faults has those of the
// request.
func (a *aimer) chooseFaults(run *Run, promise checkers.Claim) (chosen mix, ok bool) {
	try := func(faults, origins []nemesis.Spec) bool {
		m := mix{faults: slices.Concat(chosen.faults, faults), origins: slices.Concat(chosen.origins, origins)}
		m.essential = chosen.essential
		ok := a.resolve(run, &m) && (promise == anyClaim || slices.Contains(m.promised, promise))
		ok = ok && (run.Entry.HasSteps() || resolves(&m.spec)) // Steps have no times yet.
		if ok {
			chosen = m
		}
		return ok
	}
	permit := func(f nemesis.Spec) bool {
		origins, permitted := a.originsOf(f)
		return permitted && try([]nemesis.Spec{f}, origins)
	}
	switch e := run.Entry; {
	case !try(nil, nil):
		return chosen, false
	case e.HasSteps():
		ok = a.chooseSteps(run, &chosen, permit)
	case len(e.Rows) > 0:
		ok = permit(a.limited(e.Rows[0][0]))
		for _, row := range e.Rows[1:] {
			permit(a.limited(row[0]))
		}
	case try(a.listed, a.listed):
		ok = true
	default:
		for f := range slices.Chunk(a.listed, 1) {
			ok = try(f, f) || ok
		}
	}
	return chosen, ok
}

func (a *aimer) limited(f nemesis.Spec) nemesis.Spec {
	f.Limit = nemesis.LimitOf(a.listed)
	return f
}

// originsOf returns the faults of the request that permit f. One that has a target, a strength or a time permits no
// other, and one with a variant permits only other times.
func (a *aimer) originsOf(f nemesis.Spec) (origins []nemesis.Spec, permitted bool) {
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
	for _, kind := range kinds {
		whole := a.wholeKind(kind)
		if whole == nil {
			return nil, false
		}
		origins = append(origins, whole...)
	}
	return origins, added && a.AnyFault && experiment.CheckDefault(a.Spec, f) == nil
}

// wholeKind returns the faults of the request that stand for a whole kind: the kind itself, or all its variants that
// apply to the setting. It returns nil if the request lacks any.
func (a *aimer) wholeKind(kind string) []nemesis.Spec {
	setting, _ := a.Spec.Subject.Setting(a.Spec.Setting) // the request is valid
	applicable, _ := nemesis.Parse(setting.Felt(kind))
	for _, f := range applicable {
		if f.Options != "" || !slices.Contains(a.listed, f) {
			return nil
		}
	}
	return applicable
}

// resolve completes a mix from its faults and their origins, and reports whether the subject accepts them.
func (a *aimer) resolve(run *Run, m *mix) bool {
	m.spec = run.Spec
	m.spec.Nemesis, m.spec.Claims = nemesis.List(m.faults), a.wanted
	deployed, err := m.spec.Deployed()
	if err != nil || deployed.Unfit != nil {
		return false
	}
	unused := func(f nemesis.Spec) bool { return !slices.Contains(m.origins, f) }
	ordinary := withFaults(a.Spec, slices.DeleteFunc(slices.Clone(a.listed), unused))
	underOrigins, err := ordinary.Deployed()
	if err != nil {
		return false
	}
	for _, c := range a.wanted {
		switch holds := deployed.Expect(c).Holds; {
		case holds != underOrigins.Expect(c).Holds:
			m.disputed = append(m.disputed, c)
		case holds:
			m.promised = append(m.promised, c)
		}
	}
	return true
}
