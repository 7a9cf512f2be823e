// Package campaign is the engine behind every series of runs. Go tests, matrices, hunts and nightly runs describe what
// to test in a request, and render the results. None of them chooses a run or decides a verdict.
//
//	subject ──▶ obligations ─────────────────────────────────┐
//	   │                                                     ▼
//	   └──▶ sequence ──▶ loop ──▶ run ──▶ classify ──▶ excuse ──▶ ledger ──▶ report
//	                      ▲                                         │
//	                      └───────── what lacks evidence ───────────┘
//
// # Obligations come from the subject
//
// Before any run is planned, the ledger (package ledger) lists each promise under each kind of fault that it covers,
// less what the user has excluded. A promise that the workload cannot check is listed with that reason. Only evidence
// meets an obligation, and reports name every one without evidence. In real time, a pass also needs a partition, a
// crash and a clock fault.
//
// # One sequence and one loop
//
// A request has one endless sequence of runs (package planner), which depends on the subject, the options and the seed.
// It opens with the first round of the catalogue, which is the default Go test. Longer tests, matrices, hunts and
// nightly runs continue it. The clock decides only how much of it is executed.
//
// planner.Series is the loop that executes it. Results affect the order in two ways. A probe is a short run that finds
// out what the subject can do, and the runs that depend on it wait for it. A retry is a further run for something that
// still lacks evidence.
//
// # Enter first, and excuse afterwards
//
// [Classify] is a pure function of a run, and nothing changes its result. If a run has asked for more than the subject
// declares, the planner may add an excuse. The ledger accepts an excuse only if its table lists every finding of the
// run, and never for a crash or a hang. Reports print each excused finding, and its run keeps its directory.
//
// So if any executed run has a finding, the campaign either does not hold or prints that finding.
//
// # Failures
//
// An [Identity] says whether two failures are the same. [Save] shrinks a failure and gives it a run directory.
// [ReadCorpus] returns the failures that earlier campaigns saved, and [Known.Recheck] looks for them again.
package campaign
