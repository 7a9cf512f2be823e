package matrix

import (
	"context"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// requestPrice measures a cost. Its run is no evidence for a promise, but can break one.
func (w *sweep) requestPrice(ctx context.Context, r *rowRuns, p *priceRun) {
	s := p.listed()
	request := planner.Request{Spec: s, Series: ledger.Part(r.scope(), ledger.Feature, "costs"), Stated: s.Claims}
	request.Series.OneSided, request.Optional = true, true
	request.Execute = func(ctx context.Context, run planner.Run) planner.Result { return w.runPrice(ctx, r, p, run) }
	request.Each = func(run planner.Result) bool {
		if !run.Ignored {
			w.showBrokenPrice(ctx, &run)
		}
		r.pricesEnded++
		if r.pricesEnded == len(r.prices) && splitsIdle(r.prices) {
			w.cutClients(ctx, r)
		}
		return w.note(ctx, r, &run)
	}
	w.series.Add(request)
}

// cutClients repeats the splits of a row between the clients and the lost nodes, if the nodes exchanged no messages.
// That is the case when clients contact the replicas themselves.
func (w *sweep) cutClients(ctx context.Context, r *rowRuns) {
	for i, p := range r.prices {
		if p.kind != split {
			continue
		}
		again := priceRun{situation: p.situation, spec: p.spec}
		again.ofClients = true
		again.spec.Schedule = []harness.Episode{{For: p.spec.During, Fault: again.fault(p.spec.Nodes)}}
		if listed := again.listed(); !listed.Unfit() {
			r.prices[i] = again
			w.requestPrice(ctx, r, &r.prices[i])
		}
	}
}

// runPrice executes a cost run. One in real time is saved as it happens, and kept if it breaks a promise.
func (c *Config) runPrice(ctx context.Context, of *rowRuns, p *priceRun, run planner.Run) planner.Result {
	s, name := &run.Spec, of.file+"-costs-"+experiment.FaultsInName(p.name)
	var dir *results.Dir
	if !experiment.Simulated(s.World) && c.Out != "" {
		dir, _ = results.Create(c.Out, name) // the runs of the cells have reported an unusable directory
	}
	if p.kind == healthy {
		workpool.Alone(ctx) // Other clusters would add to its latency.
	}

	out, err := p.run(ctx, dir)
	r := run.Classify(ctx, out, err)
	r.Name, r.Dir, r.Flags, r.Uncounted = name, dir, "the load that measures costs", nil
	hasFault := func(cl *cell) bool { return s.Nemesis == "" || slices.Contains(cl.kinds, s.Nemesis) }
	unasked := c.OptionalPrices && !slices.ContainsFunc(tried(of.cells), hasFault)
	r.Ignored = unasked || r.Status() != tally.Broken // enterCosts reports a failed measurement
	if r.Ignored {
		r.Discard()
	} else if cl := cellFor(s, of.cells, nil); cl != nil {
		r.Cell = cl.key(true)
	}
	return r
}

// showBrokenPrice reports a cost run that broke a promise, unless a cell does.
func (w *sweep) showBrokenPrice(ctx context.Context, run *planner.Result) {
	if run.Cell.Name == "" {
		w.m.Notes = append(w.m.Notes, w.announce(ctx, run, fmt.Sprintf("%s: %s, while its costs were measured: %s",
			run.Findings[0].Claim, run.Series.Setting, run.Reason())))
	}
}
