// Package online decides linearizability of registers event by event. [Online] checks a run in
// progress, and [CheckStream] a stored history that need not fit in memory. Both keep only the state
// that later events can depend on.
//
// # Memory
//
// A stream is read once, and once more to report a violation. The checker keeps:
//
//   - the operations in flight and the newest values of each key: about 1 KB per key, and more if many
//     clients write one key concurrently;
//   - every unread write of unknown outcome: about 200 bytes each;
//   - key names, and string values.
//
// If the first two exceed 192 MiB, the file is read in more passes: one that finds the unknown writes
// that are never read, which then take one bit each, and one for each subset of the keys. A history of
// any length therefore takes at most 512 MB, unless it has many millions of keys, string values, or
// hundreds of thousands of operations in flight on one key. An operation without a completion is in
// flight until the end of the file. A key that needs a search is loaded, up to a million operations, and
// searched within the memory budget.
//
// # Equal timestamps
//
// If several processes each complete one operation and call the next in the same tick, the stream is
// read twice, and is loaded into memory if the order of the file does not explain it. [Online] does not
// report a violation that only program order reveals; the final verdict does.
package online
