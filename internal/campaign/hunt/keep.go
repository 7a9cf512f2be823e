package hunt

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/domain/failure"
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
	if f.Claim != "" && len(f.Findings) > 0 {
		t.Failures = []failure.Kind{f.Findings[0].Kind}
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
// that: Keep then returns the error of ctx, and leaves the smallest run in f.Test, unless that
// run may show another bug.
func (f *Failure) Keep(ctx context.Context, of []*subject.Subject, root string, o experiment.ShrinkOptions) (*results.Dir, *trial.Outcome, error) {
	saved, err := Save(ctx, f, of, root, o)
	return saved.Dir, saved.Outcome, err
}

// Save is [Failure.Keep] with the whole result of shrinking.
func Save(
	ctx context.Context, f *Failure, of []*subject.Subject, root string, o experiment.ShrinkOptions,
) (campaign.Saved, error) {
	s, err := f.Spec(of...)
	if err != nil {
		return campaign.Saved{}, err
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
		if saved.Difference == "" {
			f.Test = Record(saved.Spec)
		}
		return campaign.Saved{}, ctx.Err()
	}
	if o.Time > 0 && !saved.Complete && ctx.Err() == nil && o.Run.Logf != nil {
		o.Run.Logf("there may be a smaller run: %v", cmp.Or(saved.ShrinkErr, errors.New("the time to shrink it ran out")))
	}
	if saved.Recurrence != nil && o.Run.Logf != nil {
		o.Run.Logf("the smallest recipe broke %s in %s", f.Claim, saved.Recurrence)
	}
	return saved, err
}

// WriteCase saves a run that broke the first of its claims in a directory, and returns the file.
// With t.HistoryHash set, a later run of the case reports whether its history has changed.
func WriteCase(dir string, t results.Test) (string, error) { return campaign.WriteCase(dir, t) }

// Cases returns the files of the cases in a directory, by name; none if there is no such directory.
func Cases(dir string) ([]string, error) { return campaign.CorpusFiles(dir) }
