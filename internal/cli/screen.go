package cli

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// columns returns how wide the terminal is that somebody writes to, and false if it is none, or
// one that can only print lines.
func columns(w io.Writer) (int, bool) {
	f, ok := w.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) || os.Getenv("TERM") == "dumb" {
		return textfmt.Width, false
	}
	width, _, err := term.GetSize(int(f.Fd()))
	if err != nil || width < narrowest {
		return textfmt.Width, true
	}
	return width, true
}

// lineWidth is the width for sentences that stay one line elsewhere, for programs to search.
func lineWidth(w io.Writer) int {
	if width, terminal := columns(w); terminal {
		return width
	}
	return math.MaxInt32
}

// narrowest is a terminal that text is fitted to. One of 0 columns does not know its size.
const narrowest = 20

// clearLine removes from a terminal what stands in the cursor's line.
const clearLine = "\r\x1b[K"

// complain tells what went wrong, or what else one should know.
func complain(err error) {
	text := "assay: " + err.Error()
	if width, terminal := columns(os.Stderr); terminal {
		fmt.Fprint(os.Stderr, clearLine+textfmt.Terminal(textfmt.Fold(text, width)))
		return
	}
	fmt.Fprintln(os.Stderr, textfmt.Terminal(text))
}

// hint is a line below an answer: where to look, or what to type next.
type hint struct{ label, text string }

// answer is how a command ends: what came of it, in a sentence with its counts, if nothing
// has said it yet, and hints, which are never broken, since they are to be copied.
func answer(w io.Writer, sentence string, hints ...hint) error {
	var b strings.Builder
	if sentence != "" {
		b.WriteString(textfmt.Wrap(lineWidth(w), "", "  ", sentence))
	}
	for _, h := range hints {
		fmt.Fprintf(&b, "%-15s %s\n", h.label+":", textfmt.Printable(h.text))
	}
	return show(w, b.String())
}

// show prints text for people, in colours where w takes them.
func show(w io.Writer, text string) error {
	text = textfmt.Terminal(text)
	if _, terminal := columns(w); textfmt.Colored(terminal) {
		text = textfmt.Color(text)
	}
	_, err := io.WriteString(w, text)
	return err
}

// colorFlag is --color. What it says the environment says from then on, which is asked
// wherever something is printed.
type colorFlag struct{ when string }

func (c *colorFlag) String() string { return c.when }
func (*colorFlag) Type() string     { return "auto|always|never" }

func (c *colorFlag) Set(when string) error {
	c.when = when
	switch when {
	case "auto":
		return nil
	case "always":
		return errors.Join(os.Unsetenv("NO_COLOR"), os.Setenv("CLICOLOR_FORCE", "1"))
	case "never":
		return os.Setenv("NO_COLOR", "1")
	}
	return textfmt.Unknown("choice", when, strings.Split(c.Type(), "|"))
}

// helpWidth is the most that help takes of a terminal.
const helpWidth = 80

// usage is the end of a command's help: how it is called, what is below it, and its flags.
func usage(c *cobra.Command) error {
	var b strings.Builder
	b.WriteString("Usage:\n")
	if c.Runnable() {
		fmt.Fprintf(&b, "  %s\n", c.UseLine())
	}
	if c.HasAvailableSubCommands() {
		fmt.Fprintf(&b, "  %s COMMAND\n\nCommands (COMMAND --help says more):\n", c.CommandPath())
		for _, sub := range c.Commands() {
			if sub.IsAvailableCommand() {
				fmt.Fprintf(&b, "  %-*s  %s\n", sub.NamePadding(), sub.Name(), sub.Short)
			}
		}
	}
	if c.HasExample() {
		fmt.Fprintf(&b, "\nExamples:\n%s\n", c.Example)
	}
	if c.HasAvailableLocalFlags() {
		fmt.Fprintf(&b, "\nFlags:\n%s", c.LocalFlags().FlagUsages())
	}
	if c.HasAvailableInheritedFlags() {
		fmt.Fprintf(&b, "\nCommon flags:\n%s", c.InheritedFlags().FlagUsages())
	}
	_, err := io.WriteString(c.OutOrStderr(), b.String())
	return err
}

// loading are the commands that load the script for a shell: now, and in every shell that is
// started later.
var loading = map[string][]string{
	"bash":       {"source <(assay completion bash)", "assay completion bash > /etc/bash_completion.d/assay"},
	"zsh":        {"source <(assay completion zsh)", `assay completion zsh > "${fpath[1]}/_assay"`},
	"fish":       {"assay completion fish | source", "assay completion fish > ~/.config/fish/completions/assay.fish"},
	"powershell": {"assay completion powershell | Out-String | Invoke-Expression", "assay completion powershell >> $PROFILE"},
}

// beside is what else a shell needs.
var beside = map[string]string{
	"bash": " It needs the\npackage bash-completion.",
	"zsh":  " It needs\ncompinit: autoload -U compinit; compinit.",
}

// nameCobras says in words like those of the others what the commands do that Cobra brings.
func nameCobras(root *cobra.Command) {
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, c := range root.Commands() {
		switch c.Name() {
		case "help":
			c.Short, c.Long = "explain a command", "Explain a command, as its --help does."
			explain := c.Run
			c.Run, c.RunE = nil, func(c *cobra.Command, args []string) error {
				if found, _, err := root.Find(args); err != nil || len(args) > 0 && found == root {
					return textfmt.Unknown("command", args[0], commandNames(root))
				}
				explain(c, args)
				return nil
			}
		case "completion":
			c.Short, c.Long = "print what a shell needs to complete commands", "Print what a shell needs to complete commands, flags and their values."
			var shells []string
			for _, shell := range c.Commands() {
				shell.Short = "the script for " + shell.Name()
				shell.Long, shell.Example = "Print what "+shell.Name()+" needs to complete commands, flags and their values."+beside[shell.Name()], ""
				for _, to := range loading[shell.Name()] {
					shell.Example += strings.ReplaceAll("  "+to+"\n", "assay", root.Name())
				}
				shell.Example = strings.TrimSuffix(shell.Example, "\n")
				if f := shell.Flags().Lookup("no-descriptions"); f != nil {
					f.Usage = "offer the words without what they mean"
				}
				shells = append(shells, shell.Name())
			}
			c.Args = cobra.ArbitraryArgs
			c.RunE = func(c *cobra.Command, args []string) error {
				if len(args) == 0 {
					return c.Help()
				}
				return textfmt.Unknown("shell", args[0], shells)
			}
		}
	}
}

// foldHelp fits the help of all commands to the terminal.
func foldHelp(root *cobra.Command) {
	help := root.HelpFunc()
	root.SetHelpFunc(func(c *cobra.Command, args []string) {
		out := c.OutOrStdout()
		var b strings.Builder
		c.SetOut(&b)
		help(c, args)
		c.SetOut(out)
		width, _ := columns(out)
		fmt.Fprint(out, textfmt.Fold(b.String(), min(width, helpWidth)))
	})
}
