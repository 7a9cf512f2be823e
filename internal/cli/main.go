// Package cli implements the assay command for the subjects of a [Program]. It parses flags and prints results;
// the packages under internal/run, internal/campaign and internal/diagnose do the work.
package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// Program configures the command for one main package.
type Program struct {
	// Subjects are the systems that can be tested. There is at least one, and the first is the default.
	Subjects []*subject.Subject
	// Commands are added to those of every program.
	Commands []*cobra.Command
	// Load, if not nil, reads a subject file, and enables the flag -f.
	Load func(path string) (*subject.Subject, error)

	fromFile bool // Subjects is the subject of -f
}

// Main runs the command. It does not return.
func (p *Program) Main() {
	// The real worlds start this binary as their agent.
	linked.AgentMain()
	crashLoudly()
	os.Exit(p.run(os.Args[1:]))
}

// run runs the command and returns its exit status.
func (p *Program) run(args []string) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	// A second Ctrl-C ends the process at once, and the agents clean up.
	go func() {
		<-ctx.Done()
		stop()
	}()
	if load := p.Load; load != nil {
		p.Load = loadUntil(ctx, load)
		defer func() { p.Load = load }()
	}
	err := p.useFile(args)
	if err == nil {
		err = p.validate()
	}
	if err == nil {
		root := p.Root()
		root.SetArgs(args)
		err = plain(ctx, misspelt(root, args, root.ExecuteContext(ctx)))
	}
	s := status{results.ExitFailed}
	switch {
	case err == nil:
		return results.ExitHeld
	case !errors.As(err, &s):
		complain(err)
	}
	if ctx.Err() != nil && s.code != results.ExitBroken {
		return results.ExitInterrupted
	}
	return s.code
}

// misspelt adds a suggestion to the error for an unknown command.
func misspelt(root *cobra.Command, args []string, err error) error {
	if err == nil {
		return nil
	}
	if _, _, unknown := root.Find(args); unknown == nil {
		return err
	}
	root.FParseErrWhitelist.UnknownFlags = true
	_ = root.ParseFlags(args) // only the first argument is needed
	if root.Flags().NArg() == 0 {
		return err
	}
	return textfmt.Unknown("command", root.Flags().Arg(0), commandNames(root))
}

func commandNames(root *cobra.Command) []string {
	return xslices.Map(xslices.Filter(root.Commands(), (*cobra.Command).IsAvailableCommand), (*cobra.Command).Name)
}

// validate checks the subjects before any command uses them.
func (p *Program) validate() error {
	if len(p.Subjects) == 0 {
		return errors.New("this program has no subject: pass one to assay.Main")
	}
	for i, s := range p.Subjects {
		if err := s.Validate(); err != nil {
			return err
		}
		if _, err := subject.Named(p.Subjects[:i], s.Name); err == nil {
			return fmt.Errorf("this program has two subjects named %s", s.Name)
		}
		if len(experiment.Worlds(s)) == 0 {
			return fmt.Errorf("subject %s runs in no world: a System must be a sim.System, a program.System or a docker.System", s.Name)
		}
		s.Beside = i > 0
	}
	return nil
}

// plain replaces a cancellation error with a message that the user interrupted the command.
func plain(ctx context.Context, err error) error {
	if errors.Is(err, context.Canceled) && ctx.Err() != nil {
		return errors.New(results.Interrupted)
	}
	return err
}

// status is an error that sets the exit status and prints nothing.
type status struct{ code int }

func (s status) Error() string { return fmt.Sprintf("exit status %d", s.code) }

// exit returns the error that ends a command with the status of a verdict, or nil if everything held. err is any
// additional failure.
func exit(v checkers.Verdict, err error) error { return ended(results.ExitStatus(v, nil), err) }

// ended is like exit, for an exit status. A broken claim keeps its status even if reporting it failed.
func ended(code int, err error) error {
	if err != nil {
		complain(err)
		if code != results.ExitBroken {
			code = results.ExitFailed
		}
	}
	if code != results.ExitHeld {
		return status{code}
	}
	return nil
}

const rootHelp = `assay runs a replicated store under faults, and checks its claims.

This program tests:
%s
Exit status: 0 held, 1 broken, 2 unknown (too little was tested, a fault had no
effect, or a budget ran out), 3 a run could not be carried out, 130 interrupted
before a claim was broken. Any other status is a crash of assay.`

// Root returns the root command.
func (p *Program) Root() *cobra.Command {
	var about strings.Builder
	for _, s := range p.Subjects {
		fmt.Fprintf(&about, "  %-16s %s\n", s.Name, oneLine(s.Doc))
	}
	program := results.Program()
	root := &cobra.Command{
		Use:              program[len(program)-1],
		Annotations:      map[string]string{cobra.CommandDisplayNameAnnotation: strings.Join(program, " ")},
		Short:            "chaos and linearizability tests for replicated stores",
		Long:             fmt.Sprintf(rootHelp, about.String()),
		Example:          p.example("  assay run --setting SETTING --nemesis partition,kill\n  assay matrix"),
		PersistentPreRun: func(c *cobra.Command, _ []string) { warnOfZeroReads(c.Flags()) },
		SilenceUsage:     true,
		SilenceErrors:    true,
		Version:          thisVersion().String(),
	}
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		return fmt.Errorf("%w (see %s --help)", flagError(c, err), c.CommandPath())
	})
	root.PersistentFlags().BoolP("help", "h", false, "print this help")
	root.Flags().BoolP("version", "v", false, "print the version")
	root.PersistentFlags().Var(&colorFlag{"auto"}, "color", "use colours; auto honours NO_COLOR")
	p.offer(root, root.PersistentFlags().Lookup("color"))
	root.AddCommand(p.runCommand(), p.matrixCommand(), p.nightlyCommand(), p.huntCommand(), p.mergeCommand(),
		p.logsCommand(), p.shrinkCommand(), p.explainCommand(), p.rerunCommand(), p.replayCommand(),
		p.inspectCommand(), bisectCommand(), compareCommand(), serveCommand(), p.checkCommand(), convertCommand(),
		p.faultsCommand(), cleanupCommand(), versionCommand())
	p.acceptCases(root, "check", "compare", "explain", "inspect", "logs", "rerun", "shrink")
	root.AddCommand(p.Commands...)
	root.AddCommand(checkTopics()...)
	p.finish(root.Commands())
	p.installHelp(root)
	p.addFileFlag(root)
	addCompletionCommand(root)
	return root
}

// finish adds the shared behaviour to commands and their subcommands.
func (p *Program) finish(commands []*cobra.Command) {
	for _, c := range commands {
		c.Example = p.example(c.Example)
		c.Flags().SetNormalizeFunc(renamedIn(c.Name()))
		if takes := c.Args; takes != nil {
			c.Args = func(c *cobra.Command, args []string) error {
				needed := slices.DeleteFunc(strings.Fields(c.Use)[1:], func(w string) bool { return w[0] == '[' })
				switch {
				case takes(c, args) == nil:
					return nil
				case len(args) < len(needed):
					return fmt.Errorf("%s is missing; usage: %s", strings.TrimSuffix(needed[len(args)], "…"), c.UseLine())
				}
				return fmt.Errorf("unexpected arguments %q; usage: %s", strings.Join(args, " "), c.UseLine())
			}
		}
		if c.Name() != "node" { // programs generate its flags, including empty ones
			c.Flags().VisitAll(func(f *pflag.Flag) { f.Value = strict{f.Value, c.Name(), f.Name} })
		}
		p.complete(c)
		p.finish(c.Commands())
	}
}

// example inserts the program's name and its strongest setting into a command's example.
func (p *Program) example(text string) string {
	if p.Load == nil { // the program has no -f
		needsFile := func(line string) bool { return strings.Contains(line, " -f ") }
		text = strings.Join(slices.DeleteFunc(strings.Split(text, "\n"), needsFile), "\n")
	}
	settings := p.Subjects[0].Names()
	text = strings.ReplaceAll(text, "SETTING", settings[len(settings)-1])
	return strings.ReplaceAll(text, "  assay ", "  "+strings.Join(results.Program(), " ")+" ")
}

// world returns the default world of the default subject.
func (p *Program) world() string { return experiment.Worlds(p.Subjects[0])[0] }

// subjectFlag adds --subject if there are several subjects. The empty name selects the first.
func (p *Program) subjectFlag(f *pflag.FlagSet) *string {
	name := new(string)
	if len(p.Subjects) > 1 {
		names := subjectNames(p.Subjects)
		f.StringVar(name, "subject", names[0], "the subject under test: "+strings.Join(names, ", "))
	}
	return name
}
