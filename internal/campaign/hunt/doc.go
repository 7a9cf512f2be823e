// Package hunt searches for a run that breaks a claim, and bounds what it may have missed.
//
//   - A planner for the world chooses each run (planner.go), and its strategy shapes it (strategy.go).
//   - A ledger decides the verdict. Its obligations are
//     the claims under each fault (duties.go). Unmet ones take the place of guided runs (backlog.go).
//   - Run i takes its random choices from the hunt's seed plus i.
//   - Scenarios take turns in a hunt of servers (sequence.go, plan.go). Their runs cover the pairs of their choices
//     (combination.go), may be composed from tracks (tracks.go), and are fitted to the system (dense.go, survey.go).
//   - A run of state machines is either drawn at random (draw.go), or targets a moment at which an earlier run was
//     close to a violation (exposures.go, target.go).
//     Only drawn runs count for bounds (verdict.go).
//   - The behaviours of servers include their log lines and their code (behaviour.go). They group the
//     failures (cause.go).
//   - Runs form independent blocks. Shard s of n has the blocks s, s+n, and so on.
//   - Run i is guided by the runs of its block up to i-[MostJobs], and runs are counted in order.
//   - Known failures run first (known.go). The first failure ends the hunt, unless KeepGoing is set.
//
// A [Report] therefore depends neither on the number of jobs nor, after [Merge], on that of shards.
// That does not apply in real time, where runs cannot be repeated (realplan.go, realrun.go).
//
// This package is part of assay's implementation. It keeps working for existing
// programs, but new code should not use it; see docs/reference/packages.md.
//
// # State machines
//
// A random run has up to four kinds of fault, and its own cluster, load and variations (parameter.go). One in five
// has a slow network, and counts only for claims about data and for no-crash. Up to two thirds use a scenario,
// which may intensify a named fault unless the user gave its size, strength or time.
//
// After the first 32 runs of a block, every third is guided. A targeted fault repeats a run in which fewer than
// half of a key's replicas had received, or synced, a value that a client saw. It stops those replicas at that
// moment, and reads the key. Earlier runs are not mutated, because that showed no clear gain. In 30 hunts of
// planted bugs with equal CPU time, targeted faults alone found 24; adding mutants of runs close to a violation found
// 25, and adding mutants of runs with rare behaviour 26.
//
// # Programs
//
// Operations cost CPU time and idle virtual time costs little, so most runs have a low rate with bursts around the
// faults. The required scenarios alternate with the others at first. Then all take turns by their weights, and every
// twelfth run is random. Random runs are sparse, for the bugs that a dense run would hide, and take every kind of fault
// in turn. Only scenarios damage files. Unless a workload is named, there is one for each client interface; the
// additional ones check only promises. Package crashpoints gets about a fifth of the time.
//
// Runs stop at a certain violation and have bounded waits (stop.go). One that outlasts its plan slows down the clients
// whose calls fail. With KeepGoing runs stop only at a crash, so that a frequent symptom cannot hide later ones. A group
// of symptoms is only a hint, because two bugs in the same rare code can share one.
//
// # Real time
//
// The required scenarios come first, and then the obligations that block the verdict. After that every fourth
// run is random. A scenario's first run has the default
// workload and options. A fault on the leader waits for the failover; other runs last 8 measured failovers or 2
// starts, up to 3 minutes. Faults that the machine cannot inject are dropped with a note. Linearizability,
// isolation levels and watches are checked during the run. A run that the deadline stops counts only if it has
// already broken a claim.
package hunt
