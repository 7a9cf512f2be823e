package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/subject"
)

var (
	// campaignCommands test a subject, and storedCommands read runs of one.
	campaignCommands = []string{"run", "matrix", "hunt", "nightly", "faults", "cluster"}
	storedCommands   = []string{"replay", "inspect", "rerun", "shrink", "explain", "check", "merge", "help"}
)

// defaultFile is the subject file that assay init writes.
const defaultFile = "assay.yaml"

// addFileFlag adds -f to the commands that use a subject. [Program.useFile] has read it already.
func (p *Program) addFileFlag(root *cobra.Command) {
	for _, c := range root.Commands() {
		if p.Load != nil && slices.Contains(slices.Concat(campaignCommands, storedCommands), c.Name()) {
			c.Flags().StringP("file", "f", "", "subject `file` that describes the system; see init")
			if world := c.Flags().Lookup("world"); world != nil && world.DefValue != "" && !p.fromFile {
				world.Usage += " (default: " + world.DefValue + "; with -f, the file's first world)"
				world.DefValue = ""
			}
		}
	}
}

type loadFunc = func(path string) (*subject.Subject, error)

// loadUntil returns a function that abandons loading when ctx ends. Loading may block, as on a
// pipe, and leaves nothing to clean up.
func loadUntil(ctx context.Context, load loadFunc) loadFunc {
	return func(path string) (*subject.Subject, error) {
		var s *subject.Subject
		if err := interruptible(ctx, func() (err error) { s, err = load(path); return err }); err != nil {
			return nil, plain(ctx, err)
		}
		return s, nil
	}
}

// useFile replaces the program's subjects with that of the flag -f. The defaults and the help of
// every command depend on the subject, so this precedes the parsing of the other flags.
func (p *Program) useFile(args []string) error {
	if p.Load == nil {
		return nil
	}
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	flags.SetOutput(io.Discard)
	files, help := flags.StringArrayP("file", "f", nil, ""), flags.BoolP("help", "h", false, "")
	if flags.Parse(args) != nil {
		return nil // the command reports it
	}
	switch {
	case len(*files) > 1:
		return errors.New("-f is given more than once: a command tests one subject file")
	case len(*files) == 1 && (*files)[0] != "":
		s, err := p.Load((*files)[0])
		if err == nil {
			p.Subjects, p.fromFile = []*subject.Subject{s}, true
		}
		return err
	}
	if _, err := os.Stat(defaultFile); err == nil && !*help && slices.Contains(campaignCommands, flags.Arg(0)) {
		fmt.Fprintf(os.Stderr, "testing %s; to test the system in %s, add -f %[2]s\n", p.Subjects[0].Name, defaultFile)
	}
	return nil
}

// subjectsOf returns the subjects among which a stored run has its own. Unless the user names a
// subject file, that is the one in the run directory.
func (p *Program) subjectsOf(run *results.Run) ([]*subject.Subject, error) {
	name := run.Test.SubjectFile
	if name == "" || p.Load == nil || p.fromFile {
		return p.Subjects, nil
	}
	if !filepath.IsLocal(name) {
		return nil, fmt.Errorf("%s names the subject file %q, which is outside the run directory", run.Path, name)
	}
	s, err := p.Load(filepath.Join(run.Path, rundir.SubjectDir, name))
	return []*subject.Subject{s}, err
}
