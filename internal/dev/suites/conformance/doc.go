// Package conformance tests that a fault means the same in every world. It has tests only.
//
// The system under test is a cluster of witnesses (package witness), which report what they observe. Each fault variant
// has one test body, listed in variants_test.go. The body runs in every world (an "arm"), unless the list says that the
// world refuses the fault. Package nemesis draws, applies, verifies and heals the faults, as in a run.
//
//	TestFelt             the witnesses observe the declared effect, and nothing once it is healed
//	TestNotFelt          where the mechanism does nothing, the body fails and a run is unknown
//	TestLeaseEnds        a fault that nobody heals ends by itself
//	TestOverlaps         random faults, healed in any order, leave all as it was
//	TestHealingGoesFirst healing does not wait for another fault
//	TestHarnessDies      kill -9 of the harness in the middle of a step leaves nothing behind
//	TestZones            the delay between zones adds to link faults, and outlasts them and restarts
//	TestEveryVariant     no variant of nemesis.Kinds lacks a body
//
// # Bounds
//
// Machine load can only delay events. Real-time tests therefore assert lower bounds directly, and wait for expected
// events. Upper bounds on durations apply only in virtual time, except that a healthy link or disk must respond
// promptly at least once during the wait.
//
// One timing assumption remains. Disks write back in the background, so a power loss must follow within 5 s of the
// writes that it should drop, and no process on the machine may call sync(2) in between.
//
// # Build tags
//
// By default only the simulated worlds run. The tag chaos adds the real worlds for a sample of the variants. With both
// chaos and nightly, every test runs for every variant in every world.
package conformance
