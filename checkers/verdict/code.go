package verdict

import "github.com/assay-chaos/assay/checkers/internal/code"

// Code is the stable identifier of the anomaly that broke a claim, such as "stale-read", or of the
// reason why a claim is undecided, such as "budget". Programs use it instead of [Result.Reason],
// whose wording may change. It is a string type whose method Name returns the standard English
// name, such as "stale read". docs/reference/claims.md lists all codes.
type Code = code.Code

// Untested is the code of a result that is unknown because the run did not test enough.
const Untested = code.Untested
