// Package ingredient finds out what a failure needs, by repeating its run with weaker faults and a plainer load.
//
// Ingredients are coarser than faults, because one bug shows under every fault that has the right effect. A power loss
// is also a restart, and a restart also makes a node unreachable. What only changes the timing, such as a slow disk or
// the number of clients, is no ingredient.
package ingredient

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/optionlist"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// The ingredients with names of their own. Other faults, operator actions and server options keep theirs.
const (
	TornWrites = "torn-writes" // a power loss keeps a part of the unsynced data
	Power      = "power"
	Restart    = "restart"
	Network    = "network" // messages are lost or late
	Membership = "membership"
	Deletes    = "deletes"
	ExtraNodes = "extra-nodes" // there are more nodes than replicas of a key
)

// chain lists the ingredients of which each includes the following ones.
var chain = []string{TornWrites, Power, Restart, Network}

// Misspelt returns the ingredient that name seems to be a misspelling of, or "". It knows only those of every subject.
func Misspelt(name string) string {
	known := append([]string{Membership, Deletes, ExtraNodes, "clock", "disk"}, chain...)
	if slices.Contains(known, name) {
		return ""
	}

	for _, k := range known {
		if textfmt.Distance(strings.ToLower(name), k) <= 1 {
			return k
		}
	}
	return ""
}

// Of returns the ingredients of a run. Each precedes those that it includes.
func Of(s *experiment.Spec) (all []string) {
	schedule, _ := s.Faults() // an invalid spec has none
	all = OfFaults(schedule)
	options, _ := optionlist.Parse(s.With)
	for _, o := range options {
		all = append(all, o.Name)
	}
	if s.Deletes > 0 {
		all = append(all, Deletes)
	}
	if d, err := s.Deployed(); err == nil && d.N > 0 && d.N < s.Nodes {
		all = append(all, ExtraNodes)
	}
	return sorted(all)
}

func sorted(names []string) []string {
	names = xslices.SortedSet(names)
	slices.SortStableFunc(names, func(a, b string) int { return slices.Index(chain, a) - slices.Index(chain, b) })
	return names
}

// OfFaults is [Of] for a schedule alone.
func OfFaults(schedule []harness.Episode) (all []string) {
	for _, e := range schedule {
		all = append(all, ofFault(e.Fault)...)
	}
	return sorted(all)
}

func ofFault(f harness.Fault) []string {
	spec := nemesis.SpecOf(f)
	if p, ok := f.(*nemesis.Power); ok && p.Loss == harness.LoseUnsynced {
		return []string{Power, Restart, Network}
	}
	if _, slow := f.(*nemesis.SlowDisk); slow {
		return nil
	}
	if spec.Reconfigures() {
		return []string{Membership}
	}
	switch spec.Kind {
	case "power":
		return chain
	case "kill":
		return []string{Restart, Network}
	case "partition", "pause", "link":
		return []string{Network}
	case "disk":
		return []string{spec.Kind, Network}
	case harness.ActionKind:
		return []string{spec.Variant}
	}
	return []string{spec.Kind}
}

// CutsNetwork reports whether a run has a fault that does nothing but lose or delay messages.
func CutsNetwork(s *experiment.Spec) bool {
	schedule, _ := s.Faults() // an invalid spec has none
	return slices.ContainsFunc(schedule, onlyNetwork)
}

func onlyNetwork(e harness.Episode) bool { return slices.Equal(ofFault(e.Fault), []string{Network}) }

// Without returns a valid run that lacks an ingredient, and has as much of the others as the subject supports.
func Without(s experiment.Spec, name string) (_ experiment.Spec, ok bool) {
	s.Schedule, _ = s.Faults() // an invalid spec is not ok
	switch name {
	case Deletes:
		s.Deletes = 0
	case ExtraNodes:
		s.N = s.Nodes
		s.R, s.W = 0, 0
	}
	options, _ := optionlist.Parse(s.With)
	s.With = slices.DeleteFunc(options, func(o optionlist.Entry) bool { return o.Name == name }).String()

	weakened, removed := []harness.Episode{}, []harness.Episode{}
	for i, e := range s.Schedule {
		if !slices.Contains(ofFault(e.Fault), name) {
			weakened = append(weakened, e)
			removed = append(removed, e)
			continue
		}
		for _, f := range weaker(e.Fault, name, fmt.Sprint("weaker-", i), s.Nodes) {
			weakened = append(weakened, harness.Episode{
				At: e.At, For: e.For, Fault: f, Waits: e.Waits, Eager: e.Eager, Traits: nemesis.SpecOf(f).Traits(),
			})
		}
	}
	for _, schedule := range [][]harness.Episode{weakened, removed} {
		if plain := withSchedule(s, schedule); plain.Validate() == nil {
			return plain, true
		}
	}
	return s, false
}

// weaker returns faults on the same nodes that lack an ingredient of f.
func weaker(f harness.Fault, name, id string, nodes int) []harness.Fault {
	kill := nemesis.Kill{Targets: f.Nodes()}
	if p, ok := f.(*nemesis.Power); ok {
		kill = p.Kill
	}
	switch name {
	case TornWrites:
		return []harness.Fault{&nemesis.Power{Kill: kill, Loss: harness.LoseUnsynced}}
	case Power:
		return []harness.Fault{&kill}
	case Restart, "disk":
		// An isolated node that still served its clients could show a bug that the original fault cannot.
		return []harness.Fault{isolation(id, f.Nodes(), nodes), &nemesis.Pause{Targets: f.Nodes()}}
	}
	return nil
}

// isolation returns a partition that cuts some nodes off from every other node.
func isolation(id string, targets []int, nodes int) harness.Fault {
	p := &nemesis.Partition{ID: id, Shape: "one"}
	for from := range nodes {
		p.Among = append(p.Among, from)
		if slices.Contains(targets, from) {
			p.Text += fmt.Sprintf("n%d | ", from)
		}
		for to := range nodes {
			cut := slices.Contains(targets, from) || slices.Contains(targets, to)
			if cut && from != to {
				p.Links = append(p.Links, harness.Link{From: from, To: to})
			}
		}
	}
	p.Text += "any others"
	return p
}

// withSchedule returns a run with other episodes, and a fault list that has exactly their kinds.
func withSchedule(s experiment.Spec, schedule []harness.Episode) experiment.Spec {
	listed, _ := s.FaultList()
	var list []nemesis.Spec
	for _, e := range schedule {
		entry := nemesis.SpecOf(e.Fault)
		if i := slices.IndexFunc(listed, entry.Overlaps); i >= 0 {
			entry = listed[i]
			entry.When = nemesis.Timing{Boot: entry.When.Boot} // it may refer to an entry that is gone
		}
		list = xslices.AppendNew(list, entry)
	}
	s.Schedule, s.Nemesis = schedule, nemesis.List(list)
	return s
}

// Principal returns the ingredients that no other one includes. It takes torn writes for a power loss, because most
// power losses have them, and few bugs need them.
func Principal(names []string) (principal []string) {
	for _, name := range xslices.Without(names, TornWrites) {
		includedInDisk := name == Network && slices.Contains(names, "disk")
		if !includedIn(principal, name) && !includedInDisk {
			principal = append(principal, name)
		}
	}
	return principal
}
