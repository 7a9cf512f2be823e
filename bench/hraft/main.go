// Command hraft tests a small key-value store on github.com/hashicorp/raft, with any release of
// that library.
package main

import (
	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/harness"
)

var subject = &assay.Subject{
	Name: "hraft", Doc: "a small key-value store on HashiCorp's raft library",
	Releases:  "a version of " + library + " from " + oldestRelease + " on, such as v1.7.3",
	Options:   declaredOptions(),
	Workloads: []string{"register", "cas-register", "set", "counter"},
	Deletes:   true,
	Settings: []assay.Setting{{
		Name: "linearizable", Says: "every operation goes through the replicated log", Source: "https://pkg.go.dev/" + library,
		System: System{}, CAS: true, Survives: assay.Minority,
		Invariants: []harness.Invariant{oneLeader, sameEntry},
		LogNever:   []string{`got unexpected command`, `expected heartbeat, got`},
		LogExpect: []string{
			`failed to contact quorum of nodes, stepping down`,
			`clearing log suffix`,
			`compacting logs`,
			`Installed remote snapshot`,
			`restored from snapshot`,
		},
	}},
}

func main() { assay.Main(subject) }
