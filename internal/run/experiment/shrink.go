package experiment

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// ShrinkOptions bound the search for a smaller run.
type ShrinkOptions struct {
	// Time bounds the search, which starts after the original run was built and repeated. A simulated run
	// is cut at its violation even if the time is up.
	Time time.Duration
	// Seeds is how many seeds each step may try while the run stays large. It is a power of 5, and
	// zero means 5. Rare violations need more. In the program world, a step of the search ends after
	// Seeds × (1 + the remaining faults) runs without a gain.
	Seeds uint64
	// Jobs is the number of concurrent runs in the program world; 0 means one per processor, and at
	// most four. The result does not depend on it.
	Jobs int
	// SameNodes keeps the size of the cluster.
	SameNodes bool
	// Admits, if not nil, reports whether a candidate still has what the failure is known to need. Without that, it
	// could only fail for another cause.
	Admits func(*Spec) bool
	// Progress is called after every run.
	Progress func(Shrunk)
	// Run are the options of every run.
	Run Options
	// Original is the stored run that failed in real time. Without it, the spec has to fail again first.
	Original *results.Run
	// Save, if not nil, returns the options of a run in real time that may become the result, with a new
	// directory. The search removes all of these directories but that of the result.
	Save func(*Spec) (Options, error)
}

// shrinkRange is the valid range of Time.
var shrinkRange = rangecheck.Range[time.Duration]{Flag: "for", Least: time.Millisecond, Most: rangecheck.Longest}

// Shrunk is a smaller run that breaks the same claim.
type Shrunk struct {
	Spec   Spec
	Claim  checkers.Claim
	Ops    int // operations that it invokes
	Faults int // episodes in its schedule
	Runs   int // how many were tried
	// Complete means that no further step helps. It is false if the time ran out first.
	Complete bool
	// Recurrence is nil in a simulated world, where Spec always fails.
	Recurrence *Recurrence
	// Difference says why it may show another bug than the original run, which should then be kept too. It is
	// usually empty.
	Difference string
}

// RecipeTime is the default time for shrinking a run in real time.
const RecipeTime = 10 * time.Minute

// Recurrence is how often a spec failed in real time. There a spec is only a recipe: it fixes the faults
// and the load, but not the history.
type Recurrence struct {
	// Failed of Runs had the failure. They include the run for which the recipe was selected.
	Failed int `json:"failed"`
	Runs   int `json:"runs"`
	// Example is the first run that failed, and ExampleDir its directory, if it has one.
	Example    *trial.Outcome `json:"-"`
	ExampleDir *results.Dir   `json:"-"`
}

// String returns the counts, as in "4 of 5 runs".
func (r *Recurrence) String() string {
	return fmt.Sprintf("%d of %s", r.Failed, textfmt.Plural(r.Runs, "run"))
}

// Shrink searches for a smaller run that breaks the claim, which the spec must break. It tries fewer faults, nodes,
// operations, keys and clients, shorter faults and phases, and constant delays. It keeps each step after which the
// claim is still broken, by the same crash, log pattern, invariant or assertion if there is one. The code may change,
// and the faults may disappear; see Shrunk.Difference.
//
// In a simulated world, the result is deterministic unless the time runs out.
//
// In real time it also measures how often the result fails. That result is valid even with an error, unless its
// Recurrence is nil. Without o.Time, it is only a failing run of the spec.
func Shrink(ctx context.Context, s Spec, claim checkers.Claim, o ShrinkOptions) (Shrunk, error) {
	switch {
	case s.scripted():
		return Shrunk{}, errors.New("the run of a script cannot be shrunk: remove steps from the script")
	case WorldNamed(s.World).StateMachines:
		return machineEffort.shrink(ctx, s, claim, o)
	case Simulated(s.World):
		return programEffort.shrink(ctx, s, claim, o)
	}
	return realEffort.shrink(ctx, s, claim, o)
}

func (e effort) shrink(ctx context.Context, s Spec, claim checkers.Claim, o ShrinkOptions) (_ Shrunk, err error) {
	if o.Time != 0 || e.replays {
		err = shrinkRange.Check(o.Time)
	}
	if err := rangecheck.First(err, Workers.Check(o.Jobs)); err != nil {
		return Shrunk{}, err
	}
	o.Seeds = cmp.Or(o.Seeds, 5)
	k := &shrinker{effort: e, ctx: ctx, opts: o, kind: failure.Kind{Claim: claim}, seeds: 1, attempts: map[string]int{}}
	if err := k.begin(s); err != nil {
		return Shrunk{}, err
	}
	original := trial.Report(k.base.Example)
	k.deadline = time.Now().Add(o.Time)
	complete := k.search()
	small := k.result()
	small.Complete = complete
	small.Difference = Difference(original, trial.Report(k.best.Example), claim)
	if k.replays {
		small.Spec.Claims = s.Claims
	}
	for _, dir := range k.saved {
		if dir != k.best.ExampleDir {
			discard(dir)
		}
	}
	return small, cmp.Or(k.err, ctx.Err())
}

// Run executes the smaller run again, to save or report it. It returns an error if the claim is
// not broken this time.
func (s *Shrunk) Run(ctx context.Context, o Options) (*trial.Outcome, error) {
	o.Small = true
	out, err := Execute(ctx, s.Spec, o)
	if err != nil {
		return out, err
	}
	if r := out.Result(s.Claim); r.Verdict != checkers.Broken {
		return out, fmt.Errorf("%s was broken, but is %s when the run is repeated: this nondeterminism is a bug in assay", s.Claim, r.Verdict)
	}
	return out, nil
}

// Told reports whether [Spec.Command] reproduces the spec exactly: its phases follow from its
// duration, and its schedule from its seed.
func (s *Spec) Told() bool {
	usual := *s
	usual.SetDuration(s.Duration())
	if s.fixedPhases || s.InTurn || s.scripted() || len(s.Forks) > 0 || !s.hasDefaultLateReads() ||
		usual.Before != s.Before || usual.Recovery != s.Recovery {
		return false
	}
	if s.Schedule == nil {
		return true
	}
	usual.Schedule = nil
	drawn, err := usual.Faults()
	a, err2 := nemesis.Encode(drawn)
	b, err3 := nemesis.Encode(s.Schedule)
	return errors.Join(err, err2, err3) == nil && bytes.Equal(a, b)
}
