package cli

import (
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
)

// helpWidth is the greatest width of help.
const helpWidth = 80

// topic is a catalogue that "help NAME" prints.
type topic struct {
	about string
	text  func(*Program) string
}

var topics = map[string]topic{
	"settings":  {"the configurations for --setting", (*Program).settingHelp},
	"worlds":    {"the environments for --world", (*Program).worldHelp},
	"workloads": {"the client workloads for --workload", (*Program).workloadHelp},
	"faults":    {"the faults and timings for --nemesis", (*Program).faultHelp},
	"claims":    {"the claims for --claims", func(*Program) string { return "Claims for --claims:\n\n" + claimHelp() }},
	"requests":  {"the requests of a subject file's driver", func(*Program) string { return requestTopic }},
	"tuning":    {"further flags of run and hunt, for the load and the simulator", (*Program).tuningHelp},
}

const requestTopic = `The drivers http, redis and grpc have one table of requests. Only the notation differs:

  http     PUT /kv/{key} {value}
  redis    TABLE.PUT users {key} {value}
  grpc     kv.Store/Put {"key": "{key}", "value": "{value}"}

Requests:
  read, write, delete, local    registers; "read: none" if the store has none
  set                           add, remove, read and local of the store's own sets
  counter                       add, read and local of its own counters; amounts: one, positive or any

Placeholders:
  {key}, {keyint}, {keyuuid}    the key as a text, an integer or a UUID
  {value}                       the value, the element or the amount
  {session}                     the token of session-header or session-field

Replies:
  value                         the field with a read's result; set and counter have their own
  absent                        a pattern for the reply that a key has no value
  unchanged, unknown            patterns for failures that had no effect, or may have had one
  not-leader                    a pattern for the refusal of a follower

"init --schema" describes every key.
`

const faultTopic = `Faults for --nemesis: "all", or a list of KIND[:VARIANT][:OPTION]...[@WHEN],
such as kill:quick:majority,link:delay:50ms@5s. The command "faults" shows which
of them work in a given world.

%s
The seed chooses when a fault occurs, unless the entry has a timing:
  kill@2s               once every 2 s
  kill@5s-15s           from 5 s to 15 s of the fault phase
  kill@3x               three times
  kill@after=partition  while the nodes catch up after each partition
  power@boot            during the first start (also kill); step=N and
                        files=PATTERN select the file operation that it follows
The target "same" means the nodes of that fault, or of the previous entry. A role
means one of its nodes, and a size counts within it: kill:sentinel:majority. A
state, such as follower, is looked up when the fault begins.

One word of the list may limit how many nodes are faulty at a time: faulty=2,
survivable (as many as the setting tolerates) or beyond (more).

A comma in --nemesis means:
  run     every listed fault is injected into the same run
  hunt    each run has a random choice of the listed faults
  matrix  each entry is a separate mix; join the faults of one mix with +
`

// faultHelp ends with the roles, states and actions of the subjects that have any.
func (p *Program) faultHelp() string {
	text := fmt.Sprintf(faultTopic, nemesis.Help())
	for _, s := range p.Subjects {
		helpOf := func(setting string) string { return defaultCluster(s, setting).Help() }
		groups := xslices.GroupBy(s.Names(), helpOf)
		for _, settings := range groups {
			of := s.Name
			if len(groups) > 1 {
				of += " (" + strings.Join(settings, ", ") + ")"
			}
			if list := helpOf(settings[0]); list != "" {
				text += "\nTargets and actions of " + of + ":\n" + list
			}
		}
	}
	return text
}

// defaultCluster describes one of a subject's settings at the size that a run has by default.
func defaultCluster(of *subject.Subject, setting string) nemesis.Cluster {
	s := experiment.Default(of, experiment.Sim)
	s.Setting = setting
	set, _ := of.Setting(setting)
	return set.Cluster(s.DefaultNodes())
}

func (p *Program) tuningHelp() string {
	s := experiment.Default(p.Subjects[0], p.world())
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	s.Flags(flags)
	return "Further flags of run and hunt:\n\n" +
		flagUsages(flags, func(f *pflag.Flag) bool { return slices.Contains(experiment.Tuning.Flags(), f.Name) })
}

func flagUsages(all *pflag.FlagSet, keep func(*pflag.Flag) bool) string {
	kept := pflag.NewFlagSet("", pflag.ContinueOnError)
	kept.SortFlags = all.SortFlags
	all.VisitAll(func(f *pflag.Flag) {
		if keep(f) {
			kept.AddFlag(withoutBoolValues(f))
		}
	})
	// pflag does not recognize the zero values of our own flag types.
	text := strings.NewReplacer(" (default 0s)", "", " (default [])", "").Replace(kept.FlagUsages())
	return secondDefault.ReplaceAllString(text, "$1")
}

// withoutBoolValues returns a flag to whose name pflag does not append [=true|false]. That would make
// the list too wide, and appear only on the flags that are not wrapped in [strict].
func withoutBoolValues(f *pflag.Flag) *pflag.Flag {
	if f.Value.Type() != "bool" {
		return f
	}

	plain := *f
	plain.Value = struct{ pflag.Value }{f.Value} // hides the method IsBoolFlag

	return &plain
}

// secondDefault matches the default that pflag appends to a usage that describes its own.
var secondDefault = regexp.MustCompile(`(\(default: .*\)) \(default .*\)`)

// perSubject joins a catalogue of each subject.
func (p *Program) perSubject(heading string, list func(*strings.Builder, *subject.Subject)) string {
	var b strings.Builder
	b.WriteString(heading + "\n")
	for _, s := range p.Subjects {
		if b.WriteByte('\n'); len(p.Subjects) > 1 {
			fmt.Fprintf(&b, "With --subject %s:\n", s.Name)
		}
		list(&b, s)
	}
	return b.String()
}

func (p *Program) settingHelp() string {
	var columns []string
	anySetting := func(has func(subject.Setting) bool) bool {
		return slices.ContainsFunc(p.Subjects, func(s *subject.Subject) bool { return slices.ContainsFunc(s.Settings, has) })
	}
	if anySetting(func(set subject.Setting) bool { return set.Default().N > 0 }) {
		columns = append(columns, "their N/R/W")
	}
	if anySetting(func(set subject.Setting) bool { return set.Doc != "" }) {
		columns = append(columns, "how they work")
	}
	heading := "Settings for --setting"
	if columns != nil {
		heading += ", with " + strings.Join(columns, " and ")
	}
	return p.perSubject(heading+":", func(b *strings.Builder, s *subject.Subject) {
		width := len(slices.MaxFunc(s.Names(), func(a, b string) int { return len(a) - len(b) }))
		for _, set := range s.Settings {
			line := fmt.Sprintf("  %-*s  ", width, set.Name)
			if d := set.Default(); d.N > 0 {
				line += fmt.Sprintf("%d/%d/%d  ", d.N, d.R, d.W)
			}
			line += describeSetting(s, &set)
			fmt.Fprintln(b, strings.TrimRight(line, " "))
		}
		if len(s.Variations) > 0 {
			b.WriteString("\nVariations for --with:\n")
		}
		for _, v := range s.Variations {
			fmt.Fprintf(b, "  %-18s  %s\n", v.Name, v.Doc)
		}
		if len(s.Options) > 0 {
			b.WriteString("\nOptions for --with NAME=VALUE, with the values that a hunt tries:\n")
		}
		for _, o := range s.Options {
			fmt.Fprintf(b, "  %-18s  %s", o.Name, oneLine(o.Doc))
			if o.Values != nil {
				fmt.Fprintf(b, " (%s)", strings.Join(o.Values, ", "))
			}
			fmt.Fprintln(b)
		}
		if s.Releases != "" {
			fmt.Fprintf(b, "\n--release takes %s.\n", oneLine(s.Releases))
		}
	})
}

const zonesTopic = `
In every world, --zones places the nodes in zones with a delay between them,
as in --zones east,west,rtt=40ms. The entries are:
  east            a zone with the role east, or else a share of the other nodes
  east=n0:n1      a zone with these nodes or roles, or with none
  rtt=40ms        the round-trip time between any two zones, 1ms to 1s
  east:west=80ms  the round-trip time between these two
  clients=east    the zone of all clients (default: that of each one's node)

Listed nodes that a cluster lacks are ignored. A replacement stays in its zone,
and a new node joins the smallest. --zones none removes a setting's zones.
--op-timeout defaults to at least 25 round trips, and --duration to 200; in sim,
the default --rate falls in proportion.
`

func (p *Program) worldHelp() string {
	return p.perSubject("Worlds for --world; the first is the default:", func(b *strings.Builder, s *subject.Subject) {
		for _, world := range experiment.Worlds(s) {
			fmt.Fprintf(b, "  %-7s  %s\n", world, experiment.AboutWorld(world))
		}
	}) + zonesTopic
}

func (p *Program) workloadHelp() string {
	return p.perSubject("Workloads for --workload, each with its default setting:", func(b *strings.Builder, s *subject.Subject) {
		for _, w := range s.Offers() {
			fmt.Fprintf(b, "  %-14s  %s [%s]\n", w.Name, w.Doc, s.For(w.Name))
		}
	})
}

// oneLine returns a subject's own text for a row of a list.
func oneLine(text string) string { return textfmt.Printable(strings.TrimSpace(text)) }

func printHelp(w io.Writer, text string) error {
	width, _ := columns(w)
	_, err := io.WriteString(w, textfmt.Terminal(textfmt.Fold(text, min(width, helpWidth))))
	return err
}

// installHelp replaces Cobra's help.
func (p *Program) installHelp(root *cobra.Command) {
	root.SetUsageFunc(func(c *cobra.Command) error { return printHelp(c.OutOrStderr(), usage(c, false)) })
	root.SetHelpFunc(func(c *cobra.Command, _ []string) { _ = printHelp(c.OutOrStdout(), usage(c, false)) }) // Cobra takes no error
	root.SetHelpCommand(&cobra.Command{
		Use:       "help [COMMAND | TOPIC] [all]",
		Short:     "explain a command or a topic",
		ValidArgs: slices.Concat(commandNames(root), slices.Sorted(maps.Keys(topics)), []string{everything}),
		RunE: func(c *cobra.Command, args []string) error {
			if t, ok := topics[strings.Join(args, " ")]; ok {
				return printHelp(c.OutOrStdout(), t.text(p))
			}
			all := len(args) > 0 && args[len(args)-1] == everything
			if all {
				args = args[:len(args)-1]
			}
			found, _, err := root.Find(args)
			if err != nil || len(args) > 0 && found == root {
				return textfmt.Unknown("command", args[0], c.ValidArgs)
			}
			return printHelp(c.OutOrStdout(), usage(found, all))
		},
	})
	root.InitDefaultHelpCmd()
}

// describeSetting says how a setting works, and which of the usual claims it promises under partitions and crashes.
// What people say of it is left out, because that is often the mistake which the setting is meant to show.
func describeSetting(of *subject.Subject, set *subject.Setting) string {
	s := experiment.Default(of, experiment.Worlds(of)[0])
	s.Setting = set.Name
	s.Nemesis = "partition,kill"
	s.Adjust(experiment.DefaultNodes | experiment.AddNodes)

	var parts []string
	if set.Doc != "" {
		parts = append(parts, oneLine(set.Doc))
	}
	promised := xslices.Filter(checkers.UsualClaims(), func(c checkers.Claim) bool {
		expected, err := s.Expect(c)
		return err == nil && expected.Holds
	})
	if promised != nil {
		parts = append(parts, "under partitions and kills it promises "+checkers.ListClaims(promised))
	}
	return strings.Join(parts, "; ")
}
