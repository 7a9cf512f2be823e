// Package wasm rewrites the WebAssembly of a Go program before wazero compiles it. Start with
// [Adapt].
//
// Compiled code cannot be interrupted, so a program that computes for ever would stop everything.
// It gets a counter, [Fuel].
//
// All else is for speed. Go's compiler leaves much to an engine that optimises, and wazero hardly
// does. Each function goes through these steps:
//
//	parts.go     it is taken apart at its labels and calls
//	cold.go      calls that hardly ever run are moved out of the way
//	simplify.go  conditions lose their detours
//	address.go   accesses to memory share their checks of bounds
//	flow.go      it is put together with direct branches in place of a table
//
// And the data, which Go writes in tens of thousands of pieces, are joined.
//
// Nothing that a program could notice belongs here: it makes the same host calls and has the
// same memory, to the byte, as it would have had. A function of an unknown shape only gets the counter.
package wasm
