package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// ShrinkTime is how long a failure is usually shrunk. Keeping it takes two more runs.
const ShrinkTime = 25 * time.Second

// ShrinkSeeds is [experiment.ShrinkOptions.Seeds] for what a hunt finds.
const ShrinkSeeds = 25

// AsCase returns the run of a failure as a regression case; see [WriteCase].
func (f *Failure) AsCase() results.Test {
	t := f.Test
	if f.Claim != "" {
		t.Claims = []checkers.Claim{f.Claim}
	}
	return t
}

// Spec returns the run of a failure, to be judged by the claim that it broke. Its subject is one of
// those given.
func (f *Failure) Spec(of ...*subject.Subject) (experiment.Spec, error) {
	s, err := experiment.FromRecord(f.AsCase(), of)
	s.Budget = Usual(s.Subject, s.World).Base.Budget
	return s, err
}

// Keep shrinks a violation, and leaves the smallest run in a new directory under root. With no
// o.Time, or once ctx is done, the run is kept as it is by then. A run of programs is too slow for
// that: Keep then returns the error of ctx, and leaves the smallest run in f.Test.
func (f *Failure) Keep(ctx context.Context, of []*subject.Subject, root string, o experiment.ShrinkOptions) (*results.Dir, *trial.Outcome, error) {
	s, err := f.Spec(of...)
	if err != nil {
		return nil, nil, err
	}
	servers := experiment.WorldNamed(s.World).Compiled
	o.Seeds, o.Run.Counted = ShrinkSeeds, servers
	if f.Path != "" {
		o.Original, _ = results.Load(f.Path) // a shard may have left it on another machine
	}
	saved, err := campaign.Save(ctx, s, campaign.SaveOptions{
		Claim: f.Claim, ShrinkOptions: o, Root: cmp.Or(root, "."), Interruptible: servers,
		Name:   func(*experiment.Spec) string { return string(f.Claim) },
		Replay: campaign.RepeatCommand,
	})
	if servers && err != nil && ctx.Err() != nil {
		f.Test = Record(saved.Spec)
		return nil, nil, ctx.Err()
	}
	if o.Time > 0 && !saved.Complete && ctx.Err() == nil && o.Run.Logf != nil {
		o.Run.Logf("there may be a smaller run: %v", cmp.Or(saved.ShrinkErr, errors.New("the time to shrink it ran out")))
	}
	if saved.Recurrence != nil && o.Run.Logf != nil {
		o.Run.Logf("the smallest recipe broke %s in %s", f.Claim, saved.Recurrence)
	}
	return saved.Dir, saved.Outcome, err
}

// WriteCase saves a run that broke the first of its claims in a directory, and returns the file.
// With t.HistoryHash set, a later run of the case reports whether its history has changed.
func WriteCase(dir string, t results.Test) (string, error) { return campaign.WriteCase(dir, t) }

// Cases returns the files of the cases in a directory, by name; none if there is no such directory.
func Cases(dir string) ([]string, error) { return campaign.CorpusFiles(dir) }

// known runs the regression cases that the hunt covers.
func (h *hunter) known(ctx context.Context) error {
	corpus, err := campaign.ReadCorpus(h.Known)
	if err != nil {
		return err
	}
	if h.swarm.real { // a shrunk recipe goes before the run that it came from
		slices.SortStableFunc(corpus, func(a, b campaign.Known) int { return cmp.Compare(a.Test.During, b.Test.During) })
	}
	for _, k := range corpus {
		if k.Test.Claims = k.Claims; !h.covers(&k.Test) {
			continue
		}
		// A pattern of an earlier command line is not a claim of this hunt.
		if k.Test.LogNever = h.Base.LogNever; k.Claims[0] == checkers.NoForbiddenLog && !slices.Contains(h.Base.Watched(), k.Claims[0]) {
			continue
		}
		var run *experiment.Run
		s, err := k.Spec(h.Base.Subject, h.Base.Budget)
		if err == nil {
			run, err = s.Resolve()
		}
		if err != nil {
			return fmt.Errorf("a known failure cannot be run again: %w (delete the file if it no longer applies)", err)
		}
		if !h.swarmOf(&k.Test).counts(run, k.Claims[0]) {
			continue
		}
		if h.swarm.real && h.Run.Logf != nil {
			h.Run.Logf("known failure %s", k.Name)
		}
		o := h.observe(ctx, s)
		if o.failure == nil || o.cutOff {
			h.discard(o)
		}
		if o.cutOff || ctx.Err() != nil && !h.swarm.real {
			return nil
		}
		h.report.Known = append(h.report.Known, k.Name)
		if change := k.Change(o.hash); change != "" && !h.swarm.real {
			h.report.Notes = append(h.report.Notes, fmt.Sprintf("Known failure %s: %s.", k.Name, change))
		}
		if f := o.failure; f != nil {
			f.Case = k.Name
			h.report.Regressions = append(h.report.Regressions, *f)
			h.announce(o)
		}
		if h.swarm.real && h.report.over() { // each further case would take another cluster
			break
		}
	}
	return nil
}

// covers reports whether a regression case matches the hunt's setting, workload, claims and faults.
func (h *hunter) covers(t *results.Test) bool {
	s := &h.Base
	if t.Subject != s.Subject.Name || t.World != s.World || t.Setting != s.Setting || len(t.Claims) == 0 {
		return false
	}
	quorums := (s.R == 0 || s.R == t.R) && (s.W == 0 || s.W == t.W)
	faults, invalid := t.FaultList() // an invalid list is reported when the case is run
	return h.swarmOf(t) != nil && quorums && (invalid != nil || h.swarm.faults.allows(faults)) &&
		(s.Claims == nil || slices.Contains(s.Answered(), t.Claims[0]))
}
