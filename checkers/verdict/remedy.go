package verdict

import (
	"cmp"

	"github.com/assay-chaos/assay/checkers/internal/code"
)

// Remedy returns a sentence on what may decide an unknown verdict in the next run. It returns "" for other verdicts, and
// for a claim that is unknown only because [Tested] is, which has the remedy. Its wording may change.
func (r *Result) Remedy() string {
	switch {
	case r.Verdict != Unknown, r.Code == code.Untested && r.Claim != Tested:
		return ""
	case r.Code == code.NoEvidence:
		return cmp.Or(evidenceRemedies[r.Claim], codeRemedies[r.Code])
	}
	return cmp.Or(cmp.Or(r.Causes...).Remedy(), codeRemedies[r.Code])
}

// Remedy returns a sentence on how to remove a cause, or "" if the cause is not one of this package.
func (c Cause) Remedy() string { return causeRemedies[c] }

var causeRemedies = map[Cause]string{
	ShortTimeout: "Raise --op-timeout.",
	IncompleteRun: "Let the run finish. If a part of the world was lost, look for a lack of memory, " +
		"or for a program that removes containers.",
	NoConcurrency: "Use more clients, fewer keys or a higher --rate.",
	UnverifiedFaults: "Raise --duration, and check what the world requires with the command faults. If a fault cannot " +
		"affect this store, declare that in the setting, as in `not-applicable: [clock]` (Unfelt in Go).",
	TooFewOperations: "Raise --duration, --rate or --op-timeout, or add survivable to --nemesis.",
	IdleClients: "Check that every node serves clients or redirects them; see the client errors. " +
		"If the store is only slow, use fewer clients or raise --duration.",
	StalledHarness:   codeRemedies[code.Overloaded],
	UnobservedWrites: "Check that the client returns the reads of a transaction, and that transactions commit.",
}

var codeRemedies = map[Code]string{
	code.Undecided:    "See the reason that the claim's checker gives.",
	code.Untested:     "Raise --duration or --rate.",
	code.NoEvidence:   "Run longer or at a higher rate, so that the history has what the reason says it lacks.",
	code.Budget:       "Write unique values, use fewer clients or a shorter run, or raise the checker's budget.",
	code.Interrupted:  "Let the run finish.",
	code.Truncated:    "Record the history again, and check that the disk has space for it.",
	code.Unsuitable:   "Correct what the reason names, or choose a claim that applies to this history.",
	code.ShortTimeout: "Raise --op-timeout or --recover-within.",
	code.Environment:  "Repeat the run. If the reason recurs, leave out the fault that it names.",
	code.Overloaded:   "Stop other work on the machine, or use fewer nodes or --jobs.",
	code.Survivable:   "Choose faults that affect more nodes at once.",
	code.CheckerError: "Correct the model or the invariant that failed. If it is one of assay's, report the bug with this run.",
	code.NotRemoving:  "Look at that node's answers to removals. If it only lags behind the others, raise --settle.",
	code.NotJudged:    "Name the claim in --claims, and check that it has a checker.",
}

// evidenceRemedies replace the remedy for insufficient evidence, for the claims that need more than operations.
var evidenceRemedies = map[Claim]string{
	Converges: "Give the driver a local read that returns the value as it was written, and declare not-a-replica if " +
		"there are more nodes than N. Without local reads, do not promise converges.",
	NoLostWrites:   "Raise --rate or the number of keys, and raise --recover-within if the last reads failed.",
	Recovers:       "Raise --duration or --rate, so that every node gets requests after the faults.",
	Progresses:     "Raise --duration, and keep tolerated faults in place with --freeze.",
	NoForbiddenLog: "Make every node log to its standard output or error.",
	Assertions:     "Build the server with an Antithesis SDK and let it reach an always assertion, or do not promise assertions.",
}
