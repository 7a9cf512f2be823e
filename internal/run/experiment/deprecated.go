package experiment

import (
	"cmp"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/workloads"
)

// The names of workloads.
//
// Deprecated: Use the names themselves; [workloads.All] lists them.
const (
	Register    = "register"
	CASRegister = "cas-register"
	Set         = "set"
	Counter     = "counter"
	Append      = "append"
	Bank        = "bank"
	Feed        = "feed"
	Balance     = "balance"
	Lock        = "lock"
	LockFenced  = "lock-fenced"
	Siblings    = "siblings"
)

// Workload describes a workload.
//
// Deprecated: Use [workloads.Workload].
type Workload struct {
	Name, Doc string
	// Profile is the setting of the reference store that shows the workload, or "".
	Profile string
}

var workloadProfiles = map[string]string{
	Set: "caspaxos", Counter: "caspaxos", Append: "caspaxos", Bank: "caspaxos", Lock: "caspaxos", LockFenced: "caspaxos",
	Feed: "one-one", Balance: "abd", Siblings: "causal-siblings",
}

// Workloads returns the workloads that this package has constants for.
//
// Deprecated: Use [workloads.All].
func Workloads() []Workload {
	var all []Workload
	for _, name := range []string{Register, CASRegister, Set, Counter, Append, Bank, Feed, Balance, Lock, LockFenced, Siblings} {
		w, _ := WorkloadByName(name) // These are built in.
		all = append(all, w)
	}
	return all
}

// WorkloadByName returns the named workload.
//
// Deprecated: Use [workloads.ByName].
func WorkloadByName(name string) (Workload, error) {
	w, err := workloads.ByName(name)
	return Workload{Name: w.Name, Doc: w.Doc, Profile: workloadProfiles[w.Name]}, err
}

// settingName returns the name of the setting, which the deprecated Profile overrides.
func (s *Spec) settingName() string { return cmp.Or(s.Profile, s.Setting) }

// runSelf passes the deprecated Self to a system that can use it.
func (o *Options) runSelf(system harness.System) {
	if s, ok := system.(interface{ RunSelf(args ...string) }); ok && o.Self != nil {
		s.RunSelf(o.Self...)
	}
}
