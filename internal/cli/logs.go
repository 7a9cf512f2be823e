package cli

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/signal"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/diagnose/timeline"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/results"
)

const logsHelp = `Print the logs of all nodes, the faults and the steps of the counterexample as
one timeline. Times are seconds on the clock of the failure report, and are
negative while the nodes boot. Log lines are marked |, and other events *.

The default window starts 3 s before the violation. It is the whole run if no
claim is broken, or with --grep. Notes on the window go to standard error.`

// logsFlags are the flags of assay logs.
type logsFlags struct {
	nodes       []string
	from, to    string
	grep, claim string
	all, asJSON bool
	trace       tracing
}

func (p *Program) logsCommand() *cobra.Command {
	var f logsFlags
	c := &cobra.Command{
		Use:   "logs DIR",
		Short: "print the logs and faults of a run as one timeline",
		Long:  logsHelp + traceHelp,
		Example: `  assay logs results/runs/sim-abd-3-2-2-kill-1
  assay logs runs/sim-abd-3-2-2-kill-1 --node 0,2 --from 2.5 --to 4s
  assay logs results/runs/sim-abd-3-2-2-kill-1 --grep '(?i)leader|elect'
  assay logs results/runs/program-SETTING-kill-1 --trace 'raft.*becomeLeader'
  assay logs results/runs/sim-abd-3-2-2-kill-1 --all --json`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			signal.Ignore(syscall.SIGPIPE) // a write to a closed pipe then returns EPIPE
			err := f.print(c.Context(), c.OutOrStdout(), c.ErrOrStderr(), args[0])
			if errors.Is(err, syscall.EPIPE) {
				return nil
			}
			return err
		},
	}
	flags := c.Flags()
	flags.StringSliceVar(&f.nodes, "node", nil, "only these `nodes`: numbers such as 1 or n1, or roles; may be repeated")
	flags.Lookup("node").DefValue = "" // The help would add "(default [])".
	flags.StringVar(&f.from, "from", "", "start at this `time`, as in 3.2 or -500ms; without --to, continue to the end")
	flags.StringVar(&f.to, "to", "", "stop at this `time`; without --from, start at boot")
	flags.StringVar(&f.grep, "grep", "", "only log entries that match this `regexp`; faults and steps remain")
	flags.StringVar(&f.claim, "claims", "", "show the violation of this `claim` (default: the first in the report)")
	flags.BoolVar(&f.all, "all", false, "show the whole run")
	flags.BoolVar(&f.asJSON, "json", false, "print one JSON object per entry")
	f.trace.define(p, flags)
	return c
}

// print writes the entries to out, and the notes about them to notes.
func (f *logsFlags) print(ctx context.Context, out, notes io.Writer, dir string) error {
	filter, err := f.filter()
	if err != nil {
		return err
	}
	run, err := results.Load(dir)
	if err != nil {
		return err
	}
	violations, err := f.violation(run)
	if err != nil {
		return err
	}
	t, err := timeline.Open(run, violations...)
	if err != nil {
		return err
	}
	defer t.Close()
	if filter.Nodes, err = t.ParseNodes(f.nodes); err != nil {
		return fmt.Errorf("--node: %w", err)
	}
	why := ""
	if !f.all && f.from == "" && f.to == "" && (f.grep == "" || f.claim != "") {
		focus := t.Focus(0)
		if filter.Window, why = focus.Window, focus.Why; violations == nil && run.History != nil {
			why = "because no claim is broken"
		}
	}
	onCalls, err := f.trace.addCalls(ctx, t, run, filter)
	if err != nil {
		return err
	}
	if note := afterTheEnd(t, run, filter.From); note != "" {
		return answer(notes, note)
	}
	if err := introduceLogs(notes, t, filter, why); err != nil {
		return err
	}
	logged, err := f.printEntries(ctx, out, t, filter)
	if err != nil {
		return err
	}
	count := textfmt.Counted(logged, "log entry", "log entries")
	if logged == 0 && filter.Pattern != nil {
		count = "No match for --grep"
	}
	summary := fmt.Sprintf("%s in %s.", count, filter.Window)
	if filter.Window != timeline.All {
		summary = fmt.Sprintf("%s from %s; --all shows the whole run.", count, filter.Window)
	}
	return answer(notes, strings.Join(append([]string{summary}, onCalls...), " "))
}

// afterTheEnd returns a note on when the run ended if no entry follows a time, and otherwise "".
func afterTheEnd(t *timeline.Timeline, run *results.Run, from int64) string {
	if _, found := t.First(from); found {
		return ""
	}
	last, found := t.Last()
	if !found || last >= from {
		return ""
	}
	note := fmt.Sprintf("Nothing follows %s s: the run's last entry is at %s s", timeline.Seconds(from), t.Time(last))
	if h := run.History; h != nil {
		note += fmt.Sprintf(", and its load ended at %s s", t.Time(h.End()))
	}
	return note + "."
}

// filter parses the flags that do not depend on the run.
func (f *logsFlags) filter() (filter timeline.Filter, err error) {
	filter.Window = timeline.All
	if f.all && (f.from != "" || f.to != "") {
		return filter, errors.New("--all conflicts with --from and --to: use one or the other")
	}
	if f.from != "" {
		if filter.From, err = timeline.ParseTime(f.from); err != nil {
			return filter, fmt.Errorf("--from %q: %w", f.from, err)
		}
	}
	if f.to != "" {
		if filter.To, err = timeline.ParseTime(f.to); err != nil {
			return filter, fmt.Errorf("--to %q: %w", f.to, err)
		}
	}
	if filter.From > filter.To {
		return filter, fmt.Errorf("--from %s is after --to %s", f.from, f.to)
	}
	if f.nodes != nil && len(f.nodes) == 0 {
		return filter, errors.New("--node: the value is empty: give one, or omit the flag")
	}
	if f.grep != "" {
		if _, err = regexp.Compile(f.grep); err != nil {
			return filter, fmt.Errorf("--grep: %w", err)
		}
		filter.Pattern = regexp.MustCompile("(?m)" + f.grep) // ^ and $ match in each line of an entry
	}
	return filter, nil
}

// violation returns the violation that --claims selects, or none if no claim is broken.
func (f *logsFlags) violation(run *results.Run) ([]timeline.Violation, error) {
	broken := results.Broken(run)
	if f.claim != "" {
		r, err := brokenResult(run, f.claim)
		if err != nil {
			return nil, fmt.Errorf("--claims: %w", err)
		}
		broken = []*checkers.Result{r}
	}
	if broken == nil {
		return nil, nil
	}
	v := timeline.Violation{Result: broken[0]}
	for _, s := range results.Steps(run, v.Result) {
		v.Steps = append(v.Steps, timeline.Operation(s))
	}
	return []timeline.Violation{v}, nil
}

// brokenResult returns the result of a claim, given by name or alias, if it is broken.
func brokenResult(run *results.Run, name string) (*checkers.Result, error) {
	var names []string
	for i := 0; run.Verdicts != nil && i < len(run.Verdicts.Results); i++ {
		r := &run.Verdicts.Results[i]
		if r.Verdict != checkers.Broken {
			continue
		}
		if d, _ := checkers.Define(r.Claim); string(r.Claim) == name || slices.Contains(d.Aliases, name) {
			return r, nil
		}
		names = append(names, string(r.Claim))
	}
	if names == nil {
		return nil, errors.New("no claim is broken in this run: omit the flag")
	}
	return nil, fmt.Errorf("this run did not break %q: it broke %s", name, textfmt.List(names))
}

// introduceLogs says which window is shown and why, and what the logs lack.
func introduceLogs(w io.Writer, t *timeline.Timeline, filter timeline.Filter, why string) error {
	first := "Showing " + filter.Window.String()
	if why != "" {
		first += ", " + why
	}
	if first += "."; why != "" && filter.Window != timeline.All {
		first += " Change the window with --from and --to, or use --all."
	}
	lines := append([]string{first}, t.Notes...)
	var active []string
	for _, f := range t.Active(filter) {
		active = append(active, fmt.Sprintf("%s since %s s", optext.FaultName(f), t.Time(f.Start)))
	}
	if active != nil {
		lines = append(lines, "Already active: "+strings.Join(active, "; ")+".")
	}
	for _, line := range lines {
		if err := answer(w, line); err != nil {
			return err
		}
	}
	return nil
}

// printEntries writes the entries that pass a filter, and returns how many of them were logs.
func (f *logsFlags) printEntries(ctx context.Context, out io.Writer, t *timeline.Timeline, filter timeline.Filter) (logged int, err error) {
	_, terminal := columns(out)
	colored := textfmt.Colored(terminal) && !f.asJSON
	w := bufio.NewWriterSize(out, 64<<10)
	var line []byte
	for e, err := range t.Entries(filter) {
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return logged, errors.Join(err, w.Flush())
		}
		if e.Kind == timeline.Log {
			logged++
		}
		switch {
		case f.asJSON:
			line = timeline.AppendJSON(line[:0], e)
		case colored && e.Kind != timeline.Log:
			line = append(t.AppendLine(append(line[:0], eventColor(e.Kind)...), e), "\x1b[0m"...)
		default:
			line = t.AppendLine(line[:0], e)
		}
		line = append(line, '\n')
		if _, err := w.Write(line); err != nil {
			return logged, err
		}
	}
	return logged, w.Flush()
}

func eventColor(k timeline.Kind) string {
	if k == timeline.Call {
		return "\x1b[36m"
	}
	if k == timeline.Step || k == timeline.Crash || k == timeline.Broken {
		return "\x1b[1;31m"
	}
	return "\x1b[1;35m"
}
