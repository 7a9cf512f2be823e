//go:build unix

package gauntlet

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/testdata/faulty"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

var pairsSeed = flag.Uint64("seed", 1, "selects the combinations of the generated failures")

// campaigns are the front ends that must not pass a generated failure.
var campaigns = []string{"Test", "matrix", "nightly"}

// run runs a campaign with its default faults and one round of aimed runs.
func (c combination) run(w workspace, world string) outcome {
	s := script{World: world, Failure: c.failure}
	switch c.frontEnd {
	case "Test":
		s.RunCost = 5 * time.Second // The clock limits only the shrinking, which then ends after a few runs.
		return w.start(s, "-test.v", "-assay.world="+world, "-assay.runs=3", "Test")
	case "matrix":
		return w.start(s, "matrix", "-q", "--world="+world, "--runs=2", "--prices=false", "--out=")
	}
	return w.start(s, "nightly", "-q", "--world="+world, "--date=2026-01-01", fmt.Sprint("--for=", 80*runCost))
}

func TestGeneratedHealthy(t *testing.T) {
	testsize.Long(t)
	for i, d := range dataTypes {
		inTurn := campaigns[i%len(campaigns)]
		for _, frontEnd := range testsize.Pick([]string{inTurn}, campaigns) {
			testHealthy(t, "sim", d, frontEnd)
		}
	}
}

func TestGeneratedFailures(t *testing.T) {
	testsize.Long(t)
	pairs := allPairs(combinations(dataTypes, campaigns), *pairsSeed)
	testFailures(t, "sim", testsize.Pick(pairs[:24], pairs))
}

func TestFailuresOfKeysWithoutAValue(t *testing.T) {
	testsize.Long(t)
	var selected []combination
	for _, f := range []failure{
		{"register", "write", faulty.Error, onset{}, allNodes, fewKeys},
		{"register", "write", faulty.Error, onset{Writes: 200}, allNodes, newKeys},
		{"register", "delete", faulty.Error, onset{}, allNodes, fewKeys},
		{"cas-register", "cas", faulty.Hang, onset{}, allNodes, fewKeys},
		{"register", "read", faulty.Error, onset{Restart: true}, oneNode, newKeys},
	} {
		for _, frontEnd := range campaigns {
			selected = append(selected, combination{f, frontEnd})
		}
	}
	testFailures(t, "sim", selected)
}

// Only programs get the probes of deletes and of procedures. Their budgets use the real clock, so the extent of a
// nightly run would depend on the machine.
func TestGeneratedPrograms(t *testing.T) {
	if !testsize.Full() {
		t.Skipf("each campaign takes many seconds: set %s=full", testsize.Variable)
	}

	registers := dataTypes[:1]
	frontEnds := []string{"Test", "matrix"}
	for _, frontEnd := range frontEnds {
		testHealthy(t, "program", registers[0], frontEnd)
	}
	testFailures(t, "program", allPairs(combinations(registers, frontEnds), *pairsSeed))
}

// testHealthy also tests the observer, which must find no contradiction.
func testHealthy(t *testing.T, world string, d dataType, frontEnd string) {
	row(t, d.name+",healthy,"+frontEnd, func(w workspace) {
		o := combination{failure{Type: d.name}, frontEnd}.run(w, world)
		require.NotContains(w, o.stderr, contradictionNotice)
		o.requireStatus(results.ExitHeld)
	})
}

// testFailures runs combinations, and logs how many had each result.
func testFailures(t *testing.T, world string, selected []combination) {
	var mu sync.Mutex
	byResult := map[string][]string{}
	for _, c := range selected {
		row(t, c.String(), func(w workspace) {
			o := c.run(w, world)
			result, acceptable := classify(o)
			if !acceptable {
				w.Error(result)
			}
			if c.Onset == (onset{}) && !strings.Contains(o.stderr, triggerNotice) {
				w.Error("the campaign never sent this kind of operation")
			}

			mu.Lock()
			defer mu.Unlock()
			byResult[result] = append(byResult[result], c.String())
		})
	}

	t.Cleanup(func() {
		for _, result := range slices.Sorted(maps.Keys(byResult)) {
			names := byResult[result]
			slices.Sort(names)
			t.Logf("%d of %d %s:\n%s", len(names), len(selected), result, strings.Join(names, "\n"))
		}
	})
}

// classify compares the exit status of a campaign with the findings of its observers.
func classify(o outcome) (result string, acceptable bool) {
	triggered := strings.Contains(o.stderr, triggerNotice)
	contradicted := strings.Contains(o.stderr, contradictionNotice)
	passed := o.status == results.ExitHeld

	switch {
	case contradicted && passed:
		return "passed wrongly", false
	case !triggered && passed:
		return "never triggered", true
	case !triggered:
		return "failed although never triggered", false
	case passed:
		return "passed without a proven contradiction", true
	case strings.Contains(o.stdout+o.stderr, "has accepted no change"):
		return "ended as a problem of the setup", true
	case o.status != results.ExitBroken && o.status != results.ExitUnknown:
		return "ended without a verdict", false
	case !contradicted:
		return "failed without a proven contradiction", true
	case o.status == results.ExitUnknown:
		return "ended as unknown", true
	}
	return "failed rightly", true
}
