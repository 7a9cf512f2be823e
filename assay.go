// Package assay tests what a replicated store really promises.
//
// A [Subject] says what is under test: its settings, how a node is started and used, and
// what is promised. With one there are three ways to put it under faults:
//
//   - [Test] under go test: a workload, a nemesis, many seeds; a failure is made small,
//     told as a story, and kept as a case that every later go test runs first;
//   - [Hunt], the same as a guided search over faults, clusters and loads;
//   - [Main], the whole command: run, hunt, matrix, shrink, replay, compare, nightly, serve and
//     check over one's own settings.
//
// A subject's nodes are simulated (a harness/sim.System), Go programs on simulated machines (a
// harness/program.System), or containers (a harness/docker.System). docs/your-store.md goes
// through them step by step.
package assay

import "github.com/assay-chaos/assay/results/subject"

// Subject is a replicated store under test. It is a struct:
//
//	Name       string              // one word, for commands and run directories
//	Doc        string              // one line about it
//	Settings   []Setting           // the configurations that it is tested in, the weakest first
//	Workloads  []string            // what its clients can do, the usual one first; none: register
//	Deletes    bool                // its clients can delete keys
//	Variations []subject.Variation // what a run may change of a setting
//	Grid       string              // the setting on which all R and W are compared, if it has such numbers
//
// [subject.Subject] says more of each field.
type Subject = subject.Subject

// Setting is one configuration of a [Subject]. It is a struct:
//
//	Name          string         // one word
//	Says, Source  string         // what people say of it, and where
//	Workload      string         // what clients do unless something else is asked for
//	Shows         []string       // the workloads for which it is taken if no setting is named
//	System        harness.System // starts the nodes and connects clients: a System of sim, program or docker, or of several
//	CAS           bool           // its clients can compare and set
//	SpuriousCAS   bool           // a compare-and-set may be refused although the value matches
//	Native        []string       // workloads whose operations its clients perform themselves
//	Unfelt        string         // the kinds of faults that it cannot feel, such as "clock"
//	Survives      func(int) int  // with how many faulty nodes of so many it claims to serve, such as Minority
//	Promises      []Promise      // nil: linearizable, no-lost-write, converges, recovers, strict-serializable
//	RecoverWithin time.Duration  // how long after the faults every node has to serve again; 0: one minute
//	StartTimeout  time.Duration  // how long a node may take to be ready; 0: five minutes
//	Deploy        func(subject.Deployment) subject.Deployed // instead of the fields from System to Promises
//
// [subject.Setting] says more of each field.
type Setting = subject.Setting

// Promise is a claim that a [Setting] makes. It is a struct:
//
//	Claim   checkers.Claim // such as "linearizable"
//	Except  string         // the kinds of faults under which nobody promises it, such as "clock,kill"
//	Because string         // why, in one sentence
type Promise = subject.Promise

// Minority is the Survives of a [Setting] that serves as long as a majority of its nodes does.
func Minority(nodes int) int { return (nodes - 1) / 2 }
