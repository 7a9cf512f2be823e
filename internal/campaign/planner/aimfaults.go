package planner

import (
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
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
	faults  []nemesis.Spec
	origins []nemesis.Spec // the faults of the request that they derive from
	spec    experiment.Spec
	// promised are the claims that are promised both under the faults and under their origins, and disputed are those
	// that are promised under only one of the two.
	promised, disputed []checkers.Claim
}

// chooseFaults takes from each row of an entry the first fault that is possible and keeps a promise. Each round
// begins further along the rows. It fails without a fault of the first row. An entry without rows has the request's
// own faults.
func (a *aimer) chooseFaults(run *loadedRun, promise checkers.Claim) (mix, bool) {
	var chosen mix
	try := func(faults, origins []nemesis.Spec) bool {
		m := mix{faults: slices.Concat(chosen.faults, faults), origins: slices.Concat(chosen.origins, origins)}
		ok := a.resolve(run, &m) && (promise == anyClaim || slices.Contains(m.promised, promise))
		if ok {
			chosen = m
		}
		return ok
	}
	if !try(nil, nil) {
		return chosen, false
	}
	if len(run.Entry.Rows) == 0 {
		if try(a.listed, a.listed) {
			return chosen, true
		}
		for f := range slices.Chunk(a.listed, 1) {
			try(f, f)
		}
		return chosen, len(chosen.faults) > 0
	}
	for _, row := range run.Entry.Rows {
		for i := range row {
			f := run.timed(row[(i+a.round)%len(row)])
			if run.step != "" {
				f.Options = strings.Replace(f.Options, "=*", "="+run.step, 1)
			}
			f.Limit = nemesis.LimitOf(a.listed)
			origins, permitted := a.originsOf(f)
			if permitted && try([]nemesis.Spec{f}, origins) {
				break
			}
		}
		if len(chosen.faults) == 0 {
			return chosen, false
		}
	}
	return chosen, true
}

// timed scales the times of a fault to the run.
func (r *loadedRun) timed(f nemesis.Spec) nemesis.Spec {
	if f.When.To == catalogue.WholePhase {
		f.When.To = r.Spec.During
		return f
	}
	for _, t := range []*time.Duration{&f.When.From, &f.When.To, &f.When.Every} {
		*t = time.Duration(float64(*t) * r.scale).Truncate(time.Millisecond)
	}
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
	kinds, added := related[f.Kind]
	for _, kind := range kinds {
		origin := nemesis.Spec{Kind: kind}
		if !slices.Contains(a.listed, origin) {
			return nil, false
		}
		origins = append(origins, origin)
	}
	return origins, added && a.AnyFault && experiment.CheckDefault(a.Spec, f) == nil
}

// resolve completes a mix from its faults and their origins, and reports whether its run is valid.
func (a *aimer) resolve(run *loadedRun, m *mix) bool {
	m.spec = run.Spec
	faults := m.faults
	if !a.pins("duration") {
		faults = catalogue.Repeat(&m.spec, faults, run.Entry.Repeat)
	}
	m.spec.Nemesis, m.spec.Claims = nemesis.List(faults), a.wanted
	resolved, err := m.spec.Resolve()
	if err != nil {
		return false
	}
	unused := func(f nemesis.Spec) bool { return !slices.Contains(m.origins, f) }
	ordinary := withFaults(a.Spec, slices.DeleteFunc(slices.Clone(a.listed), unused))
	underOrigins, err := ordinary.Deployed()
	if err != nil {
		return false
	}
	for _, c := range a.wanted {
		switch holds := resolved.Deployed().Expect(c).Holds; {
		case holds != underOrigins.Expect(c).Holds:
			m.disputed = append(m.disputed, c)
		case holds:
			m.promised = append(m.promised, c)
		}
	}
	return true
}
