// Package command has what commands share: the words that call this program ([Program]) and
// the status with which it exits ([ExitStatus]).
package command

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/internal/campaign/tally"
)

// Program returns the words that invoke the running program in printed commands: its name, or go run with its
// package. For a test binary it returns assay.
var Program = sync.OnceValue(func() []string {
	return programOf(os.Args[0], sources.Running())
})

// With returns the words that call the running program with these arguments.
func With(args ...string) []string { return slices.Concat(Program(), args) }

// ofGoRun matches the directories from which go run starts a program: the temporary one that
// it was built in, and from the second time on one in the build cache.
var ofGoRun = regexp.MustCompile(`/(go-build\d+/b\d+/exe|[0-9a-f]{64}-d)$`)

// programOf is Program for a program file and what it was built of.
func programOf(file string, of sources.Program) []string {
	name := strings.TrimSuffix(filepath.Base(file), ".exe")
	if strings.HasSuffix(name, ".test") || name == "." {
		return []string{"assay"}
	}
	if of.Package != "" && ofGoRun.MatchString(filepath.ToSlash(filepath.Dir(file))) {
		return slices.Concat([]string{"go", "run"}, of.Flags(), []string{of.Package})
	}
	return []string{name}
}

// The exit statuses of every command that judges.
const (
	ExitHeld        = tally.Held
	ExitBroken      = tally.Broken
	ExitUnknown     = tally.Unknown
	ExitFailed      = tally.Failed
	ExitInterrupted = tally.Interrupted
)

// ExitStatus returns the exit status for a verdict and the run's error, which may be nil. A broken claim takes
// precedence over a later failure of the run.
func ExitStatus(v checkers.Verdict, err error) int {
	switch {
	case v == checkers.Broken:
		return ExitBroken
	case err != nil:
		return ExitFailed
	case v == checkers.Held:
		return ExitHeld
	}
	return ExitUnknown
}
