// Package runner tests harness.Run through the exported API, in a fake world and in the simulator.
//
// These tests import packages that depend on harness. Beside the internal tests of harness, they would make the go
// command compile all of those packages a second time.
package runner
