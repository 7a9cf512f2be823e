package seeds

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/confidence"
	"github.com/assay-chaos/assay/internal/campaign/leadership"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

const reportSchema = 1

// Report is the result of a series, and the output of run --runs --json.
type Report struct {
	Schema int    `json:"schema"`
	World  string `json:"world"`
	// Verdict is the word for the exit status; see [tally.Word].
	Verdict     string `json:"verdict"`
	Planned     int    `json:"planned"`
	Held        int    `json:"held"`
	Broken      int    `json:"broken"`
	Undecided   int    `json:"undecided"`
	Failed      int    `json:"failed"`
	Interrupted bool   `json:"interrupted,omitempty"`
	Runs        []Run  `json:"runs"`
	// CrossCheck is the sum over all runs.
	CrossCheck checkers.CrossCheck `json:"porcupine,omitzero"`
	// Leadership is the sum over all runs.
	Leadership *harness.Leadership `json:"leadership,omitempty"`
	// Note qualifies the verdict; see experiment.Spec.EmulationNote.
	Note string `json:"note,omitempty"`
	// Ledger decides the verdict. Earlier releases wrote none.
	Ledger *ledger.Ledger `json:"ledger,omitempty"`
}

// Run is one run of a series.
type Run struct {
	Seed uint64 `json:"seed"`
	// Nemesis is the run's fault list if it has only some faults of the series.
	Nemesis string `json:"nemesis,omitempty"`
	// Verdict is held, broken, unknown or failed.
	Verdict string `json:"verdict"`
	// Broken lists the violations, the most serious first.
	Broken []failure.Kind `json:"broken,omitempty"`
	// Held lists the claims that were checked and held.
	Held []checkers.Claim `json:"held,omitempty"`
	// Reason says why the run is unknown or failed.
	Reason string `json:"reason,omitempty"`
	Ops    int    `json:"ops"`
	// CrossCheck counts the keys on which Porcupine agrees.
	CrossCheck checkers.CrossCheck `json:"porcupine,omitzero"`
	Leadership *harness.Leadership `json:"leadership,omitempty"`
	// Path is the run directory. A run that held has none.
	Path string `json:"path,omitempty"`
	// Elapsed and CPU cover running, checking and saving, but not building programs for the simulator.
	// CPU is that of this process, so it omits real nodes, and is 0 if runs overlap.
	Elapsed time.Duration `json:"elapsed_ns"`
	CPU     time.Duration `json:"cpu_ns,omitempty"`
}

// Status returns the exit status that the run has on its own.
func (r Run) Status() int { return statusOf(r.Verdict) }

func statusOf(verdict string) int {
	for _, status := range []int{tally.Held, tally.Broken, tally.Unknown, tally.Interrupted} {
		if verdict == tally.Word(status) {
			return status
		}
	}
	return tally.Failed
}

// Breaks reports whether the run broke a claim.
func (r Run) Breaks(claim checkers.Claim) bool {
	return slices.ContainsFunc(r.Broken, func(k failure.Kind) bool { return k.Claim == claim })
}

// String describes the run in one line.
func (r Run) String() string {
	detail := r.Reason
	switch r.Status() {
	case tally.Held:
		detail = textfmt.Plural(r.Ops, "operation")
	case tally.Broken:
		detail = strings.Join(xslices.Map(r.Broken, failure.Kind.String), ", ")
	}
	line := fmt.Sprintf("seed %-4d %-8s %s", r.Seed, r.Verdict, detail)
	if r.Nemesis != "" {
		line += " with --nemesis " + r.Nemesis
	}
	if r.Path != "" {
		line += "; see " + r.Path
	}
	return textfmt.Printable(line)
}

func (r *Report) add(run Run) {
	r.Runs = append(r.Runs, run)
	r.CrossCheck.Add(run.CrossCheck)
	r.Leadership = leadership.Sum(r.Leadership, run.Leadership)
	switch run.Status() {
	case tally.Held:
		r.Held++
	case tally.Broken:
		r.Broken++
	case tally.Unknown:
		r.Undecided++
	default:
		r.Failed++
	}
}

func (r *Report) conclude(l *ledger.Ledger, planned int) {
	r.Ledger, r.Planned = l, planned
	r.Verdict, r.Interrupted = tally.Word(l.Status()), l.Interrupted
}

// ExitStatus returns the status of the verdict.
func (r *Report) ExitStatus() int { return statusOf(r.Verdict) }

// FirstBroken returns the first run that broke a claim, or nil.
func (r *Report) FirstBroken() *Run {
	if i := slices.IndexFunc(r.Runs, func(run Run) bool { return run.Status() == tally.Broken }); i >= 0 {
		return &r.Runs[i]
	}
	return nil
}

// leastHeld returns the number of runs that support the least tested obligation.
func (r *Report) leastHeld() int {
	least := r.Held
	if r.Ledger != nil {
		for _, e := range r.Ledger.Evidence {
			if e.Need >= ledger.Default {
				least = min(least, e.Held)
			}
		}
	}
	return least
}

// Summary states the verdict and the counts.
func (r *Report) Summary() string {
	status, runs := r.ExitStatus(), len(r.Runs)
	parts := []string{fmt.Sprintf("%s of %s broken", textfmt.Count(r.Broken), textfmt.Plural(runs, "run"))}
	if r.Broken > 0 && runs == r.Planned {
		parts[0] += fmt.Sprintf(" (%s %%; 95 %% interval %s)",
			textfmt.Rate(float64(r.Broken)/float64(runs)), verdict.RateOf(r.Broken, runs, "run").Interval())
	}
	if r.Undecided > 0 {
		parts = append(parts, fmt.Sprintf("%s undecided (%s)", textfmt.Count(r.Undecided), tally.Policy))
	}
	if r.Failed > 0 {
		parts = append(parts, textfmt.Count(r.Failed)+" could not be carried out")
	}
	if runs < r.Planned {
		parts = append(parts, textfmt.Count(r.Planned-runs)+" not run")
	}
	word := strings.ToUpper(tally.Word(status))
	if status == tally.Failed {
		word = "RUN FAILED"
	}
	summary := word + "  " + strings.Join(parts, ", ") + "."
	if bound := confidence.Unseen(r.leastHeld()); status == tally.Held && confidence.Informative(bound) {
		summary += " Up to " + confidence.Percent(bound) + " of other seeds may still break a claim."
	}
	if r.Leadership != nil {
		summary += " " + leadership.Describe(r.Leadership)
	}
	return strings.TrimSpace(summary + " " + r.Note)
}
