//go:build unix

package gauntlet

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// An outcome is what a child process left behind.
type outcome struct {
	workspace
	status         int // -1 after a fatal signal
	stdout, stderr string
}

// breaks is the claim that each defect violates. A store without answers may also be untested.
var breaks = map[defect]checkers.Claim{
	staleReads: checkers.Linearizable,
	noSync:     checkers.Linearizable,
	panics:     checkers.NoCrash,
	divergence: checkers.Converges,
}

// requireVerdict checks a campaign that had the time to find a defect.
func (o outcome) requireVerdict(d defect) {
	// In real time, overload makes a missed bound unknown.
	excused := d == divergence && strings.Contains(o.stdout, "overloaded")
	switch {
	case d == healthy:
		o.requireStatus(results.ExitHeld)
		// A matrix also saves counterexamples to available, which the store does not promise.
		require.Subset(o, []checkers.Claim{checkers.Available}, o.savedViolations())
	case d == noAnswers, excused:
		o.requireStatus(results.ExitBroken, results.ExitUnknown)
	default:
		o.requireStatus(results.ExitBroken)
		require.Contains(o, o.savedViolations(), breaks[d])
	}
}

// requireStatus checks the exit status, and that any JSON agrees with it.
func (o outcome) requireStatus(allowed ...int) {
	require.Contains(o, allowed, o.status, "exit status")
	r := o.report()
	if r.Verdict != "" {
		require.Equal(o, o.status == results.ExitHeld, r.Verdict == "held", "verdict %s", r.Verdict)
		require.Equal(o, o.status == results.ExitBroken, r.Verdict == "broken", "verdict %s", r.Verdict)
	}
	switch {
	case r.Ledger == nil:
	case o.status == results.ExitInterrupted: // The report of an interrupted hunt is unknown.
		require.Contains(o, []int{results.ExitInterrupted, results.ExitUnknown}, r.Ledger.Status())
	default:
		require.Equal(o, o.status, r.Ledger.Status(), "status of the ledger")
	}
}

// report has the fields that the commands' JSON has in common.
type report struct {
	Verdict string
	Ledger  *ledger.Ledger
}

func (o outcome) report() (r report) {
	if strings.HasPrefix(o.stdout, "{") {
		require.NoError(o, json.Unmarshal([]byte(o.stdout), &r))
	}
	return r
}

// savedViolations returns the claims that are broken in a run directory or a regression case.
func (w workspace) savedViolations() (claims []checkers.Claim) {
	for _, path := range w.find(`/verdicts\.json$`) {
		run, err := rundir.Load(filepath.Dir(path))
		require.NoError(w, err)
		for _, r := range run.Verdicts.Results {
			if r.Verdict == checkers.Broken && !r.Informational {
				claims = append(claims, r.Claim)
			}
		}
	}
	for _, path := range w.find(`/(known|testdata)/.*\.json$`) {
		text, err := os.ReadFile(path)
		require.NoError(w, err)
		var saved struct{ Claims []checkers.Claim }
		require.NoError(w, json.Unmarshal(text, &saved))
		claims = append(claims, saved.Claims...)
	}
	known, err := campaign.ReadList(filepath.Join(w.dir, "results", "nightly"))
	require.NoError(w, err)
	for _, k := range known {
		claims = append(claims, k.Claims...)
	}
	return claims
}

// find returns the files whose path within the workspace matches a regular expression.
func (w workspace) find(pattern string) (paths []string) {
	matches := regexp.MustCompile(pattern).MatchString
	require.NoError(w, filepath.WalkDir(w.dir, func(path string, _ fs.DirEntry, err error) error {
		if matches(strings.TrimPrefix(path, w.dir)) {
			paths = append(paths, path)
		}
		return err
	}))
	return paths
}
