// Package gauntlet runs one small store with switchable defects through every front end: run, a series,
// matrix, hunt, nightly, rerun, merge, assay.Test and assay.Hunt. No defect that occurred may be green,
// and the healthy store may never be broken, wherever a deadline or a signal stops the campaign.
//
// Each front end runs in a child process of the test binary, and is judged by its exit status, its output
// and its files. The store's clients in that process follow a script, which switches the defect on and
// stops the campaign in a given phase of a given run. In the sim world, budgets are measured on the clock
// of testing/synctest, so they do not depend on the machine.
//
// The store is package store. A state machine runs it in the sim world, and the command server in all others.
// The worlds local and docker need the build tag nightly.
//
// # Generated stores
//
// The server has replicas, a disk, and every data type that a subject file can describe for the simulator. Package
// behavior lists its habits, which are taken from correct servers, and its failures. A failure combines a kind of
// operation, a symptom, an onset and the nodes that fail. The tests write a subject file for each combination, and give it
// to a Go test, a matrix or a nightly run. They check two properties:
//
//   - No combination of habits fails. A habit may need one line in the subject file, if the first report shows that line.
//   - No habit hides a failure. The server logs when its failure is triggered, and when it has contradicted a promise.
//     The campaign must not pass after a contradiction, and must pass if the failure was never triggered.
//
// Add a habit whenever a correct store fails, and run these tests before a new scenario or rule becomes a default. CI
// runs a few combinations with -sample. This command runs all pairs of values, and lists the failures by result:
//
//	ASSAY_TEST_SIZE=full go test -v -timeout 0 -run '^TestServer|InProcess' . -seed 1
//
// The data types that need a client in Go run on the state machine. An observer in their clients decides, without assay's
// checkers, whether a promise is contradicted. The store has no watches, and no generated failure makes replicas diverge.
package gauntlet
