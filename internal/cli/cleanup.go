package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/linked"
)

const cleanupHelp = `Remove what killed runs have left on the container engine.

A run normally cleans up even if it is killed, through its reaper container.
Resources remain only if the reaper was killed too. The next run in containers
removes them, and this command does so at once. It touches only containers,
networks and volumes with the label assay.run, and never those of a live run.`

func cleanupCommand() *cobra.Command {
	var dry, asJSON bool
	c := &cobra.Command{
		Use:     "cleanup",
		Aliases: []string{"prune"},
		Short:   "remove the containers of killed runs",
		Long:    cleanupHelp,
		Example: "  assay cleanup --dry-run\n  assay cleanup",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			result := cleanupResult{DryRun: dry, Dead: []linked.Leftover{}}
			if linked.Docker == nil {
				if asJSON {
					return printIndented(c.OutOrStdout(), result)
				}
				fmt.Fprintln(c.OutOrStdout(), "nothing to remove: this program was built without the docker world")
				return nil
			}
			found, err := linked.Docker.Cleanup(c.Context(), dry)
			if err != nil {
				return fmt.Errorf("cleanup: %w", err)
			}
			if asJSON {
				result.Dead, result.Skipped = append(result.Dead, found.Dead...), found.Alive
				return printIndented(c.OutOrStdout(), result)
			}
			out, did := c.OutOrStdout(), "removed"
			if dry {
				did = "would remove"
			}
			for _, l := range found.Dead {
				fmt.Fprintf(out, "%s %v\n", did, l)
			}
			if len(found.Dead) == 0 {
				fmt.Fprintln(out, "nothing to remove")
			}
			if found.Alive > 0 {
				fmt.Fprintf(out, "skipped %s that may be live, or ended less than %s ago\n",
					textfmt.Plural(found.Alive, "run"), textfmt.Span(found.Lease))
			}
			return nil
		},
	}
	c.Flags().BoolVarP(&dry, "dry-run", "n", false, "only list what would be removed")
	c.Flags().BoolVar(&asJSON, "json", false, "print the runs as JSON")
	return c
}

// cleanupResult is the output of cleanup --json.
type cleanupResult struct {
	DryRun  bool              `json:"dry_run"`
	Dead    []linked.Leftover `json:"dead"`
	Skipped int               `json:"skipped"` // runs that may be live
}
