package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// This file executes the runs of a hunt in docker or local.

// withDeadline returns a context that interrupts the runs in real time after Config.For.
func (h *hunter) withDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	if h.For == 0 || !h.report.inRealTime() {
		return ctx, cancel
	}
	h.agenda.deadline = time.Now().Add(h.For)
	timer := time.AfterFunc(h.For, cancel) // a run treats an exceeded deadline as its own failure
	return ctx, func() { timer.Stop(); cancel() }
}

// searchInRealTime plans each run when a worker is free for it.
func (h *hunter) searchInRealTime(ctx context.Context, numbers func() (int, bool)) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	seen, jobs, ended := newCorpus(), max(1, h.Jobs), false
	campaign.Pool{Jobs: jobs, Window: jobs}.Run(ctx, func() campaign.Job {
		number, ok := numbers()
		if !ok || ctx.Err() != nil || !h.agenda.hasTime() {
			return nil
		}
		w, from := h.planInRealTime(number)
		return func(ctx context.Context) campaign.Delivery {
			o := h.tryIn(ctx, w, number, from)
			if h.dropUnavailable(ctx, o) {
				w, from = h.planInRealTime(number)
				o = h.tryIn(ctx, w, number, from)
			}
			return func() bool {
				switch {
				case ended:
					h.discard(o)
				case o.unbuilt != nil && h.report.Blocks == nil:
					h.unbuilt = o.unbuilt
					h.discard(o)
				case o.cutOff:
					h.note("Run %d was stopped after %s, and is not counted.", number+1, seconds(o.took))
					h.discard(o)
				default:
					h.agenda.add(o)
					h.keepOrDiscard(number, o)
					h.count(number, o, seen)
				}
				if ended = h.unbuilt != nil || h.report.over(); ended {
					cancel() // the other runs are still delivered, so that their directories are removed
				}
				return true
			}
		}
	})
}

// executeInRealTime saves a run while it happens, stops it at the first certain violation, and measures it.
func (h *hunter) executeInRealTime(
	ctx context.Context, run *experiment.Run, options experiment.Options, o *observation,
) (out *trial.Outcome, err error) {
	if h.Out != "" {
		if options.Dir, err = results.Create(h.Out, o.test.Name); err != nil {
			o.unbuilt = err
			return nil, err
		}
		o.path = options.Dir.Path()
	}
	w, began := h.swarmOf(&o.test), time.Now()
	options.StopOn = slices.DeleteFunc(run.Claims(), func(c checkers.Claim) bool { return !w.counts(run, c) })
	options.Progress = func(s harness.Snapshot) {
		if o.timings.Start = cmp.Or(o.timings.Start, time.Since(began)); h.Run.Progress != nil {
			h.Run.Progress(s)
		}
	}
	out, err = h.execute(run, ctx, options)
	o.took, o.cutOff = time.Since(began), err != nil && ctx.Err() != nil
	if errors.Is(err, node.ErrNoEngine) || errors.Is(err, node.ErrNoNamespaces) {
		o.unbuilt = err
	}
	if out == nil {
		o.mayLackFault = errors.Is(err, errors.ErrUnsupported) ||
			slices.ContainsFunc(run.Schedule(), func(e harness.Episode) bool {
				return node.NeedsFaultyDisks(nemesis.SpecOf(e.Fault).Needs())
			})
		return nil, err
	}
	for _, f := range out.Run.History.Faults {
		repair := func(p harness.PlannedFault) bool { return p.AfterOutage && *p.ID == f.ID }
		if f.Effect.OK && f.InForce.OK && f.Recovery.OK && !slices.ContainsFunc(out.Run.Account.Planned, repair) {
			o.episodes++
		}
	}
	return out, err
}

// brokenForGood reports whether a violation of the claim stands although the run was cut off. The other
// claims depend on the healing, the recovery or the final reads.
func brokenForGood(c checkers.Claim) bool {
	return c == checkers.Linearizable || checkers.IsLevel(c) || slices.Contains(checkers.FeedClaims(), c)
}

// dropUnavailable reports whether a run failed because this machine cannot inject its faults. The hunt
// then continues without them. Probing the machine starts two clusters, so it is put off until this case.
func (h *hunter) dropUnavailable(ctx context.Context, o *observation) bool {
	if !o.mayLackFault || o.cutOff || o.unbuilt != nil || h.probed != nil || h.swarm.faults.named {
		return false
	}
	probed := *h
	if err := probed.probe(ctx); err != nil || slices.Equal(probed.report.Pool, h.report.Pool) {
		o.cutOff = ctx.Err() != nil
		return false // the error of the run is reported
	}
	lost := slices.DeleteFunc(slices.Clone(h.report.Pool), func(f string) bool {
		return slices.Contains(probed.report.Pool, f)
	})
	h.note("These faults are not available here: %s. A run failed with: %s.", textfmt.List(lost), o.failure.Reason)
	h.report.Pool, h.report.Opening = probed.report.Pool, probed.report.Opening
	h.probed, h.swarm, h.swarms, h.rotation = probed.probed, probed.swarm, probed.swarms, probed.rotation
	if h.discard(o); o.from.drew != nil {
		h.agenda.planned[o.from.drew.Name]--
	}
	return true
}

// probe prepares the hunt again, with the faults that this machine can inject.
func (h *hunter) probe(ctx context.Context) (err error) {
	if h.probed, err = h.abilities(&h.swarm.calm, ctx); err != nil {
		return err
	}
	return h.prepare(ctx)
}

// keptUndecided is how many undecided runs keep their directories.
const keptUndecided = 3

// keepOrDiscard keeps the directory of the first failure of each cause, and of the first undecided runs.
func (h *hunter) keepOrDiscard(number int, o *observation) {
	unknown := func(r checkers.Result) bool { return r.Verdict == checkers.Unknown }
	switch {
	case o.path == "":
	case o.failure != nil:
		if slices.ContainsFunc(h.report.Total().Failures, o.failure.sameCause) {
			h.discard(o)
		}
	case (o.idle != "" || slices.ContainsFunc(o.answers, unknown)) && h.agenda.kept < keptUndecided:
		h.agenda.kept++
		h.note("Run %d was undecided, and is saved in %s", number+1, o.path)
	default:
		h.discard(o)
	}
}

// discard removes the directory of a run, if it has one.
func (h *hunter) discard(o *observation) {
	if err := os.RemoveAll(o.path); err != nil {
		h.note("A run directory was not removed: %v.", err)
	}
}

func (h *hunter) note(format string, args ...any) {
	h.report.Notes = append(h.report.Notes, fmt.Sprintf(format, args...))
}

func seconds(d time.Duration) string { return textfmt.Span(d.Round(100 * time.Millisecond)) }
