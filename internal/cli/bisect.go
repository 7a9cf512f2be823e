package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/cli/bisect"
	"github.com/assay-chaos/assay/results"
)

const bisectHelp = `Find the commit that introduced a failure.

DIR is the directory of a hunt that broke a claim. Run the command inside this
program's module. At each commit it builds the program in a clone, runs the
failure, and then runs the whole hunt, because any change may move a bug to other
seeds. A commit is bad if the same claim breaks, and good if the hunt holds.
Other commits, such as those that do not build, are skipped.

Exit status: 0 the commit was found, 2 skipped commits leave several candidates,
3 the search failed, or --good or --bad is wrong.`

// bisection is one invocation of assay bisect.
type bisection struct {
	good, bad, pkg string
	args           []string // of the hunt
	claim          checkers.Claim
	failure        results.Test
	asJSON         bool
}

// bisectResult is the output of bisect --json.
type bisectResult struct {
	Claim checkers.Claim `json:"claim"`
	// Commits has the first bad commit, or several candidates if some were skipped.
	Commits []string `json:"commits"`
}

func bisectCommand() *cobra.Command {
	var b bisection
	c := &cobra.Command{
		Use:     "bisect DIR",
		Short:   "find the commit that introduced a hunt's failure",
		Long:    bisectHelp,
		Example: "  assay bisect results/runs/hunt/sim-SETTING-1 --good v1.2.0",
		Args:    cobra.ExactArgs(1),
		RunE:    func(c *cobra.Command, args []string) error { return b.run(c.Context(), args[0]) },
	}
	c.Flags().StringVar(&b.good, "good", "", "a commit without the failure")
	c.Flags().StringVar(&b.bad, "bad", "HEAD", "a later commit with the failure")
	c.Flags().StringVar(&b.pkg, "package", "", "the main package to build (default: that of this program)")
	c.Flags().BoolVar(&b.asJSON, "json", false, "print the result as JSON, and no progress")
	return c
}

func (b *bisection) run(ctx context.Context, dir string) error {
	if b.good == "" {
		return errors.New("--good is missing: give a commit without the failure, such as --good HEAD~20")
	}
	r, err := hunt.Load(dir)
	if err != nil {
		return err
	}
	found := r.Violations()
	if len(found) == 0 {
		return fmt.Errorf("the hunt in %s broke no claim: there is nothing to bisect", dir)
	}
	b.args, b.claim, b.failure = r.Args, found[0].Claim, found[0].Test
	b.failure.Claims = []checkers.Claim{b.claim}
	say := newTeller(ctx, os.Stderr, b.asJSON)
	suspects, err := bisect.Run(ctx, ".", b.good, b.bad, func(commit, dir string) bisect.Answer {
		say.update("hunting at " + textfmt.Printable(commit))
		is, err := b.judge(ctx, dir)
		if say.line("%-9s  %s", is, textfmt.Printable(commit)); err != nil {
			say.line("  %v", err)
		}
		return is
	})
	say.end()
	if err != nil {
		return err
	}
	code, text := results.ExitHeld, fmt.Sprintf("%s first breaks at %s", b.claim, suspects[0])
	if len(suspects) > 1 {
		code = results.ExitUnknown
		text = fmt.Sprintf("UNKNOWN: %s first breaks at one of: %s", b.claim, strings.Join(suspects, "; "))
	}
	if b.asJSON {
		return ended(code, printIndented(os.Stdout, bisectResult{b.claim, suspects}))
	}
	return ended(code, answer(os.Stdout, textfmt.Printable(text)))
}

// judge runs the hunt in a checkout. An error is the reason to skip the commit.
func (b *bisection) judge(ctx context.Context, checkout string) (bisect.Answer, error) {
	r, err := b.hunt(ctx, checkout)
	switch {
	case err != nil:
		return bisect.Skipped, err
	case r.Total().Claims[b.claim].Broken > 0, slices.ContainsFunc(r.Regressions, func(f hunt.Failure) bool { return f.Claim == b.claim }):
		return bisect.Bad, nil
	case r.ExitStatus() == results.ExitHeld:
		return bisect.Good, nil
	}
	return bisect.Skipped, fmt.Errorf("the verdict is %s, although %s was not broken", r.Word(), b.claim)
}

func (b *bisection) hunt(ctx context.Context, checkout string) (*hunt.Report, error) {
	out, err := os.MkdirTemp("", "assay-hunt-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(out)
	known, program, self := filepath.Join(out, "known"), filepath.Join(out, "program"), sources.Running()
	if _, err := hunt.WriteCase(known, b.failure); err != nil {
		return nil, err
	}
	call := func(name string, args ...[]string) error {
		cmd := exec.CommandContext(ctx, name, slices.Concat(args...)...)
		cmd.Dir = checkout
		if said, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("%s: %w: %s", args[0][0], err, textfmt.Clip(strings.TrimSpace(string(said)), 400))
		}
		return nil
	}
	if err := call("go", []string{"build", "-o", program}, self.Flags(), []string{cmp.Or(b.pkg, self.Package, ".")}); err != nil {
		return nil, err
	}
	failed := call(program, b.args, []string{"--quiet", "--keep-going=false", "--shard=0/1", "--shrink-time=0",
		"--known", known, "--out", out})
	reports, err := hunt.LoadAll(out)
	if err != nil || len(reports) == 0 {
		return nil, cmp.Or(err, failed, errors.New("the hunt left no report"))
	}
	return reports[0], nil
}
