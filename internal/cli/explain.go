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
	"github.com/assay-chaos/assay/internal/cli/gctuning"
	"github.com/assay-chaos/assay/internal/diagnose/explain"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

const explainHelp = `Find when the failure of a simulated run was decided, and the code involved.

In the simulator it first follows the bytes behind a lost write, a stale
value after a restart, or a node that does not start again: the writes, syncs,
renames and truncations, the fault, and the reads of recovery, each with its
call site. With --runs 1 it does little else.

A continuation repeats the run up to a fork, and goes on with another seed.
Active faults end as planned, and no new fault begins. The share of
continuations that break the same claim with the same code rises with the time
of the fork. The command searches for the window of that rise, and lists the
faults, log lines and messages in it.

Unless a fault damaged the bytes, it also lists the functions that failing
continuations ran significantly more than passing ones. That is a hint: code
that reacts to the bug can rank higher than the bug.

The result is saved as explanation.json and added to the run's page. The search
ends early when more continuations would add little; Ctrl-C prints the result
so far. With --runs alone, the result is the same on every machine, and at most
four continuations run at a time.

Exit status: 0 if a window was found, 2 if not, 3 if the run cannot be repeated.`

func (p *Program) explainCommand() *cobra.Command {
	k := explanation{program: p}
	c := &cobra.Command{
		Use:   "explain DIR",
		Short: "find the moment and the code that led to a simulated failure",
		Long:  explainHelp,
		Example: `  assay explain results/runs/sim-majority-lww-3-2-2-clock-3
  assay explain --runs 200 --json runs/sim-majority-lww-3-2-2-clock-3`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if k.Runs > 0 && !c.Flags().Changed("for") {
				k.Time = 0
			}
			return k.run(c.Context(), args[0])
		},
	}
	f := c.Flags()
	f.StringVar(&k.claim, "claims", "", "the one broken `claim` to explain (default: the most serious)")
	f.DurationVar(&k.Time, "for", explain.DefaultTime, "time limit, without the time to build programs")
	f.IntVar(&k.Runs, "runs", 0, "limit the number of continuations instead of the time")
	f.IntVar(&k.Jobs, "jobs", 0, "runs at a time (default: one per processor)")
	outputFlags(f, &k.asJSON, &k.quiet, "the result")
	return c
}

// explanation is one invocation of assay explain.
type explanation struct {
	explain.Options
	program       *Program
	claim         string
	asJSON, quiet bool
}

func (k *explanation) run(ctx context.Context, path string) error {
	if k.Time < 0 || k.Runs < 0 || k.Jobs < 0 {
		return errors.New("--for, --runs and --jobs must not be negative")
	}
	if k.Time == 0 && k.Runs == 0 {
		return errors.New("the search needs a limit: set --for or --runs above 0")
	}
	run, err := results.Load(path)
	if err != nil {
		return err
	}
	if !experiment.Simulated(run.Test.World) {
		return fmt.Errorf("%s ran in the %s world, and only simulated runs can be explained; read its logs with: %s",
			path, textfmt.Printable(run.Test.World), textfmt.Command(results.CommandWith("logs", path)))
	}
	if k.Claim, err = brokenClaim(run, k.claim, "explain"); err != nil {
		return err
	}
	if command := results.GoTestCommand(run, "explain"); command != nil && run.Test.SubjectFile == "" {
		return fmt.Errorf("a test made %s, so explain it with: %s", path, textfmt.Command(command))
	}
	if err := unchanged(path, run); err != nil {
		return err
	}
	spec, err := k.program.storedSpec(run)
	if err != nil {
		return err
	}
	say := newTeller(ctx, os.Stderr, k.quiet || k.asJSON)
	defer say.end()
	defer gctuning.LetWait()()
	k.Execution.Building, k.Progress = say.doing, say.explaining
	e, err := explain.Run(ctx, run, spec, k.Options)
	if errors.Is(err, explain.ErrChanged) && run.Test.Assay != results.ThisBuild() {
		if run, err = k.recordAgain(ctx, run, spec); err != nil {
			return err
		}
		e, err = explain.Run(ctx, run, spec, k.Options)
	}
	say.end()
	if errors.Is(err, explain.ErrChanged) {
		return fmt.Errorf("%s: %w; compare them with: %s", path, err, textfmt.Command(results.CommandWith("replay", run.Path)))
	}
	if err != nil {
		return sameAgain(run, err)
	}
	code := results.ExitHeld
	if e.Window == nil {
		code = results.ExitUnknown
	}
	if e.Interrupted {
		code = results.ExitInterrupted
	}
	unsaved := explain.Save(run, e)
	return ended(code, errors.Join(k.print(run, unsaved == nil), unsaved))
}

// recordAgain saves a run of another build beside the original, since its history is different now.
func (k *explanation) recordAgain(ctx context.Context, old *results.Run, spec experiment.Spec) (*results.Run, error) {
	dir, err := results.Create(filepath.Join(old.Path, ".."), spec.Name())
	if err != nil {
		return nil, err
	}
	out, err := experiment.Execute(ctx, spec,
		experiment.Options{Dir: dir, Building: k.Execution.Building, Replay: results.CommandWith("replay", dir.Path())})
	if err != nil {
		return nil, err
	}
	changed := fmt.Sprintf("%s was recorded by another build (%s) and now has a different history, saved in %s",
		old.Path, textfmt.Printable(old.Test.Assay.String()), dir.Path())
	if out.Result(k.Claim).Verdict != checkers.Broken {
		return nil, fmt.Errorf("%s; it does not break %s, so there is nothing to explain", changed, k.Claim)
	}
	complain(fmt.Errorf("%s; the new history is explained", changed))
	return results.Load(dir.Path())
}

func (k *explanation) print(run *results.Run, saved bool) error {
	if k.asJSON {
		return printIndented(os.Stdout, run.Explanation)
	}
	if err := show(os.Stdout, results.ExplanationStory(run.Explanation)+"\n"); err != nil {
		return err
	}
	var hints []hint
	if w := run.Explanation.Window; w != nil {
		logs := results.CommandWith("logs", run.Path, "--from", w.From.String(), "--to", (w.To + time.Second).String())
		hints = append(hints, hint{"Logs", textfmt.Command(logs)})
	}
	if saved {
		hints = append(hints, hint{"Page", filepath.Join(run.Path, rundir.PageFile)})
	}
	return answer(os.Stdout, "", hints...)
}

// explaining reports the progress of an explanation.
func (t *teller) explaining(p explain.Progress) {
	text := "replaying the run"
	switch {
	case p.Ranking:
		text = textfmt.Plural(p.Runs, "continuation") + "; comparing their code"
	case p.Runs > 0:
		text = fmt.Sprintf("%s; window %s–%s s",
			textfmt.Plural(p.Runs, "continuation"), textfmt.Seconds(int64(p.From), 3), textfmt.Seconds(int64(p.To), 3))
	}
	if t.screen == nil {
		t.ongoing(time.Now(), text)
		return
	}
	t.part(p.Done, text)
}
