package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"
)

// helpPrinter returns a function that prints help in this process, which is cheaper than starting the command.
func helpPrinter(t *testing.T) func(args ...string) string {
	return func(args ...string) string {
		var out strings.Builder
		root := program().Root()
		root.SetOut(&out)
		root.SetArgs(args)
		require.NoError(t, root.ExecuteContext(t.Context()))
		return out.String()
	}
}

func TestHelpIsShortAndStartsWithUsage(t *testing.T) {
	printHelp := helpPrinter(t)
	root := printHelp("help", "all")
	_, list, _ := strings.Cut(root, "\nTest a store:\n")
	commands, topics, found := strings.Cut(list, "\nTopics")
	require.True(t, found)
	topics, _, _ = strings.Cut(topics, "\nFlags:")
	names := regexp.MustCompile(`(?m)^  ([a-z]+)  `)
	require.Greater(t, len(names.FindAllString(commands, -1)), 10)
	for _, m := range names.FindAllStringSubmatch(commands, -1) {
		help := printHelp(m[1], "--help")
		require.True(t, strings.HasPrefix(help, "Usage:\n"), help)
		require.LessOrEqual(t, strings.Count(help, "\n"), 60, help)
		require.Contains(t, help, "\nExamples:\n")
	}
	for _, m := range names.FindAllStringSubmatch(topics, -1) {
		help := printHelp("help", m[1])
		require.NotEmpty(t, help)
		require.NotContains(t, help, "Usage:")
	}
}

func TestReplicationFlagsOfNodeHaveATopic(t *testing.T) {
	dir := t.TempDir()
	help, _, _ := assay(t, dir, "node", "--help")
	require.Contains(t, help, "assay help node replication")
	require.NotContains(t, help, "--write-back")
	topic, _, code := assay(t, dir, "help", "node", "replication")
	require.Zero(t, code)
	require.Contains(t, topic, "--write-back")
	require.NotContains(t, topic, "--listen-peer")
}

func TestRareCommandsAndFlagsCanBeFound(t *testing.T) {
	help := helpPrinter(t)
	short, full := help("--help"), help("help", "all")
	require.Regexp(t, `^(.*\n){1,12}  run .*\n  matrix .*\n  nightly .*\n  hunt `, short)
	require.NotContains(t, help("run", "--help"), "--start-timeout")
	require.Contains(t, help("help", "hunt", "all"), "--keys")
	for _, c := range program().Root().Commands() {
		if !c.IsAvailableCommand() {
			continue
		}
		require.Contains(t, short, " "+c.Name())
		require.Contains(t, full, c.Short)
		common, all := help(c.Name(), "--help"), help("help", c.Name(), "all")
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				require.Contains(t, all, " --"+f.Name+" ")
				require.Regexp(t, " --"+f.Name+" |help "+c.Name()+" all", common)
			}
		})
	}
}
