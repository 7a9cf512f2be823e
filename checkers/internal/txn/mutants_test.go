package txn

import (
	"flag"
	"testing"

	"github.com/assay-chaos/assay/internal/mutant"
)

var mutants = flag.Bool("mutants", false, "also break the checker, one place at a time, and see that its tests notice")

// Each of these changes makes the named test fail. Without -mutants they are only seen to fit.
func TestMutants(t *testing.T) {
	for _, m := range []struct{ file, from, to, test string }{
		{"analysis.go", "return a.limits.exceeded(0)", `return ""`, "NothingHoldsOutOfTime"},
		{"result.go", "a.vacuous()", `""`, "NothingHoldsWithoutDependencies"},
		{"arcs.go", ".call > tx.ret", ".call >= tx.ret", "RealTimeReachesPastManyCalls"},
		{"arcs.go", ".ret <= tx.call", ".ret < tx.call", "ProcessOrdersEqualTimes"},
		{"check.go", "h.Cut == nil", "true", "EndsOfAHistory"},
		{"ingest.go", "o.Outcome == history.Fail", "o.Outcome != history.OK", "NoFalseAlarm"},
	} {
		t.Run(m.test, func(t *testing.T) {
			edits := []mutant.Edit{{File: m.file, From: m.from, To: m.to}}
			mutant.Overlay(t, edits)
			if *mutants {
				mutant.Test(t, edits, "-run", "^Test"+m.test+"$", ".")
			}
		})
	}
}
