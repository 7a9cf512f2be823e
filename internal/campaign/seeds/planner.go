package seeds

import (
	"context"
	"os"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// mostRetries bounds the runs that a series adds for obligations that its planned runs left unmet.
const mostRetries = 3

// Planner chooses the runs of a series or a Go test, and enters them into a ledger.
//
// The first run has all faults. If one of them suspends a promise, other runs omit that fault. The fault
// lists share the runs in proportion to the obligations that they serve, and each gets at least one.
type Planner struct {
	Ledger ledger.Ledger
	// Runs is the number of planned runs. It grows with every run that is added.
	Runs int
	// Until continues the series with further seeds up to this time.
	Until time.Time

	first                     experiment.Spec
	shares                    []*share
	created, entered, retries int
}

// share is one of the fault lists of a series.
type share struct {
	spec              experiment.Spec
	obligations, runs int
}

// Result is a run that has ended. Outcome and Dir may be nil.
type Result struct {
	ledger.Run // set by the planner
	Spec       experiment.Spec
	Outcome    *trial.Outcome
	Err        error
	Dir        *results.Dir
	// Elapsed and CPU are optional; see [Run].
	Elapsed, CPU time.Duration
}

func (r *Result) discard() {
	if r.Dir != nil {
		_ = os.RemoveAll(r.Dir.Path()) // a directory that remains is harmless
	}
}

// NewPlanner plans a series that begins with a spec. defaults is the list from which its faults were
// selected, or "" if the user named them.
func NewPlanner(first experiment.Spec, runs int, defaults string) *Planner {
	p := &Planner{first: first}
	need := ledger.Required
	if defaults != "" {
		need = ledger.Default
	}
	campaign.Require(&p.Ledger, campaign.ScopeOf(&first), first, need)
	unmet := p.Ledger.Unmet()
	specs := append([]experiment.Spec{first}, campaign.Cover(first, campaign.Unserved(first, unmet))...)
	for _, s := range specs {
		left := campaign.Unserved(s, unmet)
		p.shares = append(p.shares, &share{spec: s, obligations: len(unmet) - len(left)})
		unmet = left
	}
	p.Runs = max(runs, len(specs))
	campaign.OmitFaults(&p.Ledger, first, defaults)
	campaign.OmitUnnamedFaults(&p.Ledger, first)
	campaign.OmitPromises(&p.Ledger, first)
	return p
}

// Run carries out the series. It calls execute on a worker, and each on the caller's goroutine, in the order
// of the seeds. each returns false to end the series. A run that was stopped, or ended after the series,
// is entered only if it breaks a further claim; otherwise its directory is removed.
func (p *Planner) Run(
	ctx context.Context, pool campaign.Pool,
	execute func(context.Context, experiment.Spec) Result, each func(Result) (proceed bool),
) {
	proceed := true
	pool.Drain = true
	pool.Run(ctx, func() campaign.Job {
		s, ok := p.next()
		if !ok {
			return nil
		}
		return func(ctx context.Context) campaign.Delivery {
			r := execute(ctx, s)
			r.Spec, r.Run = s, campaign.Classify(ctx, &s, r.Outcome, r.Err, nil)
			r.Number = int(s.Seed - p.first.Seed)
			return func() bool {
				counts := (proceed && r.Status() != tally.Interrupted) || p.breaksMore(r.Run)
				if !counts {
					r.discard()
					proceed = false
					return false
				}
				p.entered++
				p.Ledger.Add(r.Run)
				proceed = each(r) && proceed
				return proceed
			}
		}
	})
	if ctx.Err() != nil {
		p.Ledger.Interrupt()
	} else if p.entered < p.Runs && len(p.Ledger.Failures) == 0 {
		p.Ledger.Gap("the series ended after %d of %d runs", p.entered, p.Runs)
	}
}

// breaksMore reports whether a run broke a claim that no earlier run has broken.
func (p *Planner) breaksMore(r ledger.Run) bool {
	return slices.ContainsFunc(r.Findings, func(f ledger.Finding) bool {
		sameClaim := func(k ledger.Key) bool { return k.Claim == f.Claim }
		return f.Claim != "" && !slices.ContainsFunc(p.Ledger.Failures.Keys(), sameClaim)
	})
}

func (p *Planner) next() (s experiment.Spec, ok bool) {
	switch {
	case p.created < p.Runs || time.Now().Before(p.Until):
		behind := slices.MinFunc(p.shares, func(a, b *share) int { return a.runs*b.obligations - b.runs*a.obligations })
		behind.runs++
		s = behind.spec
	case p.needsRetry():
		p.retries++
		s, _ = campaign.Narrow(p.first, p.Ledger.Unmet()[0]) // the obligation is one of this spec
	default:
		return s, false
	}
	s.Seed += uint64(p.created)
	p.created++
	p.Runs = max(p.Runs, p.created)
	return s, true
}

// needsRetry reports whether all runs have ended, and only an unmet obligation is in the way of holding.
func (p *Planner) needsRetry() bool {
	if p.entered < p.created || p.retries == mostRetries {
		return false
	}
	return p.Ledger.Total().Status() == tally.Held && len(p.Ledger.Unmet()) > 0
}
