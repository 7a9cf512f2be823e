// Package hunt searches for a run that breaks a claim, and bounds what it may have missed.
//
// Its runs are those of an exploration; see package planner. That begins with the first round of a Go test.
//
//   - Runs form independent blocks (block.go). Each is a series of the planner's loop, which begins at the position of
//     its first run, and makes its own probes and retries. Shard s of n has the blocks s, s+n, and so on.
//   - Some places are guided by the runs of their block up to i-[MostJobs], and go to a targeted run. Only the other
//     runs count for bounds (verdict.go).
//   - Simulated runs are counted in order. The behaviours of servers include their log lines and their code
//     (behaviour.go), and group the failures (cause.go).
//   - Known failures run first (known.go). The first failure ends the hunt, unless KeepGoing is set.
//
// A [Report] therefore depends neither on the number of jobs nor, after [Merge], on that of shards.
// That does not apply in real time, where runs cannot be repeated.
//
// This package is part of assay's implementation. It keeps working for existing
// programs, but new code should not use it; package assay lists the supported API.
//
// # State machines
//
// After the first 32 runs of a block, every third is guided. A targeted fault repeats a run in which fewer than
// half of a key's replicas had received, or synced, a value that a client saw. It stops those replicas at that
// moment, and reads the key (target.go). Earlier runs are not mutated, because that showed no clear gain. In 30 hunts
// of planted bugs with equal CPU time, targeted faults alone found 24; adding mutants of runs close to a violation
// found 25, and adding mutants of runs with rare behaviour 26.
//
// # Programs
//
// Package crashpoints gets about a fifth of the time. Runs stop at a certain violation and have bounded waits
// (stop.go). With KeepGoing they stop only at a crash, so that a frequent symptom cannot hide later ones. A group of
// symptoms is only a hint, because two bugs in the same rare code can share one.
//
// --stop-on= and --brief=false switch off the early stop and the short waits. A cluster that stalls under one faulty
// disk gets ten times a measured failover, and at least 5 s, unless --recover-within is given.
//
// # Real time
//
// Linearizability, isolation levels and watches are checked during the run. A run that the deadline stops counts only
// if it has already broken a claim.
//
// The first runs cut the power of all nodes, isolate the leader and skew the clocks. Random runs are long enough for the
// measured failover. A hunt can hold after three decided runs and five faults that took effect.
//
// # Bounds
//
// A report bounds the share of random runs that fail, and the chance that another run shows new behaviour. It prints a
// bound only up to 25%. With a time limit, both are approximate.
package hunt
