package cli

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/internal/campaign/hunt"
)

const mergeHelp = `Combine the shards of a hunt. Each DIR is a shard's directory, or one above it.

For a given --runs, the report does not depend on the number of shards. Failures
are shrunk and saved as in a hunt.

Exit status: as for hunt. A missing or interrupted shard makes it 2, unless
another shard found a failure.`

func (p *Program) mergeCommand() *cobra.Command {
	k := findings{subjects: p.Subjects}
	c := &cobra.Command{
		Use:     "merge DIR…",
		Short:   "combine the shards of a hunt",
		Long:    mergeHelp,
		Example: "  assay merge shards",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, dirs []string) error {
			if err := k.check(); err != nil {
				return err
			}
			var shards []*hunt.Report
			for _, dir := range dirs {
				found, err := hunt.LoadAll(dir)
				if errors.Is(err, fs.ErrNotExist) { // for example, a lost shard
					complain(err)
				} else if err != nil {
					return err
				} else {
					shards = append(shards, found...)
				}
			}
			r, err := hunt.Merge(shards...)
			if err != nil {
				return err
			}
			if r.Assay != hunt.ThisBuild() && len(r.Violations()) > 0 {
				complain(fmt.Errorf("the shards were run by %s, and this is %s: their failures may not recur", r.Assay, hunt.ThisBuild()))
			}
			return k.tell(c.Context(), r)
		},
	}
	k.flags(c.Flags())
	return c
}
