package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/docker/agent"
	"github.com/assay-chaos/assay/internal/util/textfmt"
)

const cleanupHelp = `Remove what killed runs have left on the container engine.

A run in containers cleans up after itself, also when it is killed: a container of
its own, the reaper, does it then. Something stays only where both were killed. The
next run in containers removes that too, and this command does it now.

Only containers, networks and volumes with the label assay.run are touched, and only
those of runs that are dead. A run that is alive is left alone, whoever started it.`

func cleanupCommand() *cobra.Command {
	var dry bool
	c := &cobra.Command{
		Use:     "cleanup",
		Aliases: []string{"prune"},
		Short:   "remove what killed runs have left on the container engine",
		Long:    cleanupHelp,
		Example: "  assay cleanup --dry-run\n  assay cleanup",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			dead, alive, err := docker.Cleanup(c.Context(), dry)
			if err != nil {
				return fmt.Errorf("cleanup: %w", err)
			}
			out, did := c.OutOrStdout(), "removed"
			if dry {
				did = "would remove"
			}
			for _, l := range dead {
				fmt.Fprintf(out, "%s %v\n", did, l)
			}
			if len(dead) == 0 {
				fmt.Fprintln(out, "no killed run has left anything")
			}
			if alive > 0 {
				fmt.Fprintf(out, "left alone: %d that run now, or ended less than %s ago\n", alive, textfmt.Span(agent.RunLease))
			}
			return nil
		},
	}
	c.Flags().BoolVarP(&dry, "dry-run", "n", false, "only list what would be removed")
	return c
}
