package experiment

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
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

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

const (
	recipeTries  = 3 // runs without the failure, after which a recipe is given up
	recipeSample = 5 // runs on which the reported rate rests
	fewFaults    = 2 // a recipe with more gets all the time for removing faults
)

// recipe is a spec and what its runs have shown.
type recipe struct {
	Recurrence
	spec Spec
}

// recipeShrinker shrinks by repetition. A run takes about a minute, so the search does not bisect. It
// tries the faults that the counterexample points at, and then one large cut of the load.
type recipeShrinker struct {
	*shrinker
	kind  failure.Kind
	base  *recipe            // the smallest recipe that has failed
	tried map[string]*recipe // by their schedules
	saved []*results.Dir     // the examples that this search has written
	// lastErr is why the latest run could not be carried out. Two such runs in a row end the search.
	lastErr error
}

// shrinkRecipe is [Shrink] for a world in which runs cannot be replayed. Without o.Time, it only
// provides a failing run of the spec.
func shrinkRecipe(ctx context.Context, s Spec, claim checkers.Claim, o ShrinkOptions) (Shrunk, error) {
	k, err := newShrinker(ctx, &s, claim, o)
	if err != nil {
		return Shrunk{}, err
	}
	s.copyFaults = true
	p := &recipeShrinker{shrinker: k, kind: failure.Kind{Claim: claim}, tried: map[string]*recipe{}}
	if err := p.begin(s); err != nil {
		return Shrunk{}, err
	}
	p.deadline = time.Now().Add(o.Time)
	complete := p.removeFaults() && p.lighten()
	for p.base.Runs < recipeSample && !p.over() {
		p.run(p.base)
	}
	p.best.Complete = complete && p.base.Runs >= recipeSample
	for _, dir := range p.saved {
		if dir != p.base.ExampleDir {
			discard(dir)
		}
	}
	return p.best, cmp.Or(p.err, ctx.Err())
}

// begin makes the original run the base. If it is not stored, the spec has to fail again first.
func (p *recipeShrinker) begin(s Spec) (err error) {
	r := &recipe{spec: s}
	if stored := p.opts.Original; stored != nil && stored.Verdicts != nil && stored.History != nil &&
		p.kind.In(stored.Verdicts.Results) {
		r.Recurrence = Recurrence{Failed: 1, Runs: 1, Example: trial.Stored(stored)}
		if r.ExampleDir, err = results.Open(stored.Path); err != nil {
			return err
		}
	}
	for r.Failed == 0 && r.Runs < recipeTries && !p.over() {
		p.run(r)
	}
	if r.Failed == 0 {
		return cmp.Or(p.err, p.ctx.Err(),
			fmt.Errorf("%s was not broken again in %d runs with these faults", p.claim, r.Runs))
	}
	result := r.Example.Result(p.claim)
	p.kind.Detail = failure.Of(&result).Detail
	p.accept(r)
	return nil
}

func (p *recipeShrinker) accept(r *recipe) {
	p.base = r
	p.best.Spec, p.best.Recurrence = r.spec, &r.Recurrence
	p.best.Ops, p.best.Faults = len(r.Example.Run.History.Ops), len(r.spec.Schedule)
	p.report()
}

// searching reports whether there is time for another candidate. Once few faults are left, the second
// half of the time belongs to measuring the rate.
func (p *recipeShrinker) searching() bool {
	return !p.over() && (p.best.Faults > fewFaults || time.Until(p.deadline) > p.opts.Time/2)
}

// removeFaults runs the most promising guess until none is left, and reports whether it got that far.
// Each run without the failure makes a guess less likely.
func (p *recipeShrinker) removeFaults() (complete bool) {
	for guesses := p.guesses(); ; {
		guesses = slices.DeleteFunc(guesses, func(g guess) bool { return g.Runs >= g.tries })
		if len(guesses) == 0 || !p.searching() {
			return len(guesses) == 0
		}
		g := slices.MaxFunc(guesses, func(a, b guess) int { return cmp.Compare(a.chance(), b.chance()) })
		if p.run(g.recipe) {
			p.accept(g.recipe)
			guesses = p.guesses()
		}
	}
}

// leastRecipeRate leaves enough operations around a fault for a failure to recur.
const leastRecipeRate = 25

// lighten tries a plain load with a quarter of the rate and fewer clients, and then half the rate. A lighter
// load must fail twice in a row, because a reliable recipe is worth more than a short history.
func (p *recipeShrinker) lighten() (complete bool) {
	was := p.base.spec
	plain, half := was, was
	half.Rate = min(was.Rate, max(was.Rate/2, leastRecipeRate))
	plain.Rate = min(was.Rate, max(was.Rate/4, leastRecipeRate))
	plain.Clients = min(was.Clients, max(was.Clients/2, was.Nodes))
	plain.Deletes, plain.Skew, plain.Speculate, plain.MoveEvery = 0, 0, false, 0
	for _, s := range []Spec{plain, half} {
		if s.Rate == was.Rate && s.Clients == was.Clients || p.resolve(s) == nil {
			continue
		}
		if !p.searching() {
			return false
		}
		r := &recipe{spec: s}
		for p.run(r) {
			if r.Failed == 2 {
				p.accept(r)
				return true
			}
		}
	}
	return true
}

// run executes a recipe with its next seed, and reports whether it had the failure. A run that the
// deadline or an error ends is not counted.
func (p *recipeShrinker) run(r *recipe) (failed bool) {
	ctx, cancel := context.WithCancel(p.ctx)
	defer cancel()
	if !p.deadline.IsZero() {
		defer time.AfterFunc(time.Until(p.deadline), cancel).Stop()
	}
	s, o := r.spec, p.opts.Run
	s.Seed += uint64(r.Runs)
	if r.Example == nil && p.opts.Save != nil {
		if o, p.err = p.opts.Save(&s); p.err != nil {
			return false
		}
	}
	o.Small = p.base != nil
	out, err := Execute(ctx, s, o)
	if failed = err == nil && p.kind.In(out.Results); failed && r.Example == nil {
		r.Example, r.ExampleDir, p.saved = out, o.Dir, append(p.saved, o.Dir)
	} else if err != nil && ctx.Err() == nil && p.lastErr != nil {
		p.err = errors.Join(errors.New("two runs in a row could not be carried out"), err) // err names the directory
	} else {
		discard(o.Dir)
	}
	if p.lastErr = err; err != nil {
		return false
	}
	p.best.Runs++
	if r.Runs++; failed {
		r.Failed++
	}
	if o.Logf != nil {
		o.Logf("%s; %s at rate %g: %s is broken in %s", describeFaults(s.Schedule),
			textfmt.Plural(s.Clients, "client"), s.Rate, p.claim, &r.Recurrence)
	}
	return failed
}

// describeFaults names a few faults, and counts any other number.
func describeFaults(schedule []harness.Episode) string {
	if len(schedule) == 0 || len(schedule) > fewFaults {
		return textfmt.Plural(len(schedule), "fault")
	}
	var names []string
	for _, e := range schedule {
		target := e.Fault.String()
		if e.Aim != nil {
			target = "of the " + e.Aim.Target()
		}
		names = append(names, e.Fault.Kind()+" "+target)
	}
	return textfmt.Printable(textfmt.List(names))
}

// discard removes a run directory that the search has created. dir may be nil.
func discard(dir *results.Dir) {
	if dir != nil {
		_ = os.RemoveAll(dir.Path()) // a directory that remains is harmless
	}
}
