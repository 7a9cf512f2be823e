package matrix

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// An aimed run searches for a counterexample to a claim that is not promised, and that the cell's ordinary runs
// did not break. It has the cell's faults and a different load. It checks no promise but those that every run checks,
// and is no evidence for any.

// An aim is a load that exposes some claims.
type aim struct {
	exposes func(checkers.Definition) bool
	// flags returns the values that differ from those of an ordinary run.
	flags func(*experiment.Spec) []flagValue
}

type flagValue struct {
	name  string
	value any
}

// aims take turns in this order.
var aims = []aim{
	{aboutData, loseIsolatedNode},
	// Slow messages keep a write in flight while many clients read its key.
	{aboutReads, func(s *experiment.Spec) []flagValue {
		return []flagValue{{"keys", 1}, {"clients", 4 * s.Clients}, {"reads", 0.9}, {"move-every", 1},
			{"tail-delay", s.OpTimeout}}
	}},
	// With many keys, no later write hides one that a replica has missed.
	{aboutData, func(s *experiment.Spec) []flagValue {
		return []flagValue{{"keys", 50}, {"rate", s.Rate / 2}, {"move-every", 1}, {"backlog", 16}}
	}},
	// Clients that stay at a stalled node send few requests. Moving ones give each node its share.
	{aboutService, func(s *experiment.Spec) []flagValue {
		return []flagValue{{"rate", s.Rate / 5}, {"move-every", 1}}
	}},
	// Many clients write one key at once.
	{aboutService, func(s *experiment.Spec) []flagValue {
		return []flagValue{{"keys", 1}, {"clients", 4 * s.Clients}, {"reads", 0.02}, {"rate", s.Rate / 3}}
	}},
}

func aboutReads(d checkers.Definition) bool   { return d.Models != nil && !d.Replicas }
func aboutData(d checkers.Definition) bool    { return d.Models != nil || d.Replicas }
func aboutService(d checkers.Definition) bool { return d.Claim == checkers.Available }

// apply sets the flags that are not pinned and that the world and the workload accept. It returns them as text.
func (a aim) apply(s *experiment.Spec, pinned []string) string {
	var words []string
	for _, f := range a.flags(s) {
		if slices.Contains(pinned, f.name) && f.name != "nemesis" { // an aim only times the cell's faults
			continue
		}
		changed, value := *s, fmt.Sprint(f.value)
		flags := pflag.NewFlagSet("", pflag.ContinueOnError)
		changed.Flags(flags)
		err := flags.Set(f.name, value)
		if err == nil && changed.Validate() == nil {
			*s = changed
			words = append(words, "--"+f.name, value)
		}
	}
	return strings.Join(words, " ")
}

// aimedRun is an aimed run and, once it is done, its results.
type aimedRun struct {
	judged
	spec  experiment.Spec
	flags string
}

// mostAimed returns how many aimed runs a cell may have. A run of programs takes seconds, and one in real time
// cannot be replayed.
func (c *Config) mostAimed() int {
	switch world := experiment.WorldNamed(c.Base.World); {
	case world.StateMachines:
		return min(5*c.Runs/2, 100)
	case world.Simulated:
		return min(2*c.Runs/3, 20)
	}
	return 0
}

// uncaught returns the claims of a cell that need a counterexample. A silent canary must stay silent.
func (c *Config) uncaught(cl *cell) []checkers.Claim {
	return slices.DeleteFunc(c.judged(&cl.row), func(claim checkers.Claim) bool {
		e, err := c.entry(cl, claim)
		return err != nil || e.State() != results.NotSeen
	})
}

// nextAimed plans the next aimed run of a cell, or returns nil. The runs of rollbackMix are aimed already.
func (c *Config) nextAimed(cl *cell) *aimedRun {
	if !c.Aim || cl.mix == rollbackMix || len(cl.aimed) >= c.mostAimed() {
		return nil
	}
	uncaught := c.uncaught(cl)
	for range aims {
		a := aims[cl.turn%len(aims)]
		cl.turn++
		s := c.spec(cl.row, cl.mix, len(cl.runs)+len(cl.aimed))
		s.Claims = slices.DeleteFunc(slices.Clone(uncaught), func(claim checkers.Claim) bool {
			d, _ := checkers.Define(claim)
			return !a.exposes(d)
		})
		if len(s.Claims) == 0 {
			continue
		}
		flags := a.apply(&s, c.Pinned)
		if flags != "" {
			return &aimedRun{spec: s, flags: flags}
		}
	}
	return nil
}

func (w *sweep) aimedJob(r *rowRuns, cl *cell, aimed *aimedRun) campaign.Job {
	r.waiting++
	i := len(cl.runs) + len(cl.aimed)
	return func(ctx context.Context) campaign.Delivery {
		run, out := w.runSpec(ctx, cl, i, aimed.spec)
		if !run.done {
			return nil
		}
		return w.counted(func() {
			w.progress.Runs++
			w.m.CrossCheck.Add(checkers.CrossCheckOf(run.results))
			aimed.judged = run
			cl.aimed = append(cl.aimed, aimed)
			if len(run.verdict.Findings) > 0 && !cl.exploratory { // such as a crash
				w.m.Ledger.Add(run.verdict)
			}
			w.noteViolations(ctx, cl, witness{i, &aimed.judged, aimed.spec, out})
			r.waiting--
			w.advance(r)
		})
	}
}

// countAimed adds the aimed runs to an entry that the ordinary runs did not break.
func (cl *cell) countAimed(e *results.Cell, claim checkers.Claim) {
	for _, r := range cl.aimed {
		switch {
		case e.Broken > 0:
			return
		case r.breaks(claim):
			e.Broken, e.Aim = 1, r.flags
		case !slices.Contains(r.spec.Claims, claim):
			continue
		case r.err != nil:
			e.Failed++
			e.Cause = fmt.Sprintf("seed %d with %s failed: %v", r.spec.Seed, r.flags, r.err)
			continue
		case r.result(claim).Verdict != checkers.Held:
			continue
		}
		e.Runs++
		e.Aimed++
		e.Ops += r.ops
	}
}
