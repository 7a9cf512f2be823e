// Package rundir keeps what a run left behind. [Create] makes a run directory, whose methods
// write its files; [Load] reads one back as a [Run].
// This package is outside assay's supported API.
//
//	test.json        what was run, with the seed and the command to run it again
//	history.assay    every operation and fault, written while the run goes on
//	account.json     what was asked of the run, and what its world saw
//	verdicts.json    the answers to the claims, and figures per phase
//	replicas.json    what each replica held at the end
//	trace.json       messages around a violation, of a simulated run
//	story.svg        the same as a picture for other documents
//	stacks.json      the goroutines of programs that were stuck; stacks.txt has them as text
//	statements.json  what clients sent for the operations of the counterexamples
//	report.md        a bug report, where something broke
//	rerun.json       how often the failure recurs with other seeds, if that was measured
//	subject/         a copy of the subject's files
//	logs/node-0.log  what the nodes said
//	logs.json        how the times in the logs relate to the history's
//	index.html       the page: one file, without network or other files
//	key-3.html       Porcupine's own picture of key 3, where something broke
//	counterexample-linearizable.jsonl
//	                 the smallest violation of a broken claim, as a history
//
// The history grows while the run goes on; everything else appears whole or
// not at all. Every JSON file carries the version of its schema.
//
// This package is part of assay's implementation. It keeps working for existing
// programs, but new code should not use it; package assay lists the supported API.
package rundir
