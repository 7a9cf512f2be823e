package gotest

import (
	"cmp"
	"flag"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/rerun"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// rerunFlags provide assay rerun for a run that go test made.
type rerunFlags struct {
	dir       string
	args, env []string
	recovery  time.Duration
}

func (r *rerunFlags) define(f *flag.FlagSet) {
	appendTo := func(list *[]string) func(string) error {
		return func(text string) error { *list = append(*list, text); return nil }
	}
	f.StringVar(&r.dir, "assay.rerun", "", "instead of testing, measure whether the failure in this run `directory` recurs after a change")
	f.Func("assay.arg", "with -assay.rerun, add an `argument` to every node; -name=value replaces that flag", appendTo(&r.args))
	f.Func("assay.env", "with -assay.rerun, set a `name=value` in the environment of every node", appendTo(&r.env))
	f.DurationVar(&r.recovery, "assay.recovery", 0, "with -assay.rerun, the length of the recovery phase")
}

// reruns reports whether the flags replace the test with a rerun. It carries that out if this call
// made the run.
func (k *test) reruns(workload string) bool {
	k.Helper()
	f := &k.flags.rerun
	if f.dir == "" {
		if f.args != nil || f.env != nil || f.recovery != 0 {
			k.Fatal("assay: -assay.arg, -assay.env and -assay.recovery need -assay.rerun")
		}
		return false
	}
	run, err := results.Load(f.dir)
	k.require(err)
	switch g := k.flags; {
	case g.world != "" || g.nemesis != "" || g.claims != "" || g.duration != 0:
		k.Fatal("assay: -assay.rerun keeps the stored world, faults, claims and duration: omit their flags")
	case results.Broken(run) == nil:
		k.Fatalf("assay: no claim is broken in %s: there is nothing to rerun", f.dir)
	}
	if k.made(run, "rerun", workload) {
		k.rerun(run)
	}
	return true
}

// rerun passes the test only if the failure is gone.
func (k *test) rerun(run *results.Run) {
	k.Helper()
	f := k.flags
	jobs := f.jobs
	if !experiment.Simulated(run.Test.World) {
		jobs = max(jobs, 1)
	}
	r, err := rerun.Run(k.Context(), rerun.Config{
		Stored: run, Failure: failure.Of(results.Broken(run)[0]), Original: k.storedSpec(run),
		Changes: rerun.Changes{Args: f.rerun.args, Env: f.rerun.env, Setting: f.setting, Recovery: f.rerun.recovery,
			Rate: f.rate, OpTimeout: f.opTimeout, RecoverWithin: f.recoverWithin, StartTimeout: f.startTimeout},
		Runs: f.runs, For: f.during, Jobs: jobs, Out: k.rerunRoot(run), Run: k.with(experiment.Options{}),
		Replay: func(dir string) []string { return rerunCommand(run.Test.Replay, dir) },
	})
	if r != nil {
		text := strings.NewReplacer("--runs", "-assay.runs", "--start-timeout", "-assay.start-timeout",
			"--recover-within", "-assay.recover-within").Replace(r.Text(textfmt.Width))
		if r.Saved != "" {
			text += fmt.Sprintf("Run directory:  %s\n", textfmt.Printable(r.Saved))
		}
		if k.Logf("\n%s", text); r.ExitStatus() != tally.Held {
			k.Fail()
		}
	}
	k.require(err)
}

// rerunRoot returns where a recurrence is saved: by default, beside the stored run.
func (k *test) rerunRoot(run *results.Run) string {
	return cmp.Or(k.flags.out, filepath.Dir(filepath.Clean(run.Path)))
}

// rerunCommand turns the go test command of a run into the one that reruns a directory.
func rerunCommand(replay []string, dir string) []string {
	replay = xslices.Without(replay, "-v") // it is added again
	return results.GoTestCommand(&results.Run{Path: dir, Test: results.Test{Replay: replay}}, "rerun")
}
