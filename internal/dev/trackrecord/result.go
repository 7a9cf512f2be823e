package trackrecord

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"time"
)

const resultSchema = 1

// Result is the content of a result.json.
type Result struct {
	Schema int `json:"schema"`
	// Recipe is the digest of the recipe that was measured.
	Recipe string `json:"recipe"`
	Origin
	// Problem is why the row failed its check. The other fields may then be incomplete.
	Problem string `json:"problem,omitempty"`

	World string `json:"world"`
	// Version is what the first node of a find reported, if the subject can ask it.
	Version string `json:"version,omitempty"`
	// Runs used the affected release. Broken of them broke the claim, and Finds of those had the evidence.
	Runs   int `json:"runs"`
	Broken int `json:"broken"`
	Finds  int `json:"finds"`
	// PerRun is the mean time of those runs, and FirstFind their sum up to and including the first
	// find. Both are CPU time in a simulated world, and elapsed time elsewhere.
	PerRun    time.Duration `json:"per_run_ns"`
	FirstFind time.Duration `json:"first_find_ns"`
	// Evidence comes from a find.
	Evidence []Quote `json:"evidence,omitempty"`
	// FixedHeld and FixedUndecided count the runs with the fix.
	FixedHeld      int `json:"fixed_held,omitempty"`
	FixedUndecided int `json:"fixed_undecided,omitempty"`
	// Case is nil outside the simulators.
	Case *Case `json:"case,omitempty"`
}

// Case describes the regression case of a row.
type Case struct {
	// File is in the row's directory.
	File   string `json:"file"`
	Ops    int    `json:"ops"`
	Faults int    `json:"faults"`
	// Shrunk is false if every shrunk run lost the evidence, so that the case is a whole find.
	Shrunk bool `json:"shrunk"`
}

// Origin says where a result was measured.
type Origin struct {
	// Commit ends in "+" if the sources had uncommitted changes.
	Commit   string `json:"commit"`
	Hardware string `json:"hardware"`
}

var cpuModel = regexp.MustCompile(`(?m)^model name\s*: (.+)$`)

// thisOrigin describes the repository at root and this machine.
func thisOrigin(ctx context.Context, root string) Origin {
	git := func(args ...string) string {
		out, _ := exec.CommandContext(ctx, "git", append([]string{"-C", root}, args...)...).Output() // an export has no commit
		return strings.TrimSpace(string(out))
	}
	commit := git("rev-parse", "--short", "HEAD")
	if commit == "" {
		commit = "unknown"
	} else if git("status", "--porcelain", "--", ".", ":!"+rowsDir, ":!"+overviewFile) != "" {
		commit += "+"
	}
	model := runtime.GOARCH
	info, _ := os.ReadFile("/proc/cpuinfo") // only Linux has it
	if m := cpuModel.FindSubmatch(info); m != nil {
		model = string(m[1])
	}
	return Origin{commit, fmt.Sprintf("%d cores of %s, %s, %s", runtime.NumCPU(), model, runtime.GOOS, runtime.Version())}
}

// problem returns why a row that has a recipe does not count, or "".
func (r *Row) problem() string {
	switch {
	case r.Result == nil:
		return "It has not been measured."
	case r.stale():
		return "Its recipe has changed since it was measured."
	}
	return r.Result.Problem
}

// counts reports whether the row has a current result that passed its check.
func (r *Row) counts() bool { return r.hasRecipe() && r.problem() == "" }

func (r *Row) stale() bool { return r.Result != nil && r.Result.Recipe != r.digest() }
