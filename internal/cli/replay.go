package cli

import (
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/internal/bound"
	"github.com/assay-chaos/assay/internal/words"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/results/subject"
)

const replayHelp = `Run a simulated run again, from its run directory, and say whether the history
is the same.

A stored history that is not the one that was judged, since it was cut off or
changed, is an error.

The same version of assay always gives the same history. Another version may
not: a change to the store, the simulator or a generator changes what happens.
In the world of programs these have to be built as they were then: others are
refused.

Exit status: that of the run's verdict (0 held, 1 broken, 2 unknown) if the
history is the same, 3 if it is not or the run failed.`

func (p *Program) replayCommand() *cobra.Command {
	var quiet bool
	c := &cobra.Command{
		Use:   "replay DIR",
		Short: "run a simulated run again and compare",
		Long:  replayHelp,
		Args:  cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			before, err := results.Load(args[0])
			if err != nil {
				return err
			}
			if !experiment.Simulated(before.Test.World) {
				return fmt.Errorf("%s is a run in the world %q: only simulated runs can be replayed; run the same test again with: %s",
					args[0], before.Test.World, before.Test.ReplayCommand())
			}
			if before.Verdicts == nil || before.Verdicts.HistoryHash == "" {
				return fmt.Errorf("%s was not finished, so there is nothing to compare with", args[0])
			}
			if err := unchanged(args[0], before); err != nil {
				return err
			}
			spec, err := storedSpec(before, p.Subjects)
			if err != nil {
				return err
			}
			say := newTeller(c.Context(), os.Stderr, quiet)
			say.update(fmt.Sprintf("starting %s", words.Plural(spec.Nodes, "node")))
			out, err := experiment.Execute(c.Context(), spec, experiment.Options{Progress: say.snapshot, Building: say.doing})
			if err != nil {
				say.end()
				return sameAgain(before, err)
			}
			first := ""
			if out.Hash != before.Verdicts.HistoryHash && spec.World == experiment.Program {
				say.update("another history: running it twice more, to see where runs part")
				_, first, err = experiment.Twice(c.Context(), spec, experiment.Options{})
			}
			say.end()
			if err != nil {
				return err
			}
			if out.Hash != before.Verdicts.HistoryHash {
				says := fmt.Sprintf("%s: another history (%.16s, was %.16s)", args[0], out.Hash, before.Verdicts.HistoryHash)
				if now := results.ThisBuild(); now != before.Test.Assay {
					says += fmt.Sprintf("; it was recorded by %s, this is %s", before.Test.Assay, now)
				}
				if first != "" {
					says += "; two runs differ now too, which is a fault of assay, and first in " + first
				}
				return ended(results.ExitFailed, answer(os.Stdout, says, hint{"Run it anew", before.Test.ReplayCommand()}))
			}
			says := fmt.Sprintf("%s: the same history, %s (%.16s): %s", args[0], words.Plural(len(out.Run.History.Ops), "operation"), out.Hash, out.Verdict)
			return exit(out.Verdict, answer(os.Stdout, says, hint{"Page", filepath.Join(args[0], "index.html")}))
		},
	}
	c.Flags().BoolVarP(&quiet, "quiet", "q", false, "print no progress")
	return c
}

// sameAgain says what to do where a run cannot be made again, since its programs are others.
func sameAgain(run *results.Run, err error) error {
	if !errors.Is(err, experiment.ErrPrograms) {
		return err
	}
	anew := "run the test anew with: " + run.Test.ReplayCommand()
	if slices.Contains(run.Test.Replay, "replay") { // which would be refused too
		anew = "run the test anew that this one was shrunk from"
	}
	return fmt.Errorf("%s: %w: check out what they were built from (it was recorded by %s), or %s", run.Path, err, run.Test.Assay, anew)
}

// unchanged says whether the stored history is the one that was judged.
func unchanged(name string, run *results.Run) error {
	h := run.History
	if h == nil {
		return fmt.Errorf("%s holds no history, and it had one when it was judged", name)
	}
	if sum := h.Hash(); hex.EncodeToString(sum[:]) == run.Verdicts.HistoryHash {
		return nil
	}
	if h.Cut != nil {
		return fmt.Errorf("%s: the stored history is short: it has %d operations, and %w", name, len(h.Ops), h.Cut)
	}
	return fmt.Errorf("%s: the stored history is not the one that was judged", name)
}

// storedSpec returns the spec of a run that was read from its directory. An error names the
// file.
func storedSpec(run *results.Run, of []*subject.Subject) (experiment.Spec, error) {
	s, err := experiment.FromRecord(run.Test, of)
	return s, bound.InFile(filepath.Join(run.Path, "test.json"), err)
}
