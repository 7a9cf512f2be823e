// Package life follows the bytes behind a failure through the file operations of a run in the program world.
//
// If the failure is a write that was lost, or that a read missed after a restart, it follows that write; see
// [node.followWrite]. Otherwise it follows the damaged file that the failing node used last; see
// [node.followFile]. Either way the result is a few of the node's events, each with its call stack.
//
// # Limits
//
// A value is recognized only as text that closely follows its key. If it is compressed, encrypted or stored apart
// from the key, the node's writes between the request and the reply stand for it, and later copies are not seen.
// Only one node is shown, and a write is followed only on a node that tried to store it.
// The steps are facts of the run, but their choice is a heuristic: a fault may have
// damaged a file without causing the failure.
package life
