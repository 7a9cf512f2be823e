package cli

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
)

const faultsHelp = `List the faults that can be injected into a setting in a world, why others
cannot, and which kernel features and privileges each needs. For the syntax of
--nemesis, see "help faults".

With --world docker or local, the command starts a cluster to probe the engine
and the kernel. That takes a few seconds.`

func (p *Program) faultsCommand() *cobra.Command {
	c := &cobra.Command{
		Use:     "faults",
		Short:   "list the faults that work in a world",
		Long:    faultsHelp,
		Example: "  assay faults\n  assay faults --world docker",
		Args:    cobra.NoArgs,
	}
	name := p.subjectFlag(c.Flags())
	world := c.Flags().String("world", "", "sim, program, docker or local (default: the first that the subject runs in)")
	setting := c.Flags().String("setting", "", "the subject's setting (default: the strongest)")
	asJSON := c.Flags().Bool("json", false, "print the list as JSON, and no progress")
	c.RunE = func(c *cobra.Command, _ []string) error {
		of, err := subject.Named(p.Subjects, *name)
		if err != nil {
			return err
		}
		s := experiment.Default(of, cmp.Or(*world, experiment.Worlds(of)[0]))
		s.Setting = cmp.Or(*setting, of.For(s.Workload))
		s.Adjust(experiment.DefaultNodes | experiment.AddNodes)
		say := newTeller(c.Context(), os.Stderr, *asJSON)
		say.update("probing the faults")
		all, err := s.Abilities(c.Context())
		say.end()
		if err != nil {
			return err
		}
		if *asJSON {
			return printIndented(c.OutOrStdout(), faultsResultOf(&s, all))
		}
		return listFaults(c.OutOrStdout(), &s, all)
	}
	return c
}

// faultsResult is the output of faults --json.
type faultsResult struct {
	Setting string         `json:"setting"`
	World   string         `json:"world"`
	Faults  []faultSupport `json:"faults"`
}

type faultSupport struct {
	Kind      string `json:"kind"`
	Variant   string `json:"variant,omitempty"`
	Supported bool   `json:"supported"`
	Reason    string `json:"reason,omitempty"` // why it is not supported
	Mechanism string `json:"mechanism,omitempty"`
	Needs     string `json:"needs,omitempty"` // of a real kernel
}

func faultsResultOf(s *experiment.Spec, all []experiment.Ability) faultsResult {
	r := faultsResult{Setting: s.Setting, World: s.World}
	for _, a := range all {
		r.Faults = append(r.Faults, faultSupport{Kind: a.Fault.Kind, Variant: a.Fault.Variant,
			Supported: a.Refusal == nil, Reason: a.Reason(), Mechanism: a.Mechanism, Needs: a.Requirement()})
	}
	return r
}

// faultsWidth is the maximum width of the list.
const faultsWidth = 80

// listFaults prints a block for each kind, and a summary.
func listFaults(out io.Writer, s *experiment.Spec, all []experiment.Ability) error {
	var text strings.Builder
	width := min(lineWidth(out), faultsWidth)
	for _, k := range nemesis.Kinds() {
		text.WriteString(textfmt.Wrap(width, k.Name+": ", "    ", k.Doc))
		for _, g := range groupVariants(k.Name, all) {
			text.WriteString(g.text(width, s.World))
		}
	}
	text.WriteString("\n")
	if experiment.Simulated(s.World) {
		text.WriteString(textfmt.Wrap(width, "", "  ", "The requirements apply to a real kernel; a simulator needs no privileges."))
	}
	possible := slices.DeleteFunc(slices.Clone(all), func(a experiment.Ability) bool { return a.Refusal != nil })
	text.WriteString(textfmt.Wrap(width, "", "  ",
		fmt.Sprintf("%d of %s can be injected into %s in %s. List them in --nemesis as KIND or KIND:VARIANT.",
			len(possible), textfmt.Plural(len(all), "fault"), label.Setting(s.Subject.Name, s.Setting), label.World(s.World))))
	return show(out, text.String())
}

// variantGroup has the variants of a kind that share a refusal and requirements.
type variantGroup struct {
	experiment.Ability // of the first variant
	names              []string
}

func groupVariants(kind string, all []experiment.Ability) (groups []variantGroup) {
	for _, a := range all {
		if a.Fault.Kind != kind {
			continue
		}
		g := xslices.FindOrAppend(&groups, variantGroup{Ability: a}, func(g variantGroup) bool {
			return g.Reason() == a.Reason() && g.Requirement() == a.Requirement()
		})
		g.names = append(g.names, cmp.Or(a.Fault.Variant, kind))
	}
	return groups
}

func (g variantGroup) text(width int, world string) string {
	mark, line := "  ✓ ", strings.Join(g.names, ", ")
	if g.Refusal != nil {
		mark, line = "  ✗ ", line+": "+strings.TrimPrefix(g.Reason(), world+": ")
	} else if g.Mechanism != "" {
		line += "; on " + g.Mechanism
	}
	text := textfmt.Wrap(width, mark, "    ", line)
	if needs := g.Requirement(); needs != "" {
		text += textfmt.Wrap(width, "    needs ", "      ", needs)
	}
	return text
}
