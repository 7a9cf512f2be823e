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
//
// # Generated failures
//
// A second store, testdata/faulty, implements every data type. A generated failure combines a kind of operation,
// a symptom, an onset and the nodes that fail, and goes through a Go test, a matrix or a nightly run.
// An observer in the clients decides, without assay's checkers, whether the failure was triggered and whether it
// contradicts a promise. If it does, the campaign must not pass. If it was never triggered, the campaign must pass.
//
// The long tests run a sample. This command runs all pairs of values, and lists the combinations by result:
//
//	ASSAY_TEST_SIZE=full go test -v -timeout 30m -run Generated . -seed 1
//
// Only registers also run in the program world. The store has no watches and one copy of its data, so the generated
// failures test neither the watch claims nor converges.
package gauntlet
