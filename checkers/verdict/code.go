package verdict

// Code is the stable identifier of the anomaly that broke a claim, or of the reason why a claim is
// undecided. Programs use it instead of [Result.Reason], whose wording may change.
type Code string

// Untested is the code of a result that is unknown because the run did not test enough.
const Untested Code = "untested"
