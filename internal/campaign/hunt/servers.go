package hunt

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/workloads"
)

// This file has what differs in a hunt of whole servers. Their cost follows the operations, and idle
// virtual time is cheap, so runs are long and have a low rate, with bursts around the faults.

// The length and the rate of a run of servers, unless the user, a scenario or a parameter sets them.
const (
	serverDuration = 16 * time.Second
	serverRate     = 8
	// serverPeriod is that of a frequent fault. Each episode costs two bursts of operations.
	serverPeriod = 2 * time.Second
)

// forServers returns the base and the pinned flags of a hunt of servers.
func forServers(base experiment.Spec, pinned []string) (experiment.Spec, []string) {
	defaults := Usual(base.Subject, base.World).Base
	if !slices.Contains(pinned, "duration") && base.Duration() == defaults.Duration() {
		base.SetDuration(serverDuration)
	}
	if slices.Contains(pinned, "rate") || base.Rate != defaults.Rate {
		return base, append(slices.Clone(pinned), "rate", "burst")
	}
	base.Rate = serverRate
	return base, pinned
}

// suitsServers reports whether random runs of servers have a fault that other hunts omit. Servers are
// expected to recover from a failing disk, exhausted resources and any power loss, but not from damaged files.
func (w *swarm) suitsServers(f nemesis.Spec) bool {
	const excluded = harness.IgnoresSyncs | harness.Corrupts | harness.Zeroes | harness.Truncates | harness.RollsBack
	return !f.Traits().Any(excluded) && (w.storesFiles || !f.Traits().Any(harness.OnFiles|harness.LosesUnsynced))
}

// storesFiles reports whether a node of the system has a data directory.
func storesFiles(system harness.System, nodes int) bool {
	return slices.ContainsFunc(linked.Containers(system, nodes), func(c node.Container) bool { return c.DataDir != "" })
}

// otherWorkload is one that a hunt of servers runs beside the default one.
type otherWorkload struct {
	name string
	// distinct means that it has other claims than plain keys have, at a similar cost. It gets twice as many runs.
	// Transactions get twice the work without that.
	distinct bool
}

// otherWorkloads returns the workloads that a hunt of servers runs beside the default one: the first
// for each further client interface. Workloads that share an interface reach the same server code.
func (c *Config) otherWorkloads() (others []otherWorkload) {
	s := &c.Base
	set, err := s.Subject.Setting(s.Setting)
	if err != nil || s.Workload != "" || set.Workload != "" || experiment.WorldNamed(s.World).StateMachines {
		return nil
	}
	const keys, compareAndSet = "keys", "compare-and-set"
	interfaceOf := func(w workloads.Workload) string {
		switch {
		case w.NeedsTxn:
			return "transactions"
		case w.NeedsWatch, slices.Contains(set.Native, w.Name):
			return w.Name
		case w.NeedsCAS && w.Tunable:
			return compareAndSet
		}
		return keys
	}
	var seen []string
	if slices.ContainsFunc(s.Subject.Offers(), func(w workloads.Workload) bool { return w.NeedsTxn }) {
		seen = append(seen, compareAndSet) // transactions include conditional writes
	}
	for i, w := range s.Subject.Offers() {
		if kind := interfaceOf(w); !slices.Contains(seen, kind) {
			if seen = append(seen, kind); i > 0 {
				others = append(others, otherWorkload{w.Name, kind != keys && kind != compareAndSet && !w.NeedsTxn})
			}
		}
	}
	return others
}
