package cli

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/internal/base/deadline"
	"github.com/assay-chaos/assay/internal/base/decompress"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results"
)

// --for bounds reading, judging and minimizing one file together. Without the flag, the size of a
// file alone must not make the verdict unknown: the default minute then begins after reading, and
// grows with a file that is read as a stream.

// errLate is the error of a step that the deadline cut short.
var errLate = errors.New("the time budget ran out")

// startClock sets the deadline of the file, unless it has one.
func (k *check) startClock() {
	if k.budget.Time > 0 && k.budget.Deadline.IsZero() {
		k.budget.Deadline = time.Now().Add(k.budget.Time)
	}
}

// streamBudget returns the budget for judging a file as a stream.
func (k *check) streamBudget(path string) checkers.Budget {
	b := k.budget
	if !k.timed {
		b.Time *= time.Duration(1 + decompress.Size(path)/StreamFrom)
	}
	return b.Next()
}

// inTime runs a step on a copy of k, which replaces k unless the deadline passes first.
func inTime[T any](k *check, step func(*check) (T, error)) (result T, err error) {
	type outcome struct {
		result T
		err    error
	}
	own := *k
	out, ok := deadline.Run(k.budget.Deadline, func() (o outcome) {
		o.result, o.err = step(&own)
		return o
	})
	if !ok || out.err != nil && deadline.Passed(k.budget.Deadline) {
		return result, errLate
	}
	*k = own
	return out.result, out.err
}

// unread returns the result of a file that could not be read in time.
func (k *check) unread() *results.Run {
	claims := k.claims
	if levels := k.levels(); levels != nil {
		claims = levels
	}
	found := make([]checkers.Result, len(claims))
	for i, c := range claims {
		found[i] = verdict.OutOfTime(c)
		found[i].Reason += " before the whole file was read"
	}
	k.advise(found)
	return &results.Run{Verdicts: &results.Verdicts{Verdict: checkers.Unknown, Results: found}}
}

// advise adds what to try to each result for which a budget ran out.
func (k *check) advise(found []checkers.Result) {
	for i := range found {
		switch r := &found[i]; r.RanOut {
		case verdict.TimeLimit:
			r.Reason += fmt.Sprintf("; try a --for above %s (0: no limit)", k.budget.Time)
			if len(found) > 1 {
				r.Reason += ", or fewer --claims"
			}
		case verdict.MemoryLimit:
			r.Reason += fmt.Sprintf("; try a --memory above %s (0: no limit)", textfmt.Bytes(k.budget.Memory))
		default:
			continue
		}
		if found[i].Claim == checkers.Linearizable && found[i].Key >= 0 {
			found[i].Reason += ", a weaker claim with --claims, or a test with fewer clients per key"
		}
	}
}

// minimize finds the smallest violations in the time that is left. A verdict stands without one.
func (k *check) minimize(judge checkers.JudgeOptions, in checkers.Input, found []checkers.Result) {
	const longest = 10 * time.Second // for one violation
	for i, r := range found {
		if r.Verdict != checkers.Broken || r.UntilExcepted { // the latter was minimized within its part of the history
			continue
		}
		if r.Isolation != nil {
			own := *r.Isolation
			own.Anomalies = slices.Clone(own.Anomalies)
			r.Isolation = &own
		}
		b := checkers.Budget{Time: longest, Deadline: k.budget.Deadline}.Next()
		if r, ok := deadline.Run(b.Deadline, func() checkers.Result {
			one := []checkers.Result{r}
			judge.Minimize(in, one, checkers.MinimizeOptions{Time: b.Time})
			return one[0]
		}); ok {
			found[i] = r
		}
	}
}
