package cli

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/internal/words"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/results/subject"
)

const faultsHelp = `List every kind of fault, whether it can be done to a setting in a world, and
why not.

With --world docker or local the cluster is started, to see what the engine and
kernel can do. That takes some seconds.`

func (p *Program) faultsCommand() *cobra.Command {
	c := &cobra.Command{
		Use:     "faults",
		Short:   "list the faults, and which of them can be done here",
		Long:    faultsHelp,
		Example: "  assay faults\n  assay faults --world docker",
		Args:    cobra.NoArgs,
	}
	name := p.subjectFlag(c.Flags())
	world := c.Flags().String("world", "", "sim, program, docker or local (default: the first that the subject runs in)")
	setting := c.Flags().String("setting", "", "the subject's setting (default: the strongest)")
	c.RunE = func(c *cobra.Command, _ []string) error {
		of, err := subject.Named(p.Subjects, *name)
		if err != nil {
			return err
		}
		s := experiment.Default(of, cmp.Or(*world, experiment.Worlds(of)[0]))
		s.Setting = cmp.Or(*setting, of.For(s.Workload))
		s.MakeRoom()
		say := newTeller(c.Context(), os.Stderr, false)
		say.update("trying what can be done")
		all, err := s.Abilities(c.Context())
		say.end()
		if err != nil {
			return err
		}
		return listFaults(c.OutOrStdout(), &s, all)
	}
	return c
}

// listFaults prints a block for each kind, and the answer.
func listFaults(out io.Writer, s *experiment.Spec, all []experiment.Ability) error {
	var text strings.Builder
	width, possible := lineWidth(out), 0
	for _, k := range nemesis.Kinds() {
		var can []string
		cannot, by := "", ""
		for _, a := range all {
			switch {
			case a.Fault.Kind != k.Name:
			case a.Refusal == nil:
				can = append(can, cmp.Or(a.Fault.Variant, k.Name))
				if a.Mechanism != "" {
					by = "; on " + a.Mechanism
				}
			default:
				cannot += words.Wrap(width, "  ✗ ", "    ", fmt.Sprintf("%s: %v", cmp.Or(a.Fault.Variant, k.Name), a.Refusal))
			}
		}
		text.WriteString(words.Wrap(width, k.Name+": ", "    ", k.Doc))
		if can != nil {
			text.WriteString(words.Wrap(width, "  ✓ ", "    ", strings.Join(can, ", ")+by))
		}
		text.WriteString(cannot)
		possible += len(can)
	}
	if err := show(out, text.String()+"\n"); err != nil {
		return err
	}
	return answer(out, fmt.Sprintf("%d of %s can be done to %s in the world %s. Name them in --nemesis, as KIND or KIND:VARIANT.",
		possible, words.Plural(len(all), "fault"), s.Setting, s.World))
}
