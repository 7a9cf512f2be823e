// Package conformance tests that a fault means the same in every world. It has tests only.
//
// The system under test is a cluster of witnesses (package witness), which report what they
// felt. Each variant of a fault has one body, listed in variants_test.go, and each world is an
// arm on which that body runs, unless the list says that the world refuses the fault. Faults
// are drawn, applied, proved and healed by package nemesis, as in a run.
//
//	TestFelt             the witnesses feel what the fault says, and nothing once it is healed
//	TestNotFelt          where the mechanism does nothing, the body fails and a run is unknown
//	TestLeaseEnds        a fault that nobody heals ends by itself
//	TestOverlaps         random faults, healed in any order, leave all as it was
//	TestHealingGoesFirst healing does not wait for another fault
//	TestHarnessDies      kill -9 of the harness in the middle of a step leaves nothing behind
//	TestEveryVariant     no variant of nemesis.Kinds lacks a body
//
// # Bounds
//
// Load makes things late, never early. So in real time a fault has its lower bounds at once,
// and what must happen is waited for. Upper bounds on durations hold in virtual time only,
// except that a healthy link or disk must be prompt once within that wait.
//
// One assumption is left. Disks write back by themselves, so a loss of power must come within
// 5 s of the writes that it is to take, and nobody may call sync(2) on the machine in between.
//
// # Build tags
//
// Without one the arms are the simulated worlds. The tag chaos adds the real ones, for a sample
// of the variants; with nightly besides, every test runs for every variant on every arm.
package conformance
