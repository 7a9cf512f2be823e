package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/redact"
	"github.com/assay-chaos/assay/internal/diagnose/timeline"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

const traceHelp = `

--trace replays a run of the simulator, and adds the calls of the functions
whose names match. Names are those of stack traces, as in main.(*server).put.
The server's dependencies can be traced, and the standard library cannot.
Use the program and the directory that recorded the run. Runs of go test with a
Go subject cannot be traced.

With --json, an entry has at_ns, kind, text and, where they apply, node, nodes,
claim, step and call. The kinds are log, phase, fault, heal, crash, restart,
step, broken, call, and loss for a failure of the test environment.`

// tracing is the flags of assay logs that add calls of functions.
type tracing struct {
	program *Program
	flags   *pflag.FlagSet
	pattern string
	limit   int
}

const maxTraceLimit = 10_000_000

func (f *tracing) define(p *Program, flags *pflag.FlagSet) {
	f.program, f.flags = p, flags
	flags.StringVar(&f.pattern, "trace", "", "add the calls of functions that match this `regexp`")
	flags.IntVar(&f.limit, "trace-limit", 10_000, "show at most this many `calls`")
}

// compile returns the pattern, or nil without --trace.
func (f *tracing) compile() (*regexp.Regexp, error) {
	switch {
	case !f.flags.Changed("trace") && f.flags.Changed("trace-limit"):
		return nil, errors.New("--trace-limit needs --trace")
	case !f.flags.Changed("trace"):
		return nil, nil
	case f.pattern == "":
		return nil, errors.New("--trace: the value is empty: give one, or omit the flag")
	case f.limit < 1 || f.limit > maxTraceLimit:
		return nil, fmt.Errorf("--trace-limit %d: it must be from 1 to %d", f.limit, maxTraceLimit)
	}
	// A name from a stack trace is no valid expression, so its receiver is taken literally.
	pattern, err := regexp.Compile(receiver.ReplaceAllStringFunc(f.pattern, regexp.QuoteMeta))
	if err != nil {
		return nil, fmt.Errorf("--trace: %w", err)
	}
	return pattern, nil
}

// receiver matches a pointer receiver in the name of a method, such as (*raft) or (*Tree[...]).
var receiver = regexp.MustCompile(`\(\*[\pL\pN_]+(\[\.\.\.\])?\)`)

// addCalls replays the run, and adds the calls that pass a filter to its timeline. It returns notes on
// them. Without --trace it does nothing.
func (f *tracing) addCalls(ctx context.Context, t *timeline.Timeline, run *results.Run, filter timeline.Filter) ([]string, error) {
	pattern, err := f.compile()
	if pattern == nil {
		return nil, err
	}
	spec, err := f.spec(run)
	if err != nil {
		return nil, fmt.Errorf("--trace: %w", err)
	}
	calls, clean := timeline.NewCalls(filter, f.limit), redact.New(spec.Subject.Secrets).Text
	say := newTeller(ctx, os.Stderr, false)
	out, err := experiment.Execute(ctx, spec, experiment.Options{Progress: say.snapshot, Building: say.doing, Calls: &instrument.Calls{
		Pattern: pattern,
		Take: func(c instrument.Call) {
			calls.Add(c.Node, int64(c.At), timeline.CallSite{Function: c.Function, File: c.File, Line: c.Line, Inlined: c.Inlined,
				Caller: c.Caller, CallerFile: c.CallerFile, CallerLine: c.CallerLine}, clean)
		},
		Lost: func(node int, at time.Duration, n int) { calls.Lose(node, int64(at), n) },
	}})
	say.end()
	if err != nil {
		return nil, fmt.Errorf("--trace: %w", sameAgain(run, err))
	}
	if !run.Verdicts.Judged(out.Run.History) {
		return nil, fmt.Errorf("--trace: the replay of %s has a different history (%.16s, was %.16s), "+
			"so its calls do not belong to these logs: "+
			"use the sources and the build that recorded it (%s), or trace a new run: %s",
			run.Path, out.Hash, run.Verdicts.HistoryHash, run.Test.Assay, run.Test.ReplayCommand())
	}
	return t.AddCalls(calls), nil
}

// spec returns the spec of a run that can be replayed and traced.
func (f *tracing) spec(run *results.Run) (spec experiment.Spec, err error) {
	switch test := &run.Test; {
	case !experiment.WorldNamed(test.World).Compiled:
		return spec, fmt.Errorf("%s ran in the %s world, and calls can be traced only with --world %s",
			run.Path, test.World, experiment.Program)
	case run.Verdicts == nil || run.Verdicts.HistoryHash == "":
		return spec, fmt.Errorf("%s was not finished, so a replay cannot be compared with it", run.Path)
	case test.SubjectFile == "" && slices.Equal(test.Replay[:min(2, len(test.Replay))], []string{"go", "test"}):
		return spec, fmt.Errorf("the clients of %s are a test binary, which this command cannot replay: "+
			"record a run with a program that calls assay.Main", run.Path)
	}
	if err := unchanged(run.Path, run); err != nil {
		return spec, err
	}
	return f.program.storedSpec(run)
}
