// Package campaign is the engine behind every series of runs. A matrix, a hunt, a nightly run, a
// Go test and package seeds each describe what to test and render the results. They share the rest:
//
//   - package planner, which derives the obligations and chooses the runs, with package catalogue;
//   - [Defaults], the size of a campaign in each world;
//   - [Pool], which executes runs in parallel and delivers their results in order;
//   - [ReadCorpus], the failures that earlier campaigns saved, and [Known.Recheck], which looks for them;
//   - [Save], which shrinks a failure and gives it a run directory;
//   - package tally, which turns counts of runs into an exit status.
package campaign
