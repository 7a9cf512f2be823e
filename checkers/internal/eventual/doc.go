// Package eventual judges eventually consistent counters, such as the grow-only and the
// positive-negative counter of Shapiro et al., "Conflict-free replicated data types", 2011.
//
// A read may lag by any amount, so it is the sum of some of the additions that were invoked before
// it returned and did not fail. A final read also includes every addition that was acknowledged
// before it began.
//
// The claim holds only if each counter has a final read after its last acknowledged addition. A file
// marks such reads with :final? true or :final-read. Without marks, the last read of each process is
// used, and the verdict is unknown if one of them lags. Reads need not be monotonic. Sums are decided
// exactly, but if large, irregular additions give more than 65,536 separate ranges of sums, a read that
// lags far behind is unknown. A grow-only counter rejects a history with a negative addition.
//
// A run has its final reads and replicas beside the history, and those decide instead of marked reads.
//
// [CheckSessions] checks the session guarantees. [Window] decides the same sums for counters whose reads may not lag.
package eventual
