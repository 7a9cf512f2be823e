package gotest

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/testcache"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/accepted"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
)

// acceptances is what a test has read about the failures that must not fail it.
type acceptances struct {
	entries accepted.List
	date    string
	// named are the failures of nightly runs, and namedErr is why they could not be read.
	named    []campaign.Known
	namedErr error
}

// readAcceptances ends the test if its file of accepted failures is malformed.
func (k *test) readAcceptances() {
	k.Helper()
	entries, err := accepted.Read(accepted.File)
	if err != nil {
		k.Fatalf("assay: %v", err)
	}

	a := acceptances{entries: entries, date: time.Now().UTC().Format(time.DateOnly)}
	if a.hasNames() { // A damaged list matters only to a test that fails.
		a.named, a.namedErr = campaign.ReadList(campaign.NightlyDir)
	}
	k.acceptances = a
}

func (a *acceptances) hasNames() bool {
	return slices.ContainsFunc(a.entries, func(e *accepted.Entry) bool { return e.Failure != "" })
}

// A failedRun is an unchanged result, and the judgement of its findings.
type failedRun struct {
	planner.Result
	accepted.Judgement
}

// judge applies the acceptances to a run. It may be called on any goroutine.
func (k *test) judge(r planner.Result) failedRun {
	a := &k.acceptances
	if a.entries == nil || r.Excused() {
		return failedRun{r, accepted.Judgement{Open: r.Failures()}}
	}

	// A violation that the test expects is its result, whatever the entries say.
	findings := accepted.AllFindings(r.Findings, r.Outcome)
	run := accepted.Run{Spec: r.Spec, Logged: r.Logged, Findings: slices.DeleteFunc(slices.Clone(findings), k.expects)}
	j := a.entries.Judge(run, a.named, a.date)
	j.Open = xslices.Filter(findings, func(f ledger.Finding) bool { return k.expects(f) || slices.Contains(j.Open, f) })
	return failedRun{r, j}
}

func (k *test) expects(f ledger.Finding) bool { return f.Claim != "" && f.Claim == k.opts.breaks }

// follows reports whether a finding came after another of its claim, which is the one that the run's report describes.
func (r *failedRun) follows(f ledger.Finding) bool { return !slices.Contains(r.Findings, f) }

// explainObstacles says why the entries do not accept a run.
func (k *test) explainObstacles(r *failedRun) {
	k.Helper()
	for _, why := range r.Obstacles {
		k.logWrapped("not accepted by " + accepted.File + ", because " + why + ".")
	}

	a := &k.acceptances
	if a.namedErr != nil {
		k.logWrapped(fmt.Sprintf("the names in %s cannot be looked up: %v", accepted.File, a.namedErr))
	} else if a.hasNames() && a.named == nil {
		k.logWrapped(fmt.Sprintf("the names in %s accept nothing here, because %s is missing.",
			accepted.File, filepath.Join(campaign.NightlyDir, campaign.ListFile)))
	}
}

// An acceptedFailure is the runs in which one entry has accepted one symptom.
type acceptedFailure struct {
	accepted.Acceptance // of the first run
	claims              []checkers.Claim
	runs                int
	// examples are the first few runs, which get control runs.
	examples []failedRun
}

// acceptedFailures records the acceptances of a series beside its ledger.
type acceptedFailures struct {
	all []*acceptedFailure
	// runs has the runs whose failures were all accepted.
	runs ledger.Ledger
}

// add records a run that is also in the ledger of the series.
func (a *acceptedFailures) add(r *failedRun) {
	a.note(r)
	if r.Open == nil {
		a.runs.Add(r.Run)
	}
}

// note records a run that is no evidence, such as that of a regression case.
func (a *acceptedFailures) note(r *failedRun) {
	for _, x := range r.Accepted {
		same := func(f *acceptedFailure) bool { return f.Entry == x.Entry && f.Findings[0].Kind == x.Findings[0].Kind }
		f := *xslices.FindOrAppend(&a.all, &acceptedFailure{Acceptance: x}, same)
		f.runs++
		f.claims = xslices.AppendNew(f.claims, x.Claims()...)
		if len(f.examples) < mostControls(r.Spec.World) {
			f.examples = append(f.examples, *r)
		}
	}
}

// text describes each failure, and what it may hide.
func (a *acceptedFailures) text() (text string) {
	for _, f := range a.all {
		first := &f.examples[0]
		text += fmt.Sprintf("accepted: %s is broken in %s, first with seed %d\n",
			f.Findings[0].Claim, textfmt.Plural(f.runs, "run"), first.Spec.Seed)
		text += textfmt.Wrap(lineWidth, "  ", "  ", fmt.Sprintf("%s:%d: %s", accepted.File, f.Entry.Line, f.Entry.Excuse()))
		text += first.brief(f.Findings[0]) + "\n"

		if first.Err != nil {
			cause, _, _ := strings.Cut(first.Err.Error(), "\n")
			text += textfmt.Wrap(lineWidth, "  ", "  ", "That run ended early: "+cause)
		}

		// Each crash of a run is judged by itself, but a checker of data reports only one violation.
		hidden := slices.DeleteFunc(slices.Clone(f.claims), func(c checkers.Claim) bool {
			d, _ := checkers.Define(c)
			return d.Told
		})
		if len(hidden) > 0 {
			text += textfmt.Wrap(lineWidth, "  ", "  ",
				"These runs cannot show another bug that breaks "+checkers.ListClaims(hidden)+".")
		}
	}
	return text
}

// logAccepted reports the accepted failures of a test that fails for another reason.
func (k *test) logAccepted(a *acceptedFailures) {
	k.Helper()
	if a.all != nil {
		k.Log(strings.TrimSpace(a.text()))
	}
}

// excuse reports the accepted failures of a series that has no others, and what they have left unchecked. It returns
// the ledger that decides the test.
func (k *test) excuse(l *ledger.Ledger, a *acceptedFailures) *ledger.Ledger {
	k.Helper()
	if a.all == nil {
		return l
	}
	testcache.Disable() // An entry may expire.

	text := a.text()
	for _, masked := range l.Masked(&a.runs) {
		text += wrapEach([]string{"Not tested, because of an accepted failure: " + masked + "."})
	}
	text = strings.TrimSpace(text)

	if testing.Verbose() {
		k.Log(text)
	} else { // The log of a passing test is not shown.
		k.print(text)
	}
	return l.Accepting(&a.runs)
}

// verdict returns the first words of a pass.
func (a *acceptedFailures) verdict() string {
	if a.all == nil {
		return "held"
	}
	return "held, apart from " + textfmt.Plural(len(a.all), "accepted failure")
}
