// Package planner decides which run comes next, for every kind of campaign.
//
// # The plan
//
// A [Request] has one endless plan. It is a function of the subject, the user's options and the seed. The clock only
// decides how much of it is executed. The plan consists of rounds, in which the scenarios of package catalogue take
// turns.
//
// The first round is a default Go test (plan.go). It has these runs:
//
//  1. One ordinary run with the request's load and faults, and one without each fault that suspends a promise.
//  2. The probes, which show what the subject can do (probe.go).
//  3. The aimed runs: one for each scenario of [catalogue.FirstRound]. State machines are cheap, so they have four.
//     Some are derived from what the subject declares (declared.go), or from the values that it keeps (values.go).
//  4. Ordinary runs with further seeds.
//
// The later rounds are a [Sequence]. Each of their runs draws the server's options and the size of the cluster
// (space.go). A scenario has several turns in a round if its weight says so, or if its runs have few operations
// (round.go).
//
// A longer Go test or matrix continues with the aimed scenarios alone, because its subject has promised nothing about
// other faults and loads. A hunt, which is also how a nightly run continues, explores further. Its rounds add the other
// workloads, and the scenarios of [catalogue.Later], which draw their whole load and combine faults. It begins with the
// user's scenarios and the most productive of those. Run n is the same wherever it is planned, so a shard only needs
// the numbers of its runs. Package hunt adds what is not a run of its own: crash points, and targeted repetitions.
//
// # From a scenario to a run
//
// One function fits a scenario to a request (fit.go). It chooses the load (fitload.go), and then the faults
// (fitfaults.go), which are steps, tracks or random. It never changes a value that the user has chosen. A scenario that
// does not fit is named in the ledger.
//
// A probe finds the steps of compactions, and each run waits for its step for about 300 writes. The steps of a restart
// come from one kill after ten writes, which misses those of a larger or a damaged data directory. The scenario
// combined takes a pattern from each of five tracks, or leaves the track out, because one fault can hide another.
//
// # Evidence
//
// Every run checks the promises that apply to it, and a violation in any run counts. The verdict can rest on the runs
// that are not aimed, except for the promises of aimedonly.go. So an aimed run that does not suit a subject is named,
// and does not make the verdict unknown.
//
// Results change the plan in one way: an obligation or a scenario that lacks evidence gets a few further runs. A
// [Series] makes them at its end (retry.go). A hunt has no end, so they take the place of other runs (evidence.go).
// After three runs without effect, it reports a scenario as not applicable. A series in real time gives up on a setting
// that has served no operation by the end of its first aimed run, and then cannot hold.
//
// In real time the stages of the first round overlap (order.go), and a run that others have disturbed is repeated alone
// (overlap.go).
package planner
