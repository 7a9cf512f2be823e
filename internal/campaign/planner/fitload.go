package planner

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// load returns a run without faults, with the values of a scenario that the user and the subject permit.
func (a *fitter) load(e *catalogue.Entry, seed uint64, step string) (Run, error) {
	run := Run{Spec: withFaults(a.Spec, nil), Entry: e, Flags: a.flags}
	s := &run.Spec
	s.Seed = seed
	s.Sampled = true
	s.Budget = campaign.SearchBudget(s.World, s.Budget)
	if e.Aimed() {
		a.resetLoad(&run)
	}

	values := a.values(e)
	if e.Options && step != "" {
		values[catalogue.OptionsFlag] = []string{step}
	}

	// The size limits the other values, so it comes first.
	flags := slices.Sorted(maps.Keys(values))
	if i := slices.Index(flags, "nodes"); i > 0 {
		flags[0], flags[i] = flags[i], flags[0]
	}
	for _, flag := range flags {
		if a.setAny(s, flag, values[flag]) || (flag == "nodes" && a.setSizeOfN(&run)) {
			run.Flags += " --" + flag + " " + valueOf(s, flag)
		} else if err := a.checkUnset(e, s, flag); err != nil {
			return run, err
		}
	}

	// The short default suits the ordinary cluster. Background repair takes longer if each node has more peers to visit.
	if s.Nodes > a.Spec.Nodes && !a.pins("settle") && values["settle"] == nil {
		s.Settle = experiment.AutoSettle
	}

	if e.Random && a.world().StateMachines {
		least := math.Ceil(leastOpsBeforeFaults / s.Before.Seconds())
		s.Rate = max(s.Rate, min(a.Spec.Rate, least))
	}
	run.Flags = strings.ReplaceAll(run.Flags, " true", "")
	return run, nil
}

// leastOpsBeforeFaults bounds a drawn rate. With fewer, most runs lack some kind of operation, and do not count.
const leastOpsBeforeFaults = 100

// rateForRecovery sends each kind of operation to each node of a larger cluster within the short bound that state
// machines have for recovers. A server has a longer bound, and its operations cost more.
const rateForRecovery = "240"

// resetLoad removes what suits only the ordinary load from an aimed run, and adds the extra nodes.
func (a *fitter) resetLoad(run *Run) {
	s, e := &run.Spec, run.Entry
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
}

// values returns the values from which a run of a scenario chooses, by flag.
func (a *fitter) values(e *catalogue.Entry) map[string][]string {
	values := map[string][]string{}
	// The probes have seen the sites of the default configuration, and the bounds of progresses assume it.
	if !a.asConfigured && e.Sites == "" && !e.Exposes(checkers.Progresses) {
		values = a.space.variable(e, a.rng)
	}

	// The faults of a scenario are timed for one pace.
	for _, flag := range []string{"duration", "rate"} {
		if a.general && a.space.random.Load[flag] != nil {
			values[flag] = a.space.random.Load[flag][:1]
		}
	}

	for flag, own := range e.Load {
		values[flag] = own
	}
	if a.world().StateMachines && e.Aimed() && e.ExtraNodes && !e.HasSteps() && e.Load["rate"] != nil {
		values["rate"] = []string{rateForRecovery}
	}
	if e.Aimed() && e.AwaitsProbe() && e.Sites == "" {
		values[catalogue.ValuesFlag] = []string{a.intactForms()}
		if a.mayTakeDeletesForWrites() {
			values["deletes"] = []string{"0"}
		}
	}
	return values
}

// setAny gives a flag one of some values. Those of an aimed scenario take turns in the first round.
func (a *fitter) setAny(s *experiment.Spec, flag string, values []string) bool {
	if a.rng == nil {
		return a.set(s, flag, values[a.turn%len(values)])
	}
	return slices.ContainsFunc(a.rng.Perm(len(values)), func(i int) bool { return a.set(s, flag, values[i]) })
}

// setSizeOfN gives a run the smallest cluster that has room for N replicas, if the user has chosen a scenario whose own
// sizes lack that room. N stays, because the store's promises may rest on it.
func (a *fitter) setSizeOfN(run *Run) bool {
	if !run.Entry.Chosen() {
		return false
	}

	for _, value := range run.Entry.Load["nodes"] {
		wanted, err := strconv.Atoi(value)
		if err != nil || wanted < 1 || strings.HasPrefix(value, "+") {
			continue
		}

		roomy := run.Spec
		roomy.Nodes = wanted
		roomy.MakeRoom()
		if roomy.Nodes > wanted && a.set(&run.Spec, "nodes", strconv.Itoa(roomy.Nodes)) {
			run.nodesBelowN = wanted
			return true
		}
	}
	return false
}

// checkUnset returns an error if a scenario cannot do without a flag that could not be set.
func (a *fitter) checkUnset(e *catalogue.Entry, s *experiment.Spec, flag string) error {
	isSet := func(value string) bool {
		changed := *s
		return catalogue.SetFlag(&changed, flag, value) == nil && valueOf(&changed, flag) == valueOf(s, flag)
	}

	if e.Own && e.Load[flag] != nil && a.permits(flag) && a.space.hasParameter(flag) {
		return fmt.Errorf("the subject accepts no value of --%s among %s", flag, strings.Join(e.Load[flag], ", "))
	}

	// The probes name what the subject lacks, which no other choice of the user would change.
	excused := a.lenient && !slices.Contains([]string{"deletes", "large-values", catalogue.ValuesFlag}, flag)
	if slices.Contains(e.Needs, flag) && !excused && !slices.ContainsFunc(e.Load[flag], isSet) {
		return fmt.Errorf("it cannot set --%s", flag)
	}
	return nil
}

func valueOf(s *experiment.Spec, flag string) string {
	return catalogue.FlagsOf(s).Lookup(flag).Value.String()
}

// set gives a flag a value if that is permitted and valid.
func (a *fitter) set(s *experiment.Spec, flag, value string) bool {
	if !a.permits(flag) || (flag == catalogue.ValuesFlag && value == "") {
		return false
	}
	if flag == "nodes" && strings.HasPrefix(value, "+") {
		more, _ := strconv.Atoi(value) // The catalogue is valid.
		value = strconv.Itoa(a.Spec.Nodes + more)
	}

	changed := *s
	if catalogue.SetFlag(&changed, flag, value) != nil {
		return false
	}
	if !a.general || flag == "duration" {
		a.moderate(&changed, flag)
	}

	setting, _ := s.Subject.Setting(s.Setting) // the request is valid
	if (flag == "nodes" && changed.Nodes < setting.MinNodes) || changed.Validate() != nil {
		return false
	}
	*s = changed
	return true
}

// mostRealClients is low because a real client may be a process, and a real server may limit its connections.
const mostRealClients = 24

// moderate limits a new value to what the subject can take. A setting's own rate and duration say how slow its system
// is, so they are the highest rate and the shortest duration.
func (a *fitter) moderate(s *experiment.Spec, flag string) {
	setting, _ := s.Subject.Setting(s.Setting) // the request is valid
	switch {
	case flag == "rate" && setting.Rate > 0:
		s.Rate = min(s.Rate, setting.Rate)
	case flag == "duration":
		s.SetDuration(max(s.Duration(), setting.Duration, s.LeastDuration()))
	case flag == "tail-delay" && a.exceptsPartitions():
		s.TailDelay = min(s.TailDelay, s.OpTimeout/4)
	case flag == "large-values":
		s.LargeValues = affordableLargeValues(s)
	case flag == "clients" && !a.repeatable():
		s.Clients = max(min(s.Clients, mostRealClients), s.Nodes)
	case flag == "clients":
		s.Clients = max(s.Clients, s.Nodes)
	}
}

// exceptsPartitions reports whether partitions suspend a promise about data. A delay beyond the store's timeouts would
// have the same effect as a partition.
func (a *fitter) exceptsPartitions() bool {
	calm, cut := withFaults(a.Spec, nil), withFaults(a.Spec, []nemesis.Spec{{Kind: "partition"}})
	whenCalm, whenCut := Promises(&calm), Promises(&cut)
	return slices.ContainsFunc(a.wanted, func(c checkers.Claim) bool {
		d, _ := checkers.Define(c)
		return d.Models != nil && whenCalm(c) && !whenCut(c)
	})
}

func (a *fitter) permits(flag string) bool {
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
