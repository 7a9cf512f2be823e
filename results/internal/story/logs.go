package story

import (
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results/internal/command"
	"github.com/assay-chaos/assay/results/rundir"
)

// LogsCommand returns the command that prints the timeline of a saved run.
func LogsCommand(run *rundir.Run) string {
	return textfmt.Printable(textfmt.Command(command.With("logs", run.Path)))
}
