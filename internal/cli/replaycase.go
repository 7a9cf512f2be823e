package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/decompress"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/subject"
)

// isJSONFile reports whether path names a regular file with the extension .json.
func isJSONFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && filepath.Ext(path) == ".json"
}

// readCase reads the file of a regression case.
func readCase(file string) (*campaign.Known, error) {
	t, err := results.ReadTest(file)
	if err == nil && len(t.Claims) == 0 {
		err = fmt.Errorf("%s is not a regression case: name such a file, or a run directory", file)
	}
	return &campaign.Known{Test: t, File: file}, err
}

// caseSpec returns the spec of a regression case, for the programs as they are built now.
func (p *Program) caseSpec(k *campaign.Known) (experiment.Spec, error) {
	if k.Test.SubjectFile != "" && !p.fromFile {
		return experiment.Spec{}, fmt.Errorf("%s is a case of the subject file %s: name that file with -f",
			k.File, textfmt.Printable(k.Test.SubjectFile))
	}
	of, err := subject.Named(p.Subjects, k.Test.Subject)
	if err != nil {
		return experiment.Spec{}, fmt.Errorf("%s: %w", k.File, err)
	}
	return k.Spec(of, campaign.RepeatableBudget)
}

// acceptCases lets the named commands take a regression case in place of a run directory.
func (p *Program) acceptCases(root *cobra.Command, names ...string) {
	for _, c := range root.Commands() {
		if !slices.Contains(names, c.Name()) {
			continue
		}
		run := c.RunE
		c.RunE = func(c *cobra.Command, args []string) (err error) {
			args = slices.Clone(args)
			for i := range args {
				if args[i], err = p.expandCase(c, args[i]); err != nil {
					return err
				}
			}
			return run(c, args)
		}
	}
}

// maxCaseSize keeps expandCase from reading a long history only to find that it is not a case.
const maxCaseSize = 4 << 20

// expandCase runs a regression case, which has a plan but no history, and returns the new run
// directory. It returns any other path unchanged.
func (p *Program) expandCase(c *cobra.Command, path string) (string, error) {
	if !isJSONFile(path) || filepath.Base(path) == rundir.TestFile || decompress.Size(path) > maxCaseSize {
		return path, nil
	}
	known, err := readCase(path)
	if err != nil {
		return path, nil // the command reports what is wrong with it
	}
	spec, err := p.caseSpec(known)
	if err != nil {
		return "", err
	}
	// The command may lack these flags.
	out, _ := c.Flags().GetString("out")
	quiet, _ := c.Flags().GetBool("quiet")
	say := newTeller(c.Context(), os.Stderr, quiet)
	o := campaign.SaveOptions{Root: cmp.Or(out, runsDir)}
	o.Run = experiment.Options{Progress: say.snapshot, Building: say.doing}
	if !experiment.Simulated(spec.World) { // a recipe may need several runs to fail
		o.Claim = known.Test.Claims[0]
	}
	saved, err := campaign.Save(c.Context(), spec, o)
	if say.end(); err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	note := fmt.Sprintf("%s is a regression case, and was run into %s", path, saved.Dir.Path())
	if change := known.Change(saved.Outcome.Hash); change != "" {
		note += "; " + change
	}
	return saved.Dir.Path(), answer(os.Stderr, textfmt.Printable(note)+".")
}

// replayCase runs a regression case with the programs as they are built now, and prints its report.
func (p *Program) replayCase(ctx context.Context, file string, f replayFlags) error {
	known, err := readCase(file)
	if err != nil {
		return err
	}
	spec, err := p.caseSpec(known)
	if err != nil {
		return err
	}
	say := newTeller(ctx, os.Stderr, f.quiet || f.asJSON)
	say.update("starting " + textfmt.Plural(spec.Nodes, "node"))
	again := append(append(results.CommandWith("replay"), spec.Subject.FileFlag()...), file)
	out, err := experiment.Execute(ctx, spec,
		experiment.Options{Progress: say.snapshot, Building: say.doing, Reported: true, Replay: again})
	if say.end(); err != nil {
		return err
	}
	if f.asJSON {
		result := replayResult{file, out.Verdict, out.Hash, nil, known.Change(out.Hash), out.Results}
		return exit(out.Verdict, printIndented(os.Stdout, result))
	}
	err = show(os.Stdout, out.Story())
	if change := known.Change(out.Hash); change != "" {
		err = errors.Join(err, answer(os.Stdout, fmt.Sprintf("%s: %s.", file, change)))
	}
	if out.Verdict != checkers.Broken {
		err = errors.Join(err, answer(os.Stdout, "A passing case does not prove that the bug is fixed."))
	}
	return exit(out.Verdict, err)
}
