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

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

var pairsSeed = flag.Uint64("seed", 1, "selects the combinations of the generated stores")

// run runs a campaign with its default faults and one round of aimed runs.
func (c combination) run(w workspace, world string) outcome {
	s := script{World: world, Generated: &c.variant}
	if c.Protocol != "" {
		w.writeSubjectFile(c.variant)
	}

	switch c.frontEnd {
	case "Test":
		s.RunCost = 5 * time.Second // The clock limits only the shrinking, which then ends after a few runs.
		return w.start(s, "-test.v", "-assay.world="+world, "-assay.runs=3", "Test")
	case "matrix":
		return w.start(s, "matrix", "-q", "--world="+world, "--runs=2", "--prices=false", "--out=")
	}
	return w.start(s, "nightly", "-q", "--world="+world, "--date=2026-01-01", fmt.Sprint("--for=", 80*runCost))
}

func TestCorrectStoresPassInProcess(t *testing.T) {
	testsize.Long(t)
	for i, d := range inProcessTypes {
		inTurn := campaigns[i%len(campaigns)]
		for _, frontEnd := range testsize.Pick([]string{inTurn}, campaigns) {
			testCorrect(t, "sim", combination{variant{Type: d.name}, frontEnd})
		}
	}
}

// testCorrect also tests the observer of a store in this process, which must find no contradiction.
func testCorrect(t *testing.T, world string, c combination) {
	row(t, c.String(), func(w workspace) {
		o := c.run(w, world)
		require.NotContains(w, o.stderr, behavior.ContradictionNotice)
		o.requireStatus(results.ExitHeld)
	})
}

func TestGeneratedFailuresInProcess(t *testing.T) {
	testsize.Long(t)
	stores := failingStores(inProcessTypes, commonOnsets, nil, *pairsSeed)
	testFailures(t, "sim", testsize.Pick(stores[:10], stores))
}

func TestFailuresOfKeysWithoutAValue(t *testing.T) {
	testsize.Long(t)
	const all, one = behavior.AllNodes, behavior.OneNode

	var selected []combination
	for _, f := range []behavior.Failure{
		{Op: "write", Symptom: store.Error, Onset: behavior.Start, Scope: all, Keys: behavior.FewKeys},
		{Op: "write", Symptom: store.Error, Onset: behavior.SomeWrites, Scope: all, Keys: behavior.NewKeys},
		{Op: "delete", Symptom: store.Error, Onset: behavior.Start, Scope: all, Keys: behavior.FewKeys},
		{Op: "cas", Symptom: store.Hang, Onset: behavior.Start, Scope: all, Keys: behavior.FewKeys},
		{Op: "read", Symptom: store.Error, Onset: behavior.Restart, Scope: one, Keys: behavior.NewKeys},
	} {
		v := variant{Type: "register", Behavior: behavior.Behavior{Failure: f}}
		if f.Op == "cas" {
			v.Type = "cas-register"
		}
		for _, frontEnd := range campaigns {
			selected = append(selected, combination{v, frontEnd})
		}
	}
	testFailures(t, "sim", selected)
}

// testFailures runs combinations, and logs how many had each result.
func testFailures(t *testing.T, world string, selected []combination) {
	var mu sync.Mutex
	byResult := map[string][]string{}
	for _, c := range selected {
		row(t, c.String(), func(w workspace) {
			o := c.run(w, world)
			result, acceptable := c.classify(o)
			if !acceptable {
				w.Error(result)
			}
			if c.Failure.Onset == behavior.Start && !strings.Contains(o.stderr, behavior.TriggerNotice) {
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

// classify compares the exit status of a campaign with the notices of its store.
func (c combination) classify(o outcome) (result string, acceptable bool) {
	triggered := strings.Contains(o.stderr, behavior.TriggerNotice)
	contradicted := strings.Contains(o.stderr, behavior.ContradictionNotice)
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
	case o.status == results.ExitFailed && c.Failure.Onset == behavior.Start: // A node has never served.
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
