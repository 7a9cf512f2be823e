package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

const replayHelp = `Repeat a simulated run from its directory, and compare the histories.

One build of assay always produces the same history. A different build may not,
because the store, the simulator or a workload may have changed. Replay then
reports the difference and checks the new history. In the simulator, the
build that recorded the run rejects programs that have changed since. A stored
history that was truncated or edited is an error.

In place of DIR, the JSON file of a regression case runs that case with the
present programs and prints its report.

Exit status: 0 held, 1 broken, 2 unknown, 3 if the run failed or one build
produced two different histories.`

type replayFlags struct{ quiet, asJSON bool }

// replayResult is the output of replay --json.
type replayResult struct {
	Path    string           `json:"path"`
	Verdict checkers.Verdict `json:"verdict"`
	Hash    string           `json:"history_hash"`
	// Same reports whether the history is the stored one. It is absent for a regression case.
	Same *bool `json:"same_history,omitempty"`
	// Note describes how the history compares with the stored one.
	Note    string            `json:"note,omitempty"`
	Results []checkers.Result `json:"results"`
}

func (p *Program) replayCommand() *cobra.Command {
	var f replayFlags
	c := &cobra.Command{
		Use:     "replay DIR",
		Short:   "repeat a simulated run and compare the histories",
		Long:    replayHelp,
		Example: "  assay replay results/runs/sim-SETTING-partition-1",
		Args:    cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if isJSONFile(args[0]) {
				return p.replayCase(c.Context(), args[0], f)
			}
			before, err := results.Load(args[0])
			if err != nil {
				return err
			}
			if !experiment.Simulated(before.Test.World) {
				return fmt.Errorf("%s ran in the %s world, and only simulated runs can be replayed; run the same test again with: %s",
					args[0], before.Test.World, before.Test.ReplayCommand())
			}
			if before.Verdicts == nil || before.Verdicts.HistoryHash == "" {
				return fmt.Errorf("%s was not finished, so there is nothing to compare with", args[0])
			}
			if err := unchanged(args[0], before); err != nil {
				return err
			}
			spec, err := p.storedSpec(before)
			if err != nil {
				return err
			}
			return replay(c.Context(), before, spec, f)
		},
	}
	outputFlags(c.Flags(), &f.asJSON, &f.quiet, "the result")
	return c
}

// replay runs the spec of a stored run, and reports how the result compares.
func replay(ctx context.Context, before *results.Run, spec experiment.Spec, f replayFlags) error {
	sameBuild := before.Test.Assay == results.ThisBuild()
	say := newTeller(ctx, os.Stderr, f.quiet || f.asJSON)
	say.update(fmt.Sprintf("starting %s", textfmt.Plural(spec.Nodes, "node")))
	out, err := experiment.Execute(ctx, spec, experiment.Options{Progress: say.snapshot, Building: say.doing})
	if err != nil {
		say.end()
		return sameAgain(before, err)
	}
	same, divergence := before.Verdicts.Judged(out.Run.History), ""
	if !same && (experiment.WorldNamed(spec.World).Compiled || !sameBuild) {
		say.update("the history differs: running twice more to check determinism")
		_, divergence, err = experiment.Twice(ctx, spec, experiment.Options{})
	}
	say.end()
	if err != nil {
		return err
	}
	conclude := func(says string, hints ...hint) error {
		if f.asJSON {
			return printIndented(os.Stdout, replayResult{before.Path, out.Verdict, out.Hash, &same, says, out.Results})
		}
		return answer(os.Stdout, says, hints...)
	}
	ops := textfmt.Plural(len(out.Run.History.Ops), "operation")
	if same {
		says := fmt.Sprintf("%s: the same history, %s (%.16s): %s", before.Path, ops, before.Verdicts.HistoryHash, out.Verdict)
		return exit(out.Verdict, conclude(says, hint{"Page", filepath.Join(before.Path, "index.html")}))
	}
	says := fmt.Sprintf("%s: a different history (%.16s, was %.16s)", before.Path, out.Hash, before.Verdicts.HistoryHash)
	anew := hint{"Run it again", before.Test.ReplayCommand()}
	switch {
	case divergence != "":
		says += "; two runs of this build also differ, which is a bug in assay, first in " + divergence
		return ended(results.ExitFailed, conclude(says, anew))
	case sameBuild:
		says += " from the build that recorded it"
		if before.Test.SubjectFile != "" {
			says += ". If the subject file reads environment variables, give them the values that they had in that run."
		}
		return ended(results.ExitFailed, conclude(says, anew))
	}
	says += fmt.Sprintf(": it was recorded by another build (%s; this is %s). The new history was checked, %s: %s (recorded: %s).",
		textfmt.Printable(before.Test.Assay.String()), results.ThisBuild(), ops, out.Verdict, before.Verdicts.Verdict)
	var hints []hint
	for _, r := range out.Broken() {
		hints = append(hints, hint{"Broken", textfmt.Printable(fmt.Sprintf("%s: %s", r.Claim, r.Reason))})
	}
	if len(hints) == 0 && before.Verdicts.Verdict == checkers.Broken {
		says += " This does not prove that the bug is fixed."
		hints = append(hints, rerunHint(before.Path))
	}
	stored := hint{"Check the stored history", textfmt.Command(results.CommandWith("check", before.Path))}
	return exit(out.Verdict, conclude(says, append(hints, stored, anew)...))
}

// sameAgain suggests a remedy for a run that cannot be replayed because its programs have changed.
func sameAgain(run *results.Run, err error) error {
	if !errors.Is(err, experiment.ErrPrograms) {
		return err
	}
	anew := "Or run the test again:\n  " + run.Test.ReplayCommand()
	if slices.Contains(run.Test.Replay, "replay") { // that command would fail too
		anew = "Or run the original test again."
	}
	if results.Broken(run) != nil {
		anew = "Or measure whether the failure recurs:\n  " + rerunHint(run.Path).text
	}
	return fmt.Errorf("%w.\nTo repeat %s, restore the sources that it was built from.\n%s", err, run.Path, anew)
}

// unchanged reports whether the stored history is the one that was checked.
func unchanged(name string, run *results.Run) error {
	h := run.History
	if h == nil {
		return fmt.Errorf("%s has no history, although it had one when it was checked", name)
	}
	if run.Verdicts.Judged(h) {
		return nil
	}
	if h.Cut != nil {
		return fmt.Errorf("%s: the stored history is truncated after %d operations: %w", name, len(h.Ops), h.Cut)
	}
	return fmt.Errorf("%s: the stored history is not the one that was checked", name)
}

// storedSpec returns the spec of a run that was read from its directory. An error names the
// file.
func (p *Program) storedSpec(run *results.Run) (experiment.Spec, error) {
	of, err := p.subjectsOf(run)
	if err != nil {
		return experiment.Spec{}, err
	}
	s, err := experiment.FromRecord(run.Test, of)
	if run.Test.Assay != results.ThisBuild() {
		s.Programs = results.Programs{} // they contain assay, so every upgrade changes them
	}
	return s, rangecheck.InFile(filepath.Join(run.Path, "test.json"), err)
}
