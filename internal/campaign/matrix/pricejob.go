package matrix

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// priceJob measures a cost. Its run is no evidence for a promise, but can break one.
func (w *sweep) priceJob(r *row, p *priceRun) campaign.Job {
	counts := !w.OptionalPrices || w.tests(r, p.listed().Nemesis)
	return func(ctx context.Context) campaign.Delivery {
		out, err := p.run(workpool.Alone(ctx)) // other clusters would add to its latency
		s := p.listed()
		deployed, invalid := s.Deployed()
		promised := func(c checkers.Claim) bool {
			return counts && invalid == nil && deployed.Unfit == nil && deployed.Expect(c).Holds
		}
		run := campaign.Classify(ctx, &s, out, err, promised)
		run.Series = ledger.Series{Scope: r.scope(), Name: "costs"}
		if run.Status() != tally.Broken {
			return w.counted(func() {})
		}
		return w.counted(func() {
			w.m.Ledger.Add(run)
			if w.Observe != nil {
				w.Observe(s, out, err)
			}
			w.announcePrice(ctx, s, run)
		})
	}
}

// tests reports whether a mix puts a row under a kind of fault. Every mix includes the empty kind.
func (c *Config) tests(r *row, kind string) bool {
	return kind == "" || slices.ContainsFunc(c.Mixes, func(m Mix) bool {
		s := c.spec(*r, m, 0)
		faults, _ := s.FaultList() // an invalid list fails the cell's runs
		return slices.ContainsFunc(faults, func(f nemesis.Spec) bool { return f.Kind == kind })
	})
}

// announcePrice reports a broken promise that no cell shows, and saves its run if that can be repeated.
func (w *sweep) announcePrice(ctx context.Context, s experiment.Spec, run ledger.Run) {
	line := fmt.Sprintf("BROKEN  %s: %s, while its costs were measured: %s",
		run.Findings[0].Claim, run.Series.Setting, run.Reason())
	if w.Out != "" && experiment.Simulated(s.World) {
		saved, err := w.save(context.WithoutCancel(ctx), s, campaign.SaveOptions{Root: w.Out})
		if saved.Dir != nil {
			line += "; see " + saved.Dir.Path()
		} else {
			w.err = cmp.Or(w.err, err)
		}
	}
	w.m.Notes = append(w.m.Notes, line)
	if w.Announce != nil {
		w.Announce(line)
	}
}
