package main

import (
	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/harness"
)

var subject = &assay.Subject{
	Name: "etcd", Doc: "a cluster of etcd, by its gRPC interface",
	Releases: releases, Options: declared(), Deletes: true,
	Settings: []assay.Setting{
		{
			Name: "serializable", Says: "reads are fast: any node answers them by itself", System: System{Serializable: true}, CAS: true, Survives: assay.Minority,
			Promises: withWatches([]assay.Promise{{Claim: "serializable"}, {Claim: "no-lost-write"}, {Claim: "converges"}, {Claim: "recovers"}}),
			LogNever: logNever, LogExpect: logExpect, Invariants: []harness.Invariant{sameRevisions},
		},
		{
			Name: "linearizable", Says: "strict serializability for all calls", Source: "https://etcd.io/docs/latest/learning/api_guarantees",
			System: System{}, CAS: true, Survives: assay.Minority, // and promises everything
			LogNever: logNever, LogExpect: logExpect, Invariants: []harness.Invariant{sameRevisions},
		},
	},
	Workloads: []string{"register", "cas-register", "set", "append", "counter", "bank",
		"txn-append", "txn-wr", "txn-mixed", "txn-bank", "long-fork", "write-skew", "watch"},
}

// logNever matches etcd's reports of inconsistent data. Other fatal lines are left to the claim
// no-crash, which accepts an exit after a disk error.
var logNever = []string{
	`found hash mismatch|found different hash values|same compact revision then hashes must match`,
	`"alarm":"CORRUPT"`,
	`range failed to find revision pair|unexpected smaller revision`,
}

// logExpect matches the events that a thorough test reaches.
var logExpect = []string{
	`became leader at term`,
	`saved snapshot`,
	`sent database snapshot`,
	`restored mvcc store`,
	`finished scheduled compaction`,
	`resume scheduled compaction`,
	`finished defragmenting directory`,
	`leadership transfer finished`,
	`repaired WAL`,
}

// alone is a single node of releases that differ in one thing: up to 3.5.4 a write is acknowledged
// while it is still synced.
var alone = &assay.Subject{
	Name: "alone", Doc: "one node of etcd 3.5.4 or 3.5.5, for --nodes 1 --nemesis power",
	Settings: []assay.Setting{
		{Name: "v3.5.4", Says: "what is acknowledged is on disk", System: System{Release: "v3.5.4", Options: quickElections}},
		{Name: "v3.5.5", Says: "what is acknowledged is on disk", System: System{Release: "v3.5.5", Options: quickElections}},
	},
}

// quickElections lets a node serve soon after a restart.
var quickElections = map[string]string{"heartbeat-interval": "20", "election-timeout": "200"}

func main() { assay.Main(subject, alone) }
