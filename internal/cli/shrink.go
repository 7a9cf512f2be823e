package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

const shrinkHelp = `Search for a smaller run that breaks the same claim.

The search removes faults, nodes, operations, keys, clients and time, and keeps
each change after which the claim is still broken. If the run stays large, it
also tries other seeds. In the simulator it tries each change with several
seeds. A crash or an assertion must stay the same, but the code of a violation
may change, as from a stale read to a lost write. If it does, or if no kind of
the original faults remains, both runs are reported. The smallest run gets its
own directory, and the last line of its report repeats it.

In docker and local it tries the faults around the counterexample in short runs,
then a lighter load, and reports how often that recipe fails. It saves the recipe
as a regression case in OUT/hunt/known, which hunts run first.

Exit status: 1, because a claim is broken; 3 if the run cannot be repeated.`

// shrinkTime is the default time limit of the search.
const shrinkTime = time.Minute

func (p *Program) shrinkCommand() *cobra.Command {
	k := shrink{program: p}
	c := &cobra.Command{
		Use:   "shrink DIR",
		Short: "find a smaller run that breaks the same claim",
		Long:  shrinkHelp,
		Example: `  assay shrink results/runs/sim-majority-lww-3-2-2-clock-3
  assay shrink --for 5m results/runs/sim-majority-lww-3-2-2-clock-3`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			k.limitGiven = c.Flags().Changed("for")
			return k.run(c.Context(), args[0])
		},
	}
	f := c.Flags()
	f.StringVar(&k.claim, "claims", "", "the one `claim` that must stay broken (default: the most serious)")
	f.DurationVar(&k.limit, "for", shrinkTime, "time limit of the search; 10m in docker and local")
	f.IntVar(&k.jobs, "jobs", 0, "runs at a time with --world program (default: one per processor, at most 4)")
	f.StringVar(&k.root, "out", runsDir, "parent of the smallest run's directory")
	outputFlags(f, &k.asJSON, &k.quiet, "the verdicts")
	return c
}

// shrink is one invocation of assay shrink.
type shrink struct {
	program       *Program
	claim, root   string
	limit         time.Duration
	limitGiven    bool
	jobs          int
	asJSON, quiet bool
}

func (k *shrink) run(ctx context.Context, path string) error {
	before, err := results.Load(path)
	if err != nil {
		return err
	}
	claim, err := brokenClaim(before, k.claim, "shrink")
	if err != nil {
		return err
	}
	spec, err := k.program.storedSpec(before)
	if err != nil {
		return err
	}
	say := newTeller(ctx, os.Stderr, k.quiet || k.asJSON)
	defer say.end()
	if err := noteChange(ctx, before, spec, say); err != nil {
		return err
	}
	o := campaign.SaveOptions{Claim: claim, MustShrink: true, Root: k.root, ShrinkOptions: k.options(before, say),
		Name: func(s *experiment.Spec) string { return s.Name() + "-small" }}
	say.update(fmt.Sprintf("shrinking the run that breaks %s, for at most %s", claim, textfmt.Span(o.Time)))
	small, err := campaign.Save(ctx, spec, o)
	say.end()
	if err != nil {
		return sameAgain(before, err)
	}
	more := ""
	if ctx.Err() != nil {
		more = "; the search was interrupted, so there may be an even smaller one"
	} else if small.ShrinkErr != nil {
		complain(small.ShrinkErr)
	} else if !small.Complete {
		more = "; the time ran out, so a longer --for may find a smaller one"
	}
	if small.Faults == 0 && len(spec.Schedule) > 0 {
		more = "; it breaks the claim without any fault" + more
	}
	was := 0
	if before.History != nil {
		was = len(before.History.Ops)
	}
	say.line("%s: from %s to %s, from %d to %s, from %s to %s%s", textfmt.Plural(small.Runs, "run"),
		textfmt.Count(was), textfmt.Plural(small.Ops, "operation"), len(spec.Schedule), textfmt.Plural(small.Faults, "fault"),
		textfmt.Span(spec.Duration()), textfmt.Span(small.Spec.Duration()), more)

	original, err := k.reportOriginal(before, &small)
	if small.Recurrence != nil {
		return exit(small.Outcome.Verdict, errors.Join(err, k.reportRecipe(&small, original)))
	}
	err = errors.Join(err, reportWith(os.Stdout, small.Dir, k.asJSON, additions{Original: original}))
	return exit(small.Outcome.Verdict, err)
}

// reportOriginal prints and returns the run that was shrunk, if it may show another bug than the result.
func (k *shrink) reportOriginal(before *results.Run, small *campaign.Saved) (*originalRun, error) {
	if small.Difference == "" {
		return nil, nil
	}
	dir, err := results.Open(before.Path)
	if err != nil {
		return nil, err
	}

	// A recipe becomes a regression case, so the original needs one too.
	if small.Recurrence != nil {
		unshrunk := campaign.CaseOf(trial.Stored(before))
		_, err = campaign.WriteCase(k.casesDir(), unshrunk)
	}

	original := newOriginalRun(dir, small)
	if k.asJSON {
		return original, err
	}
	return original, errors.Join(err, original.print(os.Stdout), show(os.Stdout, "\n"))
}

func (k *shrink) casesDir() string { return filepath.Join(k.root, "hunt", campaign.CasesDir) }

func (k *shrink) options(before *results.Run, say *teller) experiment.ShrinkOptions {
	o := experiment.ShrinkOptions{Time: k.limit, Jobs: k.jobs, Progress: say.shrunk, Original: before,
		Run: experiment.Options{Building: say.doing, Again: say.again}}
	if !experiment.Simulated(before.Test.World) {
		if o.Run.Logf = say.line; !k.limitGiven {
			o.Time = experiment.RecipeTime
		}
	}
	return o
}

// recipe is the result of shrinking in real time.
type recipe struct {
	*experiment.Recurrence
	Case string `json:"case"`
}

// reportRecipe saves the result as a regression case, and prints it with how often it fails.
func (k *shrink) reportRecipe(small *campaign.Saved, original *originalRun) error {
	file, err := campaign.WriteCase(k.casesDir(), campaign.CaseOf(small.Outcome))
	more := additions{Recipe: &recipe{small.Recurrence, file}, Original: original}
	err = errors.Join(err, reportWith(os.Stdout, small.Dir, k.asJSON, more))
	if err != nil || k.asJSON {
		return err
	}
	says := fmt.Sprintf("This recipe with %s broke %s in %s.",
		textfmt.Plural(small.Faults, "fault"), small.Claim, small.Recurrence)
	return answer(os.Stdout, says, hint{"Saved case", file})
}

// noteChange reports if a run that another build recorded has another history now.
func noteChange(ctx context.Context, before *results.Run, spec experiment.Spec, say *teller) error {
	if before.Test.Assay == results.ThisBuild() || !experiment.Simulated(spec.World) {
		return nil
	}
	out, err := experiment.Execute(ctx, spec, experiment.Options{Building: say.doing})
	if err != nil {
		return err
	}
	if !before.Verdicts.Judged(out.Run.History) {
		complain(fmt.Errorf("%s was recorded by another build (%s) and now has a different history; "+
			"the new history is used", before.Path, textfmt.Printable(before.Test.Assay.String())))
	}
	return nil
}

// brokenClaim returns the named claim of a stored run, or else its most serious broken one. An error
// says that there is nothing for the verb to work on.
func brokenClaim(run *results.Run, claim, verb string) (checkers.Claim, error) {
	if run.Verdicts == nil {
		return "", errors.New("the run was never checked")
	}
	if all := results.Broken(run); claim == "" && len(all) > 0 {
		return all[0].Claim, nil
	}
	for _, r := range run.Verdicts.Results {
		switch {
		case claim == string(r.Claim) && r.Verdict != checkers.Broken:
			return "", fmt.Errorf("%s is %s in that run: there is nothing to %s", r.Claim, r.Verdict, verb)
		case claim == string(r.Claim):
			return r.Claim, nil
		}
	}
	if claim != "" {
		return "", fmt.Errorf("the claim %q was not checked in that run", claim)
	}
	return "", fmt.Errorf("no claim is broken in that run: there is nothing to %s; read its logs with: %s",
		verb, textfmt.Command(results.CommandWith("logs", run.Path)))
}

// shrunk shows the progress of shrinking.
func (t *teller) shrunk(s experiment.Shrunk) {
	t.ongoing(time.Now(), fmt.Sprintf("shrinking: %s; the smallest has %s and %s, and lasts %s", textfmt.Plural(s.Runs, "run"),
		textfmt.Plural(s.Ops, "operation"), textfmt.Plural(s.Faults, "fault"), textfmt.Span(s.Spec.Duration())))
}
