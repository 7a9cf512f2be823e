package main

import (
	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/harness"
)

const options = "https://pkg.go.dev/go.etcd.io/raft/v3#ReadOnlyOption"

var subject = &assay.Subject{
	Name: "raft", Doc: "a small key-value store on etcd's raft library",
	Settings: []assay.Setting{
		{
			Name: "leader", Says: "the leader has everything, so it can answer reads", System: System{Reads: "leader"}, Survives: assay.Minority,
			Promises: []assay.Promise{{Claim: "no-lost-write"}, {Claim: "converges"}, {Claim: "recovers"}},
		},
		{
			Name: "lease", Says: "reads are linearizable by the leader's lease, unless clocks drift", Source: options,
			System: System{Reads: "lease"}, Survives: assay.Minority, Promises: []assay.Promise{
				{Claim: "linearizable", Except: "clock,pause"}, {Claim: "no-lost-write"}, {Claim: "converges"}, {Claim: "recovers"},
			},
		},
		{
			Name: "watched", Says: "as index, and no two nodes apply different entries at one index", Source: options,
			System: System{Reads: "index"}, Survives: assay.Minority,
			Invariants: []harness.Invariant{sameEntry}, LogExpect: []string{`became leader at term ([2-9]|\d\d)`, `found conflict at index`},
		},
		{
			Name: "index", Says: "reads are linearizable, as the leader asks a majority", Source: options,
			System: System{Reads: "index"}, Survives: assay.Minority, // and promises everything
		},
	},
}

func main() { assay.Main(subject) }
