// Package formats holds the version of every format that assay stores or sends, and the rule
// for reading them: a reader accepts every released version up to its own, and refuses a later
// one. docs/reference/formats.md has the same table for users.
//
// Raise a version when an older reader would misread the new data. A field that an older reader
// can ignore needs no new version.
//
// assay writes the highest version, except for histories. A binary history has version 3 only if it was imported
// without times or their unit, and a JSON-lines history has version 2 only without that unit. They have versions 4
// and 3 only if values expire. Release 1 wrote version 1 of the binary history and its hash, and only release 3 wrote a
// corpus.
//
// Package results/rundir lists the files of a run. The following sections describe their less obvious fields.
//
// # Run manifest
//
// Times in account.json are nanoseconds on the history's clock.
//
//   - versions has each node's version at the start, and at the end if it differed.
//   - leadership has the leader changes seen in a number of checks, whether the nodes were polled throughout, the
//     faults targeted at the leader, the median failover_ns, and whether a fault gave_up waiting.
//   - aborted has the phase and the time at which an interrupt or error ended the run.
//   - overloads has the intervals in which the machine was overloaded, with the harness's delay_ns and longest_ns,
//     the CPUs' pressure_ns and contention_ns, and the disk_stall_ns.
//   - logs has the lines by node, unread if a log is incomplete, and the matches of each pattern under never and
//     expect.
//   - invariants has each one's readings, the nodes left unread, and the first conflict.
//   - sites has each site that a node passed, with its count and its first and last time. Times during the first
//     start are negative.
//   - assertions has each one's first evaluation that passed and that failed, and whether a disk_error excuses it.
//   - planned[].extended_ns is the time added to a fault, and planned[].hit has the hits of a disk fault; more
//     counts those beyond 1,000 per node.
//
// # Logs
//
// In logs.json, timed says that lines begin with times, start_ns is the world's time at the history's time 0, and
// truncated lists the nodes whose logs lack their end. A line without a time continues the previous one. A
// simulated run keeps up to 1 GiB per node, of which at most the last 1 MiB is from before the cluster was ready.
//
// # Stacks
//
// A stack lists frames, innermost first, each with function, file, line and origin (own, dependency or standard).
// In trace.json, an event's stack is a position in stacks, from 1. In stacks.json, stalls has the stuck nodes and
// the groups of goroutines for each broken liveness claim.
//
// # Statements
//
// statements.json has what clients passed to harness.Sent in the docker and local worlds, for counterexamples only:
// ops by index in the history, and final_reads for a key that lost a write. The limits are 256 statements per
// operation, 4,096 characters per statement, 1,024 per parameter and 1 GiB per run.
//
// # Secrets
//
// Each of Subject.Secrets becomes "[redacted]" in logs, errors, evidence, versions, facts and statements, also
// where it is URL-encoded or escaped as in JSON. This happens before the history is hashed. A secret of up to three
// bytes is replaced only as a whole word. Names of subjects, settings, keys and files are never replaced.
//
// # Hunts
//
// In hunt.json, expected_logs counts the runs that matched each pattern; an entry with an assertion kind has the
// assertion's message as its pattern. A hunt of programs also writes coverage.out for go tool cover, and
// coverage.json for merging shards. Regression cases of releases 1 and 2 have no history hash.
package formats
