// Package model defines custom operations and the sequential specification that they are checked against.
//
// A [Spec] says what each operation does to the state of one key; [FromPorcupine] builds one from a
// porcupine.Model. [Define] registers a Spec and returns a [Model], which generators and clients use to
// pass Go values through a run. workloads.Open turns a Model into a workload. docs/how-to/extend.md has a
// complete example.
//
// # Unknown outcomes and faulty models
//
// An operation without an answer may take effect at any later time, or never. Apply need not handle
// this case; Step receives a nil output. Each such operation can double the search, so keep the history
// of a key short.
//
// The verdict is unknown if a function of the Spec panics or modifies a state, input or output in place,
// or if a ReadOnly input changes the state. A function that never returns is not stopped.
//
// # Values
//
// Inputs and outputs are stored as JSON, including unexported fields. Each value is decoded again at
// once, and the run ends with an error if it has changed. That happens to most values in interfaces,
// unexported fields in map elements and recursive types, invalid UTF-8, and structs that embed a
// time.Time beside other fields. Give such a type MarshalJSON and UnmarshalJSON. Fields tagged json:"-"
// are neither stored nor compared.
//
// # History files
//
// A history names its model, and any program that imports the model's package and calls assay.Main can
// check it. In JSON lines, "f" is the kind of operation, and "value" is the input or the output:
//
//	{"type":"history","version":1,"model":"stock"}
//	{"type":"invoke","process":0,"f":"take","key":"nails","value":3,"time":1000}
//	{"type":"ok","process":0,"value":true,"time":2500}
//
// With --model, the first line is optional. EDN is accepted too, with keywords read as strings. The model
// sees only "value". A null or an omitted exported field is the zero value, so use a pointer to
// distinguish absent from zero. The verdict is unknown if a file lacks an unexported field, which
// json.Marshal drops, or has more than the type can hold.
//
// # Minimal violations
//
// Removing an operation can create a violation. The reported operations therefore have no valid order
// whichever of the other operations took place, which proves that the whole history is broken. The
// report adds a few operations that lead up to them. The reduction is bounded, so a model with very many
// states may keep more operations than necessary.
package model
