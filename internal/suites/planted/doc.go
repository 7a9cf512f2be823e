// Package planted tries assay on what it must catch. It has tests only.
//
// A bug is a few edits of the sources, which stay as they are: the go command reads the edited
// files in their place (go build -overlay). Each bug names what has to catch it:
//
//   - a claim, which the command "assay hunt" has to find broken, or
//   - a guard: one test, which has to fail with given words.
//
// Anything else does not count: a build that fails, a panic, another claim, too few operations.
// The same seeds, or the same test, have to pass without the bug.
//
//	go test ./internal/suites/planted                      every edit still fits
//	go test ./internal/suites/planted -v -timeout 0 -bugs  plant them all, and print the table
//	… -bugs -run TestPlanted/store/caspaxos                some of them
//	… -bugs -day 3                                         one of 30 shares
//
// A bug that is not found is a gap in the load, the faults or a checker. Mend that, not the bug.
// docs/planted.md has the table, and says how to add one.
package planted
