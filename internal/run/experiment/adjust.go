package experiment

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// Adjustments is a set of changes that [Spec.Adjust] may make to values that the user did not choose.
type Adjustments uint8

const (
	// DropFaults removes the faults that do not apply; see [Spec.Felt].
	DropFaults Adjustments = 1 << iota
	// DropDefaultFaults does the same for a list of defaults; see [Spec.Usual].
	DropDefaultFaults
	// AddNodes grows the cluster as far as necessary; see [Spec.MakeRoom].
	AddNodes
	// AddClients gives every node a client.
	AddClients
	// DefaultNodes uses the setting's own cluster size; see [Spec.DefaultNodes].
	DefaultNodes
)

// Adjust fits the spec to its setting and world, in the order in which the adjustments depend on
// each other. It also expands [AllClaims]. It leaves errors to [Spec.Validate].
func (s *Spec) Adjust(allowed Adjustments) {
	if allowed&DefaultNodes != 0 {
		s.Nodes = s.DefaultNodes()
	}
	if allowed&DropFaults != 0 {
		s.Nemesis = s.Felt(s.Nemesis)
	}
	if allowed&DropDefaultFaults != 0 {
		s.Nemesis = s.Usual(s.Nemesis)
	}
	if allowed&AddNodes != 0 {
		s.MakeRoom()
	}
	if allowed&AddClients != 0 {
		s.Clients = max(s.Clients, s.UsualClients())
	}
	if slices.Contains(s.Claims, AllClaims) {
		s.Claims = s.Judged()
	}
}

// DefaultSetting returns the setting to use if the user named none: the one that shows the workload,
// else the strongest. If R or W is chosen, see [subject.Subject.Grid].
func (s *Spec) DefaultSetting() string {
	of := s.Subject
	shows := func(set subject.Setting) bool { return slices.Contains(set.Shows, s.Workload) }
	if (s.R != 0 || s.W != 0) && !slices.ContainsFunc(of.Settings, shows) {
		return s.settingForQuorums()
	}
	return of.For(s.Workload)
}

// DefaultNodes returns the cluster size to use in place of the spec's, which the user did not
// choose: [subject.Setting.Nodes], or else the nearest size that the system's roles allow.
func (s *Spec) DefaultNodes() int {
	set, err := s.setting()
	if err != nil {
		return s.Nodes
	}
	if s.N > 0 && set.Quorums != "" && !declaresN(set) { // every node holds every key
		return set.In(subject.Deployment{Nodes: s.N, N: s.N}).Nodes
	}
	if set.Nodes > 0 {
		return set.Nodes
	}
	for distance := range MaxNodes {
		for _, nodes := range []int{s.Nodes + distance, s.Nodes - distance} {
			if nodes >= 1 && nodes <= MaxNodes && s.canHave(nodes) {
				return nodes
			}
		}
	}
	return s.Nodes
}

// MakeRoom adds nodes if the setting or the faults need more nodes than a key has replicas. The
// number of replicas stays the same. A cluster that cannot grow keeps its size, and an invalid spec is not changed.
func (s *Spec) MakeRoom() {
	d, err := s.deploy()
	if err != nil {
		return
	}
	need := d.deployed.Nodes
	if d.shrinks() && !d.replicatesToMembers() && s.canHave(d.replicas()+1) {
		need = max(need, d.replicas()+1)
	}
	if s.Nodes < need {
		s.Nodes = need
		if d.deployed.N > 0 {
			s.N = d.deployed.N
		}
	}
}

// canHave reports whether the system's roles allow a cluster size.
func (s *Spec) canHave(nodes int) bool {
	set, err := s.setting()
	if err != nil {
		return false
	}

	_, err = harness.RolesOf(set.In(subject.Deployment{Nodes: nodes, OpTimeout: s.OpTimeout}).System, nodes)
	return err == nil
}

// UsualClients returns the default number of clients, which is at least one per node. Fewer clients
// rotate among the nodes, and may miss one during a short recovery.
func (s *Spec) UsualClients() int { return max(defaultClients, min(s.Nodes, MaxNodes)) }

// Felt returns a fault list without the faults that do not apply to the setting, or that the world
// cannot inject. It never removes all of them. In a real world, power and disk faults that the list does not
// name need data directories and a promise of durability. An invalid list is returned unchanged.
func (s *Spec) Felt(list string) string { return s.applicable(list, list) }

// Usual is [Spec.Felt] for a list of defaults, in which the user has named nothing.
func (s *Spec) Usual(list string) string { return s.applicable(list, "") }

func (s *Spec) applicable(list, named string) string {
	set, err := s.setting()
	if err != nil {
		return list
	}
	canonical, err := s.canonical(list)
	if err != nil {
		return list
	}
	plan := results.Plan{Nemesis: set.Felt(canonical)}
	faults, err := plan.FaultList()
	if err != nil {
		return list
	}
	world, system := WorldNamed(s.World), set.In(subject.Deployment{Nodes: s.Nodes, OpTimeout: s.OpTimeout}).System
	drop := func(f nemesis.Spec) bool {
		if world.checkFault(system, f) != nil {
			return true
		}
		if !strings.Contains(named, f.Kind) && CheckDefault(*s, f) != nil {
			return true
		}
		return f.Traits().Any(harness.Operates|harness.Upgrades) && world.clusterFor(system, s, f).Check(f) != nil
	}
	if !slices.ContainsFunc(faults, drop) {
		return plan.Nemesis
	}
	return cmp.Or(nemesis.List(slices.DeleteFunc(faults, drop)), plan.Nemesis)
}
