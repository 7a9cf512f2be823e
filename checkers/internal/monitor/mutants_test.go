package monitor

import (
	"flag"
	"testing"

	"github.com/assay-chaos/assay/internal/mutant"
)

var mutants = flag.Bool("mutants", false, "also break the monitors, one place at a time, and see that their tests notice")

// Each of these changes makes a test fail. Without -mutants they are only seen to fit.
func TestMutants(t *testing.T) {
	for _, edit := range []mutant.Edit{
		{File: "pairing.go", From: "b: o.End()", To: "b: o.Return"},
		{File: "multiset.go", From: "max(e.a, left[0].at), left[1:]", To: "max(e.a, left[0].at), left[0:]"},
		{File: "queue.go", From: ".a <= c.elements[x].b", To: ".a < c.elements[x].b"},
		{File: "stack.go", From: "s.parent[run] = own", To: "_ = own"},
		{File: "stack.go", From: "t.lowered[run] = v", To: "_ = v"},
		{File: "priority.go", From: "late = append(late, g)", To: "_ = g"},
		{File: "priority.go", From: "w.at = earliest", To: "_ = earliest"},
		{File: "wildcards.go", From: "if !p.lenient {", To: "if true {"},
		{File: "wildcards.go", From: "if !p.lenient {", To: "if false {"},
		{File: "projection.go", From: "p.wildcards[k].of", To: "p.wildcards[0].of"},
	} {
		t.Run(edit.File+": "+edit.To, func(t *testing.T) {
			edits := []mutant.Edit{edit}
			mutant.Overlay(t, edits)
			if *mutants {
				mutant.Test(t, edits, "-failfast", "-run", "^Test(DecisionsAgree|Containers)", ".", "-args", "-histories", "10000")
			}
		})
	}
}
