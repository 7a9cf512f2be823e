package assay

import (
	"flag"
	"fmt"
	"os"
	"testing"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/gotest/call"
	"github.com/assay-chaos/assay/internal/gotest/clients"
	"github.com/assay-chaos/assay/subject"
)

// A program that is built for wasip1 runs no tests: it is the clients of a cluster in the
// simulator. Which of its subjects they use is told by the environment.

// Main serves the clients of one of the subjects. It does not return.
func Main(subjects ...*Subject) {
	if err := serve(subjects...); err != nil {
		fmt.Fprintln(os.Stderr, "assay:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

var wanted = flag.String(call.Flag, "", "the call of assay.Test whose clients are served (default: the first)")

// Test serves the clients of the subject, if this is the call that they were started by.
func Test(t *testing.T, s *Subject, _ string, _ ...Option) {
	if *wanted != "" && *wanted != call.Next(t, s) {
		return
	}
	if err := serve(s); err != nil {
		t.Fatal("assay: ", err)
	}
}

// Hunt serves them in the same way.
func Hunt(t *testing.T, s *Subject, workload string, _ ...Option) { Test(t, s, workload) }

// Script does too. The steps run in the test itself.
func Script(t *testing.T, s *Subject, _ func(*Cluster), _ ...Option) { Test(t, s, "") }

// Option means nothing here: whoever runs the test has read it.
type Option struct{}

func Nemesis(string) Option          { return Option{} }
func ScenarioFile(string) Option     { return Option{} }
func Workload(string) Option         { return Option{} }
func In(string) Option               { return Option{} }
func Claims(string) Option           { return Option{} }
func Quorums(string) Option          { return Option{} }
func Nodes(int) Option               { return Option{} }
func Zones(string) Option            { return Option{} }
func Worlds(...string) Option        { return Option{} }
func Breaks(checkers.Claim) Option   { return Option{} }
func Checker(checkers.Engine) Option { return Option{} }

func serve(subjects ...*Subject) error {
	c, err := subject.ChoiceFromEnv()
	if err != nil {
		return err
	}
	system, invariants, err := clients.Select(subjects, c)
	if err != nil {
		return err
	}
	return docker.ServeWith(system, invariants)
}
