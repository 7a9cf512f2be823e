package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// load applies the values of an entry that the user and the subject permit. It fails if the entry needs another one.
func (a *aimer) load(e *catalogue.Entry, seed uint64) (Run, bool) {
	run := Run{Spec: withFaults(a.Spec, nil), Entry: e}
	s := &run.Spec
	s.Seed, s.Sampled, s.Budget = seed, true, campaign.SearchBudget(s.World, s.Budget)
	if !s.InSeries { // Sampled would otherwise give Porcupine only some keys
		s.Checker = cmp.Or(s.Checker, checkers.BothEngines)
	}
	if !a.pins("settle") { // the default may rest on the few keys of the ordinary load
		s.Settle = experiment.AutoSettle
	}
	if !a.pins("burst") && !a.pins("rate") && e.Load["rate"] != nil {
		s.Burst = 0
	}
	if !a.pins("cold-keys") {
		s.ColdKeys = false
	}
	if larger, ok := a.grown(*s); ok && e.ExtraNodes && a.can.ExtraNodes {
		*s = larger
		run.Flags = fmt.Sprintf("--nodes %d --n %d", s.Nodes, s.N)
	}
	for _, flag := range slices.Sorted(maps.Keys(e.Load)) {
		value := e.Load[flag][a.round%len(e.Load[flag])]
		if a.set(s, flag, value) {
			run.Flags += " --" + flag + " " + catalogue.FlagsOf(s).Lookup(flag).Value.String()
		} else if slices.Contains(e.Needs, flag) && !a.lenient {
			return run, false
		}
	}
	run.Flags = strings.ReplaceAll(run.Flags, " true", "")
	return run, true
}

// mostRealClients is low because a real client may be a process, and a real server may limit its connections.
const mostRealClients = 24

// set gives a flag a value if that is permitted and valid. A setting's own rate and duration say how slow its system
// is, so they are the highest rate and the shortest duration.
func (a *aimer) set(s *experiment.Spec, flag, value string) bool {
	if !a.permits(flag) {
		return false
	}
	changed := *s
	if catalogue.SetFlag(&changed, flag, value) != nil {
		return false
	}
	setting, _ := s.Subject.Setting(s.Setting) // the request is valid
	switch {
	case flag == "rate" && setting.Rate > 0:
		changed.Rate = min(changed.Rate, setting.Rate)
	case flag == "duration":
		changed.SetDuration(max(changed.Duration(), setting.Duration, s.LeastDuration()))
	case flag == "tail-delay" && a.exceptsPartitions():
		changed.TailDelay = min(changed.TailDelay, s.OpTimeout/4)
	case flag == "clients" && !experiment.Simulated(s.World):
		changed.Clients = max(min(changed.Clients, mostRealClients), s.Nodes)
	case flag == "clients":
		changed.Clients = max(changed.Clients, s.Nodes)
	}
	if changed.Validate() != nil {
		return false
	}
	*s = changed
	return true
}

// exceptsPartitions reports whether partitions suspend a promise about data. A delay beyond the store's timeouts would
// have the same effect as a partition.
func (a *aimer) exceptsPartitions() bool {
	calm, cut := withFaults(a.Spec, nil), withFaults(a.Spec, []nemesis.Spec{{Kind: "partition"}})
	whenCalm, whenCut := Promises(&calm), Promises(&cut)
	return slices.ContainsFunc(a.wanted, func(c checkers.Claim) bool {
		d, _ := checkers.Define(c)
		return d.Models != nil && whenCalm(c) && !whenCut(c)
	})
}

func (a *aimer) permits(flag string) bool {
	switch {
	case a.pins(flag):
		return false
	case flag == "deletes":
		return a.can.Deletes
	case flag == "burst":
		return !a.pins("rate")
	case flag == "cold-keys":
		return !a.pins("keys")
	}
	return true
}

// replicatesEverywhere reports whether a cluster has exactly N nodes, although the user has not chosen its size.
func (r *Request) replicatesEverywhere(s experiment.Spec) bool {
	d, err := s.Deployed()
	return err == nil && d.N > 0 && s.Nodes == d.N && !r.pins("nodes")
}

func hasFixedSize(s experiment.Spec) bool {
	setting, _ := s.Subject.Setting(s.Setting) // the spec is valid
	return setting.Nodes > 0 && setting.MinNodes == 0
}

// grown returns a spec with two nodes more than a key has replicas. It fails unless the store has an N, and
// neither the user nor the setting has fixed the size of the cluster.
func (r *Request) grown(s experiment.Spec) (experiment.Spec, bool) {
	if !r.replicatesEverywhere(s) || hasFixedSize(s) {
		return s, false
	}
	s.N, s.Nodes = s.Nodes, s.Nodes+2
	if !r.pins("clients") {
		s.Clients = max(s.Clients, s.Nodes)
	}
	return s, s.Validate() == nil
}
