package main

import "github.com/assay-chaos/assay"

var subject = &assay.Subject{
	Name: "etcd", Doc: "three nodes of etcd, by their gRPC interface",
	Settings: []assay.Setting{
		{
			Name: "serializable", Says: "reads are fast: any node answers them by itself", System: System{Serializable: true}, CAS: true, Survives: assay.Minority,
			Promises: []assay.Promise{{Claim: "serializable"}, {Claim: "no-lost-write"}, {Claim: "converges"}, {Claim: "recovers"}},
		},
		{
			Name: "linearizable", Says: "strict serializability for all calls", Source: "https://etcd.io/docs/latest/learning/api_guarantees",
			System: System{}, CAS: true, Survives: assay.Minority, // and promises everything
		},
	},
	Workloads: []string{"register", "cas-register", "set", "append", "counter", "bank",
		"txn-append", "txn-wr", "txn-mixed", "txn-bank", "long-fork", "write-skew"},
}

// alone is a single node of releases that differ in one thing: up to 3.5.4 a write is acknowledged
// while it is still synced.
var alone = &assay.Subject{
	Name: "alone", Doc: "one node of etcd 3.5.4 or 3.5.5, for --nodes 1 --nemesis power",
	Settings: []assay.Setting{
		{Name: "v3.5.4", Says: "what is acknowledged is on disk", System: Release{System{}, "v3.5.4"}},
		{Name: "v3.5.5", Says: "what is acknowledged is on disk", System: Release{System{}, "v3.5.5"}},
	},
}

func main() { assay.Main(subject, alone) }
