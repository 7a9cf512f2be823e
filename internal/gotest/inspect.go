package gotest

import (
	"flag"
	"slices"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/internal/inspect"
	"github.com/assay-chaos/assay/internal/util/textfmt"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/results/subject"
)

// inspectFlags are the command inspect for a run whose clients are a test binary.
type inspectFlags struct {
	dir string
	inspect.Request
}

func (i *inspectFlags) define(f *flag.FlagSet) {
	f.StringVar(&i.dir, "assay.inspect", "", "instead of testing, replay this run `directory` of the program world and show its nodes at one instant")
	f.Func("assay.at", "the `time` for -assay.inspect (default: the violation)", i.SetAt)
	f.Func("assay.node", "the `nodes` for -assay.inspect, by number or role (default: all)", func(text string) error {
		i.Nodes = append(i.Nodes, strings.Split(text, ",")...)
		return nil
	})
	f.BoolVar(&i.Goroutines, "assay.goroutines", false, "with -assay.inspect, print the stack of every goroutine")
	f.StringVar(&i.Disk, "assay.disk", "", "with -assay.inspect, export the nodes' files to this new `directory`")
}

// inspected has the tests in which a call has inspected the run.
var inspected sync.Map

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
	if err == nil {
		err = inspect.Check(run)
	}
	switch {
	case err != nil:
		k.Fatalf("assay: %s", advice(err))
	case results.GoTestInspection(run) == nil:
		k.Fatalf("assay: go test did not make %s: use the command inspect of the program that did", f.dir)
	case !slices.Contains(run.Test.Replay, k.pattern()):
		k.Skipf("another test made %s: %s", f.dir, textfmt.Printable(textfmt.Command(results.GoTestInspection(run))))
	}
	if run.Test.Subject != k.subject.Name || workload != "" && run.Test.Workload != workload {
		k.Cleanup(func() {
			if _, done := inspected.Load(k.T); !done && !k.Failed() {
				k.Errorf("assay: %s is a run of another subject or workload than this test has", f.dir)
			}
		})
	} else if _, done := inspected.LoadOrStore(k.T, true); !done {
		k.inspect(run)
	}
	return true
}

func (k *test) inspect(run *results.Run) {
	k.Helper()
	spec, err := experiment.FromRecord(run.Test, []*subject.Subject{k.subject})
	if err != nil {
		k.Fatalf("assay: %s", advice(err))
	}
	spec.Programs = results.Programs{} // Any edit of a test changes the clients. The histories are compared instead.
	in, err := inspect.Run(k.Context(), run, spec, k.with(experiment.Options{}), k.flags.inspect.Request)
	if err != nil {
		k.Fatalf("assay: %s", advice(err))
	}
	k.Logf("\n%s", in.Text(textfmt.Width))
	if err := in.Err(); err != nil {
		k.Errorf("assay: %s", advice(err))
	}
	if !in.Matches() {
		k.Fail()
	}
}
