// Package minimal explains violations. [Minimize] finds a minimal part of a history that still breaks
// the claim, [Contradiction] says why no order explains that part, and [Visualize] draws it.
//
// Removing a write would turn every read of its value into a violation that the history does not have.
// An operation is therefore kept while a kept operation depends on it (needs.go):
//
//   - An observed value keeps the writes that can have produced it: those called before the observation
//     and not certainly overwritten by then. If there is none, the nearest write is kept.
//   - A compare-and-set observes the value that it replaces, so a chain stays whole. A string keeps its
//     appends, a list its elements, and a mutex its acquires and releases.
//   - A claim about replicas keeps the writers of the replicas' values.
//   - An invocation and its completion stay together, and no operation is modified.
//
// Within these rules, removing any one operation leaves a history that is not broken. If the time limit
// of 10 seconds expires first, the smallest violation found so far is reported.
package minimal
