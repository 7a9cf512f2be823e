// Package planted tests that assay finds known bugs, in the reference store and in assay itself. It
// contains only tests.
//
// A bug is a few source edits that go build -overlay applies without changing the files. Each bug
// names what must detect it:
//
//   - For a bug in the store, a claim and a setting. "assay hunt --setting S --claims C --promised"
//     must break that claim first. The hunt gets extra flags only for faults that damage disks, and
//     for the program world if the bug is outside the protocol core.
//   - For a bug in assay, a guard: one test that must fail with a given message. Guards run with
//     ASSAY_TEST_SIZE=full.
//
// A failed build, a panic, a different claim or too few operations do not count. Without the bug,
// the same seeds, the failing run, the shrunk run and the guard must all pass.
//
//	go test ./internal/dev/suites/planted                      check that every edit applies and every guard exists
//	go test ./internal/dev/suites/planted -v -timeout 0 -bugs  plant all bugs (over an hour of CPU) and print a table
//	… -bugs -run TestPlanted/store/caspaxos                plant some
//	… -bugs -day 3                                         plant one of 30 shares
//	… -bugs -seeds 1200                                    set the number of runs per hunt
//	… -bugs -shrink 10s                                    also shrink each failure
//	… -run '^$' -bench BenchmarkGuidance/NAME -benchtime 1x
//	… -search -run TestBounds/NAME
//
// BenchmarkGuidance reports the median number of runs that 20 hunts need to find a bug, with and
// without guidance; 501 means more than 500. TestBounds checks the confidence bounds of short
// hunts. Both take minutes per bug.
//
// # Adding a bug
//
// Add it to the file of its area, with a name that states the defect:
//
//	{"a write waits for one replica less", abd, in(coordinatorGo,
//		"!x.replied && x.voters.enough(x.answered, x.w)", "!x.replied && x.voters.enough(x.answered, x.w-1)")},
//
// If assay does not find it, improve the load, the faults or the checker. Omit a bug only if no
// claim can observe it. Four are omitted for that reason:
//
//   - A write is first sent to only W replicas. The coordinator's retry reaches the others within
//     the request's timeout, which is indistinguishable from network delay.
//   - A compare-and-set that expects no value is rejected on a tombstone. The rejection reports the
//     current value and is checked as a read, and no claim requires a matching compare-and-set to
//     succeed.
//   - The fast path is taken before a majority has promised its ballot. No other node's ballot lies
//     between that one and the previous one, so the previous promises cover it.
//   - A lost ballot is retried just above its rival. A conflict names the last ballot that waits for
//     its turn, so this only lengthens the slowest requests.
package planted
