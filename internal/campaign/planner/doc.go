// Package planner decides which run comes next, for every kind of campaign. See package campaign for the whole design.
//
// # The sequence
//
// A [Request] has one endless [Sequence] of slots, each of which is a turn of a scenario of package catalogue.
//
// Its opening is the first round (firstround.go), in which each scenario has the values that the catalogue gives it.
// State machines are cheap, so their Go tests have it four times. Some scenarios have a run for each of the things that the
// subject declares (declared.go), or that the probes have found.
//
// Each run of the later rounds draws the server's options and the size of the cluster (space.go). A scenario has several
// turns in a round if its weight says so, or if its runs have few operations (round.go).
//
// A Go test or a matrix has only the aimed scenarios, because its subject has promised nothing about other faults and
// loads. A hunt explores: it adds the other workloads, and the scenarios that draw their whole load and combine faults.
//
// # Which run comes next
//
// A [Plan] is a position in the sequence. It starts the first of these that the budget admits:
//
//  1. A retry that cannot wait (retry.go).
//  2. The first ordinary run with each fault list (ordinary.go). An ordinary run has the request's own load.
//  3. The next run of the sequence, or a probe that this run depends on (probe.go).
//  4. An ordinary run with a further seed.
//  5. Any other retry, once no run is under way.
//
// In a simulator, a run that waits for a probe holds up the later ones, so that the order is the same with any number of
// jobs. In real time they overtake it.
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
// Every run checks the promises that apply to it, and a violation in any run counts. An aimed run that does not suit a
// subject is named, and does not make the verdict unknown unless an obligation depends on it (obligations.go). A series
// in real time gives up on a setting that has served no operation by the end of its first aimed run, and then cannot hold.
package planner
