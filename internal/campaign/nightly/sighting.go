package nightly

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// A sighting is the runs of one series that had the same ingredients and the same symptom.
type sighting struct {
	sightingKey
	ingredients []string
	// with are the symptoms that accompanied this one in all of its runs, or in most variations of the first.
	with []failure.Kind
	// logged are the expected log patterns that all of its runs matched.
	logged []string
	// kinds have the codes of the symptom, starting with that of the first run.
	kinds    []failure.Kind
	runs     []int // their numbers
	ordinary int   // how many of them had new seeds and the default load

	spec    experiment.Spec // of a failing run
	took    time.Duration
	example Failure // describes that run

	profile ingredient.Profile
	// settings records in which other settings the run has the symptom too.
	settings map[string]bool

	published, tried, examined, shrunk bool // tried: an examination has begun
}

type sightingKey struct {
	symptom     failure.Kind
	series      ledger.Series
	setting     string
	recipe      string // the ingredients
	cutsNetwork bool   // see ingredient.CutsNetwork
	message     string // of a crash or an assertion in the same run
	repeats     *entry // nil unless the run is the reproducer of a known failure
}

// see records the findings of a run, which may repeat a known failure. It reports whether one begins a sighting.
func (n *night) see(r *planner.Result, known *entry) (first bool) {
	n.counted++
	if len(r.Failures()) == 0 {
		return false
	}
	symptoms := xslices.Map(r.Findings, ledger.Finding.Symptom)
	ingredients, cutsNetwork := ingredient.Of(&r.Spec), ingredient.CutsNetwork(&r.Spec)
	shrunk := known != nil && known.Test.Small && known.Test.Seed == r.Spec.Seed // A variation may be the original run.
	for _, found := range r.Findings {
		key := sightingKey{
			symptom: found.Symptom(), series: r.Series, setting: n.cfg.rowOf(&r.Spec),
			recipe: strings.Join(ingredients, ","), cutsNetwork: cutsNetwork, message: symptoms[0].Detail,
		}
		if known != nil && known.open && known.symptom().Covers(found.Kind) {
			key.repeats = known
		}
		at := slices.IndexFunc(n.sightings, func(s *sighting) bool { return s.sightingKey == key })
		if at < 0 {
			at, first = len(n.sightings), true
			example := newFailure(r, found.Kind)
			example.Test.Small = shrunk
			n.sightings = append(n.sightings, &sighting{
				sightingKey: key, ingredients: ingredients, with: symptoms, logged: r.Logged,
				spec: r.Spec, took: cmp.Or(r.Elapsed, n.pace()), example: example,
				profile: ingredient.Profile{Maybe: ingredients}, settings: map[string]bool{key.setting: true},
			})
		}
		s := n.sightings[at]
		s.with = xslices.Intersect(s.with, symptoms)
		s.logged = xslices.Intersect(s.logged, r.Logged)
		s.kinds = xslices.AppendNew(s.kinds, found.Kind)
		s.runs = append(s.runs, n.counted)
		if isOrdinary(r) {
			s.ordinary++
		}
		if key.repeats != nil {
			key.repeats.repeated = s
		}
	}
	return first
}

// examinationTime estimates how long it takes to test the sighting for one ingredient.
func (s *sighting) examinationTime() time.Duration {
	return s.took * time.Duration(mostVariations(s.spec.World))
}

// identity has no setting, because a failure has all settings in which the triage has repeated it.
func (s *sighting) identity() campaign.Identity {
	return campaign.Identity{Key: ledger.Key{Kind: s.symptom}, Profile: s.profile, Final: !s.repeatable()}
}

// repeatable reports whether the sighting is a violation in a simulator.
func (s *sighting) repeatable() bool {
	return s.symptom.Claim != "" && experiment.Simulated(s.spec.World)
}

// byPriority returns the sightings in the order in which they become reproducers: the most serious symptom first, and
// then the run that is most likely to fail again.
func (n *night) byPriority() []*sighting {
	score := func(s *sighting) float64 {
		score := float64(len(s.runs)) / float64(max(len(s.runs), n.ledger.Counts[s.series].Runs)+2)
		if s.repeatable() {
			score++
		}
		if s.examined {
			score++
		}
		return score
	}
	return slices.SortedStableFunc(slices.Values(n.sightings), func(a, b *sighting) int {
		return cmp.Or(a.symptom.Compare(b.symptom), cmp.Compare(score(b), score(a)))
	})
}

// runsWith counts the runs that had a symptom.
func (n *night) runsWith(symptom failure.Kind) (runs int) {
	for _, s := range n.sightings {
		if symptom.Covers(s.symptom) {
			runs += len(s.runs)
		}
	}
	return runs
}
