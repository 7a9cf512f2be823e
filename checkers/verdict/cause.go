package verdict

// Cause classifies why a run does not count as a test. Unlike [Result.Reason] it contains no numbers or
// names, so causes can be counted across runs. Its value is a printable phrase.
type Cause string

// The causes for which [Tested] is unknown.
const (
	ShortTimeout     Cause = "the operation timeout is too short"
	IncompleteRun    Cause = "the run or its history is incomplete"
	NoConcurrency    Cause = "too few operations were concurrent"
	UnverifiedFaults Cause = "faults were not verified"
	TooFewOperations Cause = "too few operations succeeded"
	IdleClients      Cause = "clients were idle or did not reach every node"
	StalledHarness   Cause = "the machine stalled the harness"
	UnobservedWrites Cause = "too few writes were observed by reads"
)
