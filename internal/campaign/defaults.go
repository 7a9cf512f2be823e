package campaign

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// RepeatableBudget bounds the checks of a simulated run. It has no time limit, so that verdicts do
// not depend on the machine. Its limit on work is far above what ordinary runs need, but ends a search that would
// take hours.
var RepeatableBudget = checkers.Budget{Time: -1, Memory: 4 << 30, Work: 50_000_000}

// ShortSettle is the default time to converge of state machines that declare a recovery as quick as that.
const ShortSettle = time.Second

// Defaults returns the spec that the runs of a campaign start from, and the world's other defaults.
// The caller chooses the setting, the faults and the seed.
func Defaults(of *subject.Subject, world string) (experiment.Spec, experiment.CampaignDefaults) {
	w := experiment.WorldNamed(world)
	s, d := experiment.Default(of, world), w.Campaign
	s.SetDuration(d.Duration)
	s.Clients, s.Keys, s.Rate, s.OpTimeout = d.Clients, d.Keys, d.Rate, d.OpTimeout
	if w.Simulated {
		s.Budget, s.InSeries = RepeatableBudget, true
	}
	if w.StateMachines && recoversWithin(of, ShortSettle, s.OpTimeout) {
		s.Settle = ShortSettle
	}
	d.Nodes = slices.Clone(d.Nodes)
	return s, d
}

// recoversWithin reports whether every setting of a subject declares that it recovers within limit.
func recoversWithin(of *subject.Subject, limit, opTimeout time.Duration) bool {
	return of != nil && !slices.ContainsFunc(of.Settings, func(set subject.Setting) bool {
		declared := set.In(subject.Deployment{Nodes: 3, OpTimeout: opTimeout}).RecoverWithin
		return declared == 0 || declared > limit
	})
}

// SearchBudget returns the budget for the checks of a run with an unusual load. In a simulator, it keeps one
// expensive history from using up the time of a campaign.
func SearchBudget(world string, ordinary checkers.Budget) checkers.Budget {
	if experiment.Simulated(world) {
		ordinary.Work, ordinary.Memory = 50_000, 512<<20
	}
	return ordinary
}
