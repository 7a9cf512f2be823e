package gotest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// announce prints a violation at once, because the other runs and the shrinking may take minutes. It also saves the
// first one as a regression case, in case the test is interrupted.
func (k *test) announce(r *failedRun) {
	k.announced.Store(true)
	f := k.decisive(r.Open)
	text := r.announcement(f)

	s := forClaim(r.Spec, r.Outcome, f.Claim)
	if k.saved == "" && experiment.Simulated(s.World) && k.savesCase(&s) && !r.follows(f) {
		text += k.saveUnshrunk(s)
	}
	k.printNow(text)
}

// longestDelay is how long a violation may wait for earlier runs before it is printed.
const longestDelay = 10 * time.Second

// announceIfDelayed is called on a worker. Simulated runs are entered in the order of their starts, so that a test always
// has the same first failure, but one slow run must not hide what a later one has found.
func (k *test) announceIfDelayed(r *planner.Result) {
	// A run in real time waits for no other.
	if !experiment.Simulated(r.Spec.World) {
		return
	}

	if len(r.Failures()) == 0 || k.opts.breaks != "" || k.announced.Load() {
		return
	}
	judged := k.judge(*r)
	if len(judged.Open) == 0 || k.decisive(judged.Open).Claim == "" {
		return
	}

	text := judged.announcement(k.decisive(judged.Open)) + "\n  The test waits for an earlier run."
	timer := time.AfterFunc(longestDelay, func() {
		if !k.announced.Swap(true) {
			k.printNow(text)
		}
	})
	k.Cleanup(func() { timer.Stop() })
}

func (r *failedRun) announcement(f ledger.Finding) string {
	return fmt.Sprintf("found a violation of %s with seed %d\n%s", f.Claim, r.Spec.Seed, r.brief(f))
}

func (k *test) printNow(text string) {
	if testing.Verbose() { // go test -json then knows the test, even among parallel ones.
		k.progress.print(text)
	} else {
		k.print(text)
	}
}

// brief returns the sentence and the steps of a violation, and the command that repeats it.
func (r *failedRun) brief(f ledger.Finding) string {
	d := results.Describe(trial.Report(r.Outcome), f.Claim)
	if r.follows(f) {
		d = rundir.Description{Sentence: f.Sentence}
	}

	text := textfmt.Wrap(lineWidth, "  ", "  ", d.Sentence)
	for _, step := range report.Numbered(d.Steps) {
		text += textfmt.Wrap(lineWidth, "  ", "     ", step)
	}
	return text + "  Run it again: " + textfmt.Command(r.Outcome.Record().Replay)
}

// forClaim returns the spec that repeats a run, and checks only the claim that it broke.
func forClaim(s experiment.Spec, out *trial.Outcome, claim checkers.Claim) experiment.Spec {
	s.Claims = []checkers.Claim{claim}
	s.UntilExcepted = out.Record().UntilExcepted
	return s
}

// saveUnshrunk saves a failing run as a regression case, and returns a further line that says so. An error recurs with
// the shrunk run, and is reported then.
func (k *test) saveUnshrunk(s experiment.Spec) string {
	s.Schedule, _ = s.Faults() // the run has drawn them without an error
	earlier, _ := campaign.CorpusFiles(k.caseDir())
	file, err := campaign.WriteCase(k.caseDir(), hunt.Record(s))
	if err != nil {
		return ""
	}

	k.saved = file
	k.isNewCase = !slices.Contains(earlier, file)
	k.Cleanup(onSignal(func() {
		k.print("interrupted; the failing run is saved in " + file + ", which every go test runs first")
	}))
	return "\n  Saved in " + file + ". The test goes on, and then shrinks this run."
}
