package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// loading has the commands that load a shell's completion script: once, and permanently.
var loading = map[string][]string{
	"bash":       {"source <(assay completion bash)", "assay completion bash > /etc/bash_completion.d/assay"},
	"zsh":        {"source <(assay completion zsh)", `assay completion zsh > "${fpath[1]}/_assay"`},
	"fish":       {"assay completion fish | source", "assay completion fish > ~/.config/fish/completions/assay.fish"},
	"powershell": {"assay completion powershell | Out-String | Invoke-Expression", "assay completion powershell >> $PROFILE"},
}

// prerequisites says what else a shell needs.
var prerequisites = map[string]string{
	"bash": " It needs the package bash-completion.",
	"zsh":  " It needs compinit:\nautoload -U compinit; compinit.",
}

// addCompletionCommand adds Cobra's completion command, with help in the style of the other commands.
func addCompletionCommand(root *cobra.Command) {
	root.InitDefaultCompletionCmd()
	c, _, err := root.Find([]string{"completion"})
	if err != nil {
		panic(err) // it was just added
	}
	c.Short, c.Long = "print a shell completion script", "Print a script that lets a shell complete commands, flags and their values."
	c.Example = strings.ReplaceAll("  "+loading["bash"][0], "assay", root.Name())
	var shells []string
	for _, shell := range c.Commands() {
		shell.Short = "the script for " + shell.Name()
		shell.Long = "Print the completion script for " + shell.Name() + "." + prerequisites[shell.Name()]
		shell.Example = strings.ReplaceAll("  "+strings.Join(loading[shell.Name()], "\n  "), "assay", root.Name())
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
