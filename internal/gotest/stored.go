package gotest

import (
	"slices"
	"sync"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// claimed has the tests in which a call has taken the stored or named run as its own.
var claimed sync.Map

// made reports whether this call is the first of its test that could have made a stored run. It skips
// other tests. The command, such as inspect, is what the caller does with the run.
func (k *test) made(run *results.Run, command, workload string) bool {
	k.Helper()
	switch words := results.GoTestCommand(run, command); {
	case words == nil:
		k.Fatalf("assay: go test did not make %s: use the command %s of the program that did", run.Path, command)
	case !slices.Contains(run.Test.Replay, k.pattern()):
		k.Skipf("another test made %s: %s", run.Path, textfmt.Printable(textfmt.Command(words)))
	}
	if run.Test.Subject != k.subject.Name || workload != "" && run.Test.Workload != workload {
		k.expectOtherCall("assay: " + run.Path + " is a run of another subject or workload than this test has")
		return false
	}
	k.progress.set("repeating %s for -assay.%s", run.Path, command)
	_, done := claimed.LoadOrStore(k.T, true)
	return !done
}

// expectOtherCall fails the test at its end, unless another of its calls has taken the selected run.
func (k *test) expectOtherCall(message string) {
	k.Cleanup(func() {
		if _, done := claimed.Load(k.T); !done && !k.Failed() {
			k.Errorf("%s", message)
		}
	})
}

// storedSpec returns the spec of a run that this call made.
func (k *test) storedSpec(run *results.Run) experiment.Spec {
	k.Helper()
	spec, err := experiment.FromRecord(run.Test, []*subject.Subject{k.subject})
	k.require(err)
	spec.Programs = results.Programs{} // Any edit of a test changes the clients. The histories are compared instead.
	return spec
}
