package gotest

import (
	"flag"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/diagnose/inspect"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// inspectFlags provide assay inspect for a run whose clients are a test binary.
type inspectFlags struct {
	dir string
	inspect.Request
}

func (i *inspectFlags) define(f *flag.FlagSet) {
	f.StringVar(&i.dir, "assay.inspect", "",
		"instead of testing, replay this run `directory` of the simulator and show its nodes at one instant")
	f.Func("assay.at", "the `time` for -assay.inspect (default: the violation)", i.SetAt)
	f.Func("assay.node", "the `nodes` for -assay.inspect, by number or role (default: all)", func(text string) error {
		i.Nodes = append(i.Nodes, strings.Split(text, ",")...)
		return nil
	})
	f.BoolVar(&i.Goroutines, "assay.goroutines", false, "with -assay.inspect, print the stack of every goroutine")
	f.StringVar(&i.Disk, "assay.disk", "", "with -assay.inspect, export the nodes' files to this new `directory`")
}

// inspects reports whether the flags replace the test with an inspection. It carries that out if this
// call made the run.
func (k *test) inspects(workload string) bool {
	k.Helper()
	f := &k.flags.inspect
	if f.dir == "" {
		if f.At != nil || f.Nodes != nil || f.Goroutines || f.Disk != "" {
			k.Fatal("assay: -assay.at, -assay.node, -assay.goroutines and -assay.disk need -assay.inspect")
		}
		return false
	}
	run, err := results.Load(f.dir)
	k.require(err)
	k.require(inspect.Check(run))
	if k.made(run, "inspect", workload) {
		k.inspect(run)
	}
	return true
}

func (k *test) inspect(run *results.Run) {
	k.Helper()
	in, err := inspect.Run(k.Context(), run, k.storedSpec(run), k.with(experiment.Options{}), k.flags.inspect.Request)
	k.require(err)
	k.Logf("\n%s", in.Text(textfmt.Width))
	if err := in.Err(); err != nil {
		k.Errorf("assay: %s", advice(err))
	}
	if !in.Matches() {
		k.Fail()
	}
}
