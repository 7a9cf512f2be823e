package cli

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/diagnose/inspect"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

const inspectHelp = `Replay a run of the simulator, and show its nodes at one instant: whether
they are up, their active faults, and their files or goroutine stacks.

Times are those of the report. Negative times reach back to the boot. The
default is the moment of the violation, or the end of a run that has none.

--disk writes node-N/written, the files as the server sees them, and
node-N/durable, the files after a power loss that takes all that it can. A
write or a change of a name is durable once a sync of it has succeeded, or
after 5 s. node-N/reordered also lacks the changes of names whose directory was
not synced. Symbolic links are changed to point into the export. Secrets in
exported files are not redacted.

A run of go test is inspected with -assay.inspect; its report has the command.

Exit status: 0, or 3 if the replay failed or differs from the stored history
before that instant.`

func (p *Program) inspectCommand() *cobra.Command {
	var (
		r             inspect.Request
		quiet, asJSON bool
	)
	c := &cobra.Command{
		Use:   "inspect DIR",
		Short: "show the goroutines and files of simulated servers at an instant",
		Long:  inspectHelp,
		Example: `  assay inspect results/runs/program-SETTING-kill-1
  assay inspect DIR --at 3.2s --node 1 --goroutines
  assay inspect DIR --at 3.2s --disk files`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			run, err := results.Load(args[0])
			if err != nil {
				return err
			}
			if err := inspect.Check(run); err != nil {
				return err
			}
			if command := results.GoTestInspection(run); command != nil && run.Test.SubjectFile == "" {
				return fmt.Errorf("the clients of %s are a test binary, so inspect it with: %s", run.Path, textfmt.Command(command))
			}
			spec, err := p.storedSpec(run)
			if err != nil {
				return err
			}
			say := newTeller(c.Context(), os.Stderr, quiet || asJSON)
			in, err := inspect.Run(c.Context(), run, spec, experiment.Options{Progress: say.snapshot, Building: say.doing}, r)
			say.end()
			if err != nil {
				return sameAgain(run, err)
			}
			if asJSON {
				err = printIndented(os.Stdout, in.Report())
			} else {
				_, err = io.WriteString(os.Stdout, in.Text(lineWidth(os.Stdout)))
			}
			if err = errors.Join(err, in.Err()); !in.Matches() {
				return ended(results.ExitFailed, err)
			}
			return err
		},
	}
	f := c.Flags()
	f.Func("at", "the `time` to inspect, such as 3.2 or -500ms (default: the violation)", r.SetAt)
	f.StringSliceVar(&r.Nodes, "node", nil, "the `nodes` to inspect, by number or role (default: all)")
	f.Lookup("node").DefValue = "" // The help would add "(default [])".
	f.BoolVar(&r.Goroutines, "goroutines", false, "print the stack of every goroutine")
	f.StringVar(&r.Disk, "disk", "", "export the nodes' files to this new `directory`")
	outputFlags(f, &asJSON, &quiet, "the nodes")
	return c
}
