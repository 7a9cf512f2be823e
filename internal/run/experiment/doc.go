// Package experiment describes, executes and shrinks a single run.
//
// A [Spec] is what a user asks for: a subject and its setting, a workload, faults, a world and a
// seed. [Spec.Resolve] validates it and derives everything else once, as an immutable [Run].
// [Execute] resolves a spec, runs it, checks the claims and saves a run directory.
//
// Most methods of Spec answer one question about a spec that may still be incomplete, and resolve
// as much of it as they need on every call. Code that has several questions should ask a Run.
//
// # Shrinking
//
// In sim, [Shrink] removes operations, keys and clients, then faults, nodes and variations, and then simplifies the
// delays (shrinksim.go). A run with a targeted fault depends on one moment, so it shrinks less.
//
// In the program world, any change reschedules the goroutines, so a smaller run often misses the bug by chance.
// Shrink ends the run at the violation, removes faults (shrinkfaults.go), and then reduces the cluster and the load
// (shrinkload.go). A fault stays only after up to 25 attempts without it; a rarer failure gets more attempts. The
// result does not depend on the number of jobs unless the time runs out.
//
// In real time, Shrink moves the one or two faults nearest to the counterexample to the start of a short run, and
// tries larger groups only if those pass (recipeguess.go). A fault keeps its target, and one on an arbitrary node
// is also tried on the leader. Shrink then lightens the load, and measures how often the result fails (recipe.go).
// That recipe checks only the broken claim, and is tried up to three times when a command needs a failing run.
package experiment
