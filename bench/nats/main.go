// Command nats tests any release of NATS JetStream, built from its Go module.
//
// The default release is the one whose open bugs assay-accepted.yaml lists.
//
// # Promises
//
// Nothing is promised under faults that damage files, because a replica does not repair them from the
// others. The claims converges and recovers are not promised under disk:eio and disk:full, which stop a
// replica until an operator restarts its node. The setting direct breaks read-your-writes without any
// fault. A node that logs "Detected orphaned stream" breaks no-forbidden-log: it deletes its replica,
// although no client deleted the stream.
//
// # Workloads
//
// The workloads register, cas-register, set, append and counter use a key-value bucket. The workload log
// uses a stream with one subject for each log, and has no claim converges. The workload watch uses ordered
// consumers of a stream that keeps every message, or of a bucket if the option history is set. By default
// the stream has a replica on every node, up to five.
//
// A client stays with one node and never resends. A failed write is definite only if it was not sent, or
// if the node knew of no leader. Replicas are inspected with direct gets. The routes do not carry their
// subject, so the connected node has to answer.
//
// # Targets and actions
//
// The target leader is the stream's leader, and follower is any other node. The target meta-leader leads
// the Raft group that assigns streams to nodes. With action:step-down and action:meta-step-down, the
// respective leader hands over to another node.
package main

import (
	"fmt"
	"time"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	subjects "github.com/assay-chaos/assay/subject"
)

var subject = &assay.Subject{
	Name: "nats", Doc: "NATS JetStream, by its key-value buckets and its streams",
	Settings: []assay.Setting{
		setting("default", "a write is acknowledged when a majority has it", System{}),
		setting("direct", "any replica answers a get, as in the client libraries", System{SyncAlways: true, Direct: true}),
		setting("sync-always", "a write is acknowledged when a majority has it on disk", System{SyncAlways: true}),
	},
	Workloads: []string{"register", "cas-register", "set", "append", "counter", logWorkload, watchWorkload},
	Deletes:   true,
	Releases:  "a version of " + module + ", such as v2.12.1 (default " + defaultRelease + ")",
	Options:   declaredOptions(),
}

func main() { assay.Main(subject) }

// promises returns what every setting promises. A deposed leader still answers reads for a while, so
// none promises that they are fresh.
func promises() (all []assay.Promise) {
	const damage = "disk:bitflip,disk:zero,disk:lying,disk:truncate,disk:rollback"
	for _, c := range append(checkers.WatchClaims(), checkers.MonotonicRevisions, checkers.NoLostWrites) {
		all = append(all, assay.Promise{Claim: c, Except: damage, Because: "a majority stores each message, but a replica does not repair damaged files from the others"})
	}
	for _, c := range []checkers.Claim{checkers.Converges, checkers.Recovers} {
		all = append(all, assay.Promise{Claim: c, Except: damage + ",disk:eio,disk:full", Because: "replicas catch up with the leader, but one that has met a disk error or damage needs an operator"})
	}
	return all
}

// setting returns a setting whose system depends on the cluster size and the workload of the run.
func setting(name, says string, base System) assay.Setting {
	deploy := func(d subjects.Deployment) subjects.Deployed {
		system := base
		if system.nodes = d.Nodes; d.Workload != nil {
			system.workload = d.Workload.Name
		}
		plain := assay.Setting{
			Name: name, System: system, Native: []string{logWorkload}, Promises: promises(),
			CAS: true, SpuriousCAS: true, // the server compares revisions, not values
		}
		out := plain.In(d)
		if configured, ok := out.System.(System); ok {
			out.Survives = new(assay.Minority(configured.copies()))
		}
		if system.Direct && (system.workload == logWorkload || system.workload == watchWorkload) {
			out.Unfit = fmt.Errorf("the setting direct changes only gets, which the workload %s does not use: use --setting sync-always", system.workload)
		}
		return out
	}
	return assay.Setting{
		Name: name, Says: says, Deploy: deploy, StartTimeout: 2 * time.Minute, BinaryValues: true,
		LogNever: []string{`Detected orphaned stream`}, // the node deletes its replica, although no client deleted the stream
		LogExpect: []string{
			`JetStream cluster new stream leader`,
			`Catchup for stream`,
			`Expected first catchup entry`,
			`error reading compression reader`,
			`Resetting stream cluster state|Resetting WAL state`,
			`Stream state (outdated|detected prior state|encountered internal inconsistency)`,
		},
	}
}
