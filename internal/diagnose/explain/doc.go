// Package explain finds when the failure of a simulated run was decided, and which code it involved.
//
// A continuation repeats the run up to a time t, and then draws from another seed. The share of
// continuations that have the same failure estimates its chance given all that happened before t.
// That chance rises to 1 in the course of the run, and the window of the rise contains the cause.
//
// No fault begins after t; faults that are active end as planned. If the later faults were kept, a bug
// that its schedule always triggers would have a chance near 1 from the start. If they were redrawn,
// they would cause unrelated failures of the same kind, and the chance would fall as well as rise.
//
// The work has four parts:
//
//  1. In the program world, a replay records the file operations, from which package life follows the bytes.
//  2. A replay checks that the failure still occurs, and whether the load can end soon after it.
//  3. A search chooses the time of each fork from a monotone model of the curve; see [curve].
//  4. In the program world, unless a fault damaged the bytes, further continuations from the window count the
//     blocks of code that they execute; see [contrast] and [rank].
//
// # Limits
//
// A run with several violations of one kind is explained by the earliest, which need not be the one
// in its report. If a failure needs several events, the window has the last of them. The search
// chooses its forks from earlier results, so the intervals are approximate.
//
// The score shows correlation. Code that reacts to the failure or to its fault scores as high as
// code that causes it, and a missing statement has no block that could be counted.
//
// A fork reseeds the network, the disks, the load and the random bytes that a program reads, but not the Go
// runtime's own generator.
//
// # Statistics
//
// The window spans 20 to 70 % of the rise, and is reported only if the 95 % intervals before and after it are
// disjoint. A line's score is the mean of (f − p) / (f + p) over the pairs of a failing and a passing continuation,
// which ran it f and p times.
package explain
