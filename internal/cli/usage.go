package cli

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// everything is the last argument of a help command that lists the rare commands and flags too.
const everything = "all"

// tasks groups the commands. The short help describes the common ones, and only names the others.
var tasks = []struct{ heading, common, rare string }{
	{"Test a store", "run matrix nightly hunt", "merge"},
	{"Investigate a failure", "serve logs shrink explain rerun", "replay inspect compare bisect"},
	{"Use your own system or history", "init check", "faults convert"},
	{"Break a store by hand", "cluster", "node members"},
}

// usage returns a command's help: its purpose, examples, commands and flags, and then the rest of its description.
func usage(c *cobra.Command, all bool) string {
	if c.IsAdditionalHelpTopicCommand() {
		return strings.TrimSpace(c.Long) + "\n"
	}
	var forms string
	if c.Runnable() {
		forms = "  " + c.UseLine() + "\n"
	}
	if c.HasAvailableSubCommands() {
		forms += "  " + c.CommandPath() + " COMMAND\n"
	}
	purpose, details, _ := strings.Cut(strings.TrimSpace(cmp.Or(c.Long, c.Short)), "\n\n")
	parts := []string{section("Usage", forms), purpose, section("Examples", c.Example)}
	if c.HasParent() {
		parts = append(parts, section("Commands", commandRows(c, commandNames(c))))
	} else {
		parts = append(parts, rootSections(c, all)...)
	}
	if all || c.HasParent() {
		parts = append(parts, flagSections(c, all)...)
	}
	parts = xslices.Without(append(parts, details), "")
	return strings.Join(parts, "\n\n") + "\n"
}

// section returns rows under a heading, or "" if there are none.
func section(heading, rows string) string {
	if rows == "" {
		return ""
	}
	return heading + ":\n" + strings.TrimRight(rows, "\n")
}

func helpRow(name, about string) string { return fmt.Sprintf("  %-10s  %s\n", name, about) }

func nameList(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return textfmt.Wrap(helpWidth, "  ", "  ", strings.Join(names, ", "))
}

// commandRows describes those of the named subcommands that the program has.
func commandRows(c *cobra.Command, names []string) string {
	var b strings.Builder
	for _, name := range names {
		if i := slices.IndexFunc(c.Commands(), func(sub *cobra.Command) bool { return sub.Name() == name }); i >= 0 {
			b.WriteString(helpRow(name, c.Commands()[i].Short))
		}
	}
	return b.String()
}

// rootSections lists the commands by task, and the topics.
func rootSections(root *cobra.Command, all bool) (sections []string) {
	others := commandNames(root)
	for _, t := range tasks {
		names := strings.Fields(t.common)
		if all {
			names = append(names, strings.Fields(t.rare)...)
		}
		sections = append(sections, section(t.heading, commandRows(root, names)))
		others = xslices.Without(others, names...)
	}
	names, rows := topicRows(root)
	if all {
		return append(sections, section("Other commands", commandRows(root, others)),
			section("Topics for the command help", rows))
	}
	return append(sections, section(`More commands, which "help all" describes`, nameList(others)),
		section("Topics for the command help", nameList(names)))
}

func topicRows(root *cobra.Command) (names []string, rows string) {
	names = slices.Sorted(maps.Keys(topics))
	for _, name := range names {
		rows += helpRow(name, topics[name].about)
	}
	for _, sub := range root.Commands() {
		if sub.IsAdditionalHelpTopicCommand() {
			names, rows = append(names, sub.Name()), rows+helpRow(sub.Name(), sub.Short)
		}
	}
	return names, rows
}

// flagSections lists the common flags, and then either the others or the command that lists them.
func flagSections(c *cobra.Command, all bool) []string {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.AddFlagSet(c.LocalFlags())
	flags.AddFlagSet(c.InheritedFlags())
	names := flagTable[c.Name()].common
	if names == "" {
		shown := func(f *pflag.Flag) bool { return all || c.Root().PersistentFlags().Lookup(f.Name) == nil }
		return []string{section("Flags", flagUsages(flags, shown))}
	}
	common := pflag.NewFlagSet("", pflag.ContinueOnError)
	common.SortFlags = false
	for name := range strings.FieldsSeq(names) {
		if f := flags.Lookup(name); f != nil { // not every program has --subject and --file
			common.AddFlag(f)
		}
	}
	first := section("Flags", flagUsages(common, func(*pflag.Flag) bool { return true }))
	if !all {
		return []string{first, fmt.Sprintf(`"help %s %s" lists the other flags.`, c.Name(), everything)}
	}
	others := flagUsages(flags, func(f *pflag.Flag) bool { return common.Lookup(f.Name) == nil })
	return []string{first, section("Other flags", others),
		section("Flags of run that also apply", nameList(borrowedFlags(c)))}
}

// borrowedFlags names the flags that c shares with run, and hides because their defaults differ.
func borrowedFlags(c *cobra.Command) (names []string) {
	run, _, _ := c.Root().Find([]string{"run"}) // every program has it
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if shared := run.Flags().Lookup(f.Name); f.Hidden && shared != nil && !shared.Hidden {
			names = append(names, "--"+f.Name)
		}
	})
	return names
}

// AddFlagTopic lists the named flags of c under "help COMMAND TOPIC".
func AddFlagTopic(c *cobra.Command, topic, heading string, names ...string) {
	list := flagUsages(c.Flags(), func(f *pflag.Flag) bool { return slices.Contains(names, f.Name) })
	c.AddCommand(&cobra.Command{Use: topic, Long: heading + "\n\n" + list})
}
