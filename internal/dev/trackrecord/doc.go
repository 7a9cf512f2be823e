// Package trackrecord reproduces published bugs of real systems and generates the pages that count
// and list them. It is the command bench/track-record.
//
// The subjects are separate modules, so the package builds each one and runs its command line, as a
// reader of the pages would. It reads the JSON output and the run directories.
//
// Each row of the tables is a directory. Its only handwritten part is bug.yaml, a [Row]. Measuring adds
// result.json (a [Result]), hunts.json (a list of [HuntResult]) and, in a simulator, a regression case.
// The pages and each evidence.yaml are generated from those files.
//
// # Times
//
// In a simulator, a run's time is CPU time. It includes checking and saving the run, and repeating a
// broken one for its diagram, but no builds. In the other worlds it is the elapsed time from starting
// the nodes to saving the run. Such rows run last and one at a time, so that no other work disturbs them.
// The time to the first find is the sum of the runs from seed 1 to that find.
package trackrecord
