// Package wasm rewrites the WebAssembly of a Go program before wazero compiles it. Start with
// [Adapt].
//
// Compiled code cannot be interrupted, so an infinite loop would hang the simulator. The program
// therefore gets a counter, [Fuel].
//
// The other rewrites are for speed: Go's compiler expects an optimizing engine, and wazero
// optimizes little. Each function goes through these steps:
//
//	parts.go     split it at its labels and calls
//	cold.go      move rarely executed calls out of line
//	simplify.go  simplify conditions
//	address.go   share bounds checks between memory accesses
//	flow.go      reassemble it with direct branches instead of a jump table
//
// The tens of thousands of data segments that Go emits are also merged.
//
// [AdaptCounted] makes a second variant of a program, which counts the executions of its basic blocks
// (count.go). The counters are in pages at the end of the memory that the program does not see (area.go).
//
// No rewrite is observable: the program makes the same host calls and has the same memory, byte
// for byte. A function of an unrecognized shape gets only the fuel counter.
package wasm
