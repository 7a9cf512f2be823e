// Package gauntlet runs one small store with switchable defects through every front end: run, a series,
// matrix, hunt, nightly, rerun, merge, assay.Test and assay.Hunt. No defect that occurred may be green,
// and the healthy store may never be broken, wherever a deadline or a signal stops the campaign.
//
// Each front end runs in a child process of the test binary, and is judged by its exit status, its output
// and its files. The store's clients in that process follow a script, which switches the defect on and
// stops the campaign in a given phase of a given run. In the sim world, budgets are measured on the clock
// of testing/synctest, so they do not depend on the machine.
//
// The worlds local and docker need the build tag nightly.
package gauntlet
