package nightly

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/accepted"
	"github.com/assay-chaos/assay/internal/campaign/confidence"
	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/results/rundir"
)

// This file decides which sightings are one failure. The result is a function of what is known so far, and is derived
// again whenever a run or an experiment of triage.go adds to that.

// A group is the sightings that one reproducer explains.
type group struct {
	entry    *entry      // nil if the failure is not listed
	members  []*sighting // the first has the reproducer
	symptoms []failure.Kind
	settings []string
	profile  ingredient.Profile
	// surpassed means that the failure has become clearly more frequent, which suggests a further bug.
	surpassed bool
}

// groups returns the known failures that have recurred, and then the others.
func (n *night) groups() (all []*group) {
	placed := map[*sighting]bool{}
	place := func(s *sighting) bool {
		at := slices.IndexFunc(all, func(g *group) bool { return n.explains(g, s) })
		if at >= 0 {
			all[at].add(s)
			placed[s] = true
		}
		return at >= 0
	}
	for _, e := range n.entries {
		if !e.mayExplain() {
			continue
		}
		if mayBeDuplicate := e.Profile == nil && e.repeated != nil; mayBeDuplicate && place(e.repeated) {
			continue
		}
		all = append(all, n.groupOf(e))
		placed[e.repeated] = true
	}
	for _, s := range n.byPriority() {
		if !placed[s] && !place(s) {
			g := &group{profile: s.profile}
			g.add(s)
			all = append(all, g)
		}
	}
	return slices.DeleteFunc(all, func(g *group) bool { return g.members == nil })
}

func (n *night) groupOf(e *entry) *group {
	g := &group{entry: e, settings: e.Settings, profile: e.profile()}
	if g.settings == nil {
		g.settings = []string{e.Test.Setting}
	}
	for _, c := range e.Cases() {
		g.symptoms = xslices.AppendNew(g.symptoms, c.Symptom())
	}
	if e.repeated != nil {
		g.add(e.repeated)
	}
	g.surpassed = e.moreFrequent || clearlyBelow(e.Frequency, n.frequency(g))
	return g
}

func (g *group) add(s *sighting) {
	g.members = append(g.members, s)
	g.symptoms = xslices.AppendNew(g.symptoms, s.symptom)
	g.settings = xslices.AppendNew(g.settings, s.setting)

	// Members that differ in the network leave its effect open; see [campaign.Identity.Provisional].
	if !g.settled() && s.profile.Has(ingredient.Network) != g.profile.Has(ingredient.Network) {
		g.profile = g.profile.Perhaps(ingredient.Network)
	}
}

// settled reports whether an earlier nightly run has examined the failure.
func (g *group) settled() bool { return g.entry != nil && g.entry.Profile != nil }

func (n *night) explains(g *group, s *sighting) bool {
	if main := g.symptoms[0]; campaign.SelfEvident(main) || campaign.SelfEvident(s.symptom) {
		consequence := campaign.SelfEvident(main) && slices.ContainsFunc(s.with, main.Covers)
		return main.Covers(s.symptom) || consequence
	}
	inSetting := slices.Contains(g.settings, s.setting) || (g.members != nil && g.members[0].settings[s.setting])
	return inSetting && n.resembles(g, s)
}

// resembles reports whether a sighting has the symptoms and the ingredients of a failure, in whatever setting.
func (n *night) resembles(g *group, s *sighting) bool {
	symptoms := g.symptoms
	if n.accompanies(g, s) {
		symptoms = append(slices.Clip(symptoms), s.symptom)
	}

	known := xslices.Map(symptoms, func(k failure.Kind) campaign.Identity {
		return campaign.Identity{Key: ledger.Key{Kind: k}, Profile: g.profile, Provisional: !g.settled() && s.repeatable()}
	})
	return !g.surpassed && !s.identity().IsNew(known)
}

func (g *group) hasSymptom(k failure.Kind) bool { return slices.Contains(g.symptoms, k) }

// accompanies reports whether a further symptom belongs to a failure. For a known failure, that requires a reason why
// earlier nightly runs did not record it.
func (n *night) accompanies(g *group, s *sighting) bool {
	isNew := g.entry == nil
	if g.members != nil && !g.settled() {
		if lead := g.members[0]; slices.Contains(lead.with, s.symptom) && (isNew || lead.examined) {
			return true
		}
	}
	rare := 5*n.runsWith(s.symptom) <= n.runsWith(g.symptoms[0])
	listedApart := s.repeats != nil
	return slices.ContainsFunc(s.with, g.hasSymptom) && (isNew || rare || listedApart || accepted.Minor(s.symptom.Claim))
}

// frequency returns how many ordinary runs had the main symptom of a failure, and none but its ingredients.
func (n *night) frequency(g *group) *rundir.Recurrence {
	rate := &rundir.Recurrence{}
	for _, setting := range g.settings {
		rate.Runs += n.ordinary[setting]
	}
	for _, s := range n.sightings {
		if s.symptom == g.symptoms[0] && slices.Contains(g.settings, s.setting) && g.profile.Has(s.ingredients...) {
			rate.Failed += s.ordinary
		}
	}
	return rate
}

// clearlyBelow reports whether a rate is less than half of another, beyond chance. Either may be nil.
func clearlyBelow(low, high *rundir.Recurrence) bool {
	if low == nil || high == nil || 2*low.Failed*high.Runs >= high.Failed*low.Runs {
		return false
	}
	return confidence.AsFew(low.Failed, low.Runs, high.Failed, high.Runs) < 0.001
}

// example returns the member whose run stands for the failure. Until the first is saved, another may.
func (g *group) example() *sighting {
	lead := g.members[0]
	saved := xslices.Find(g.members, func(s *sighting) bool { return s.published && s.symptom == lead.symptom })
	return cmp.Or(saved, lead)
}

// doubtful returns the members that may be another failure, the most productive first. Each has an ingredient that the
// failure does not need, and that no similar member has been examined for.
func (g *group) doubtful() (all []*sighting) {
	if campaign.SelfEvident(g.symptoms[0]) {
		return nil
	}
	type class struct {
		symptom     failure.Kind
		cutsNetwork bool
	}
	examined := map[class][]string{}
	for _, s := range g.members {
		if s.examined {
			c := class{s.symptom, s.cutsNetwork}
			examined[c] = append(examined[c], s.ingredients...)
		}
	}
	for _, s := range g.members {
		done := examined[class{s.symptom, s.cutsNetwork}]
		open := func(name string) bool { return !g.profile.Has(name) && !slices.Contains(done, name) }
		restates := accepted.Minor(s.symptom.Claim) && s.symptom != g.symptoms[0] && slices.Contains(s.with, g.symptoms[0])
		if s.repeatable() && !restates && slices.ContainsFunc(s.ingredients, open) {
			all = append(all, s)
		}
	}
	return all
}
