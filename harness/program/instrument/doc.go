// Package instrument defines what a run in the program world can measure: coverage, function calls,
// snapshots, messages and host calls. No instrument changes the run.
//
// Package program has an alias for each type. They are defined here so that code can use them without
// linking that world.
package instrument
