//go:build nightly && !wasip1

package main

import (
	"strings"
	"testing"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// knownBug returns the row of the track record that has this symptom under these options, or "". It does not use a
// hunt's known failures, because they still fail the hunt and match under any options.
func knownBug(broken checkers.Claim, options string) string {
	switch {
	case broken != checkers.Converges:
		return ""
	case strings.Contains(options, "compression=s2"):
		return "nats-compressed-block"
	case strings.Contains(options, "padding="):
		return "nats-catchup-loop"
	}
	return ""
}

func TestHuntFindsOnlyKnownBugs(t *testing.T) {
	cfg := hunt.Usual(subject, experiment.Program)
	cfg.Base.Setting, cfg.Base.Nemesis = "sync-always", "partition,kill,power,pause,link"
	cfg.Base.Adjust(0)
	cfg.Seeds, cfg.KeepGoing = 48, true
	cfg.Log = func(run hunt.Entry) {
		for _, claim := range run.Broken {
			bug := knownBug(claim, run.Test.With)
			if bug == "" {
				t.Errorf("run %d is a new violation of %s:\n%s", run.Number+1, claim, run.Report)
			} else {
				t.Logf("run %d matches %s:\n%s", run.Number+1, bug, run.Report)
			}
		}
	}
	report, err := hunt.Run(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Log("\n" + report.Text(textfmt.Width))
	for _, failure := range report.Total().Failures {
		if failure.Claim == "" {
			t.Errorf("not carried out: %s", &failure)
		}
	}
	for _, doubt := range report.Ledger().Doubts() {
		t.Errorf("undecided: %s", doubt)
	}
}
