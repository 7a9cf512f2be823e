// Package simstore runs the reference store in the sim world. It has the store's profiles and their
// variations, the simulated node with its log, and the clients of that node.
//
// It imports neither a real world nor the storage engine, so a test that only simulates the store
// should use it in place of store/sut. That package is the public API: it adds real nodes and their
// HTTP clients, and forwards everything else to this one.
//
// Histories record numbers, which a [Coding] converts to the store's values. A binary value that
// returns with any byte changed counts as one that no client wrote. A write never sends a context that
// covers more than its process has read, because the checkers would report the replaced values as lost.
package simstore
