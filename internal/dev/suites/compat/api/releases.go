// Package api checks that programs and scripts written for a release still work
// with the working tree. It is a module of its own, because it needs the git
// history and apidiff, which assay itself does not:
//
//	go test -C internal/dev/suites/compat/api -count=1 .
//
// Exported names are compared by apidiff, and by a comparison that follows aliases, and follows public
// fields, parameters and results into internal types. A release's
// examples and tutorial are type-checked against the working tree. Every command and flag in its help
// must be accepted. The -assay.* flags, routes and JSON fields are compared in the source. The
// release's client library writes to and reads from a current node, and its nodes form a cluster with current ones.
// A sample of its Go tests runs in the simulator, and a sample of its subject files in the local world.
package api

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const module = "github.com/assay-chaos/assay"

const upgradePage = "CHANGELOG.md"

// release is a commit that users may depend on.
type release struct {
	commit string
	// upgrade is the heading in [upgradePage] under which the accepted breaks are listed. Without one, none is accepted.
	upgrade string
	// example is a directory in examples, and tests selects those of its Go tests that run against the working tree.
	example, tests string
	// subject is a directory in examples whose subject file must hold.
	subject string
}

// releases has one line per release. The first had no assay.Test, and the first two had no subject files.
var releases = []release{
	{commit: "5a10829", upgrade: "From release 1"},
	{commit: "7d02515", example: "simulated", tests: "TestHoldsWithoutFaults|TestPartitionMakesTwoPrimaries"},
	{commit: "2b31356c", example: "seats", tests: "TestSeats", subject: "http"},
	{commit: "eb4bcba4", example: "hotkey", tests: "TestHotKey", subject: "http"},
	{commit: "cf050338", example: "chaos", tests: "TestMajority|TestStaleRead", subject: "quorum"},
	{commit: "aa05659e", example: "chaos", tests: "TestClockSkew|TestNewThenOld|TestSloppyQuorum", subject: "http"},
	{commit: "b726dfa3", example: "simulated", tests: "TestHoldsWithoutFaults|TestHuntFindsAFlaw", subject: "quorum"},
	{commit: "56eb2e7a", upgrade: "Programs for release 8", example: "seats", tests: "TestSeats", subject: "http"},
}

// checkout extracts the release from the repository into cache, unless it is
// there already. The path is stable so that Go's build cache applies.
func (r release) checkout(repository, cache string) (string, error) {
	if _, err := run(repository, "git", "cat-file", "-e", r.commit+"^{commit}"); err != nil {
		return "", fmt.Errorf("release %s is not in the git history (in a shallow clone, run git fetch --unshallow): %w", r.commit, err)
	}
	dir := filepath.Join(cache, r.commit)
	if _, err := os.Stat(dir); err == nil {
		return filepath.EvalSymlinks(dir)
	}
	if err := os.MkdirAll(cache, 0o755); err != nil {
		return "", err
	}
	partial, err := os.MkdirTemp(cache, "partial")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(partial)
	archive := filepath.Join(partial, "release.tar")
	if _, err := run(repository, "git", "archive", "--prefix=tree/", "-o", archive, r.commit); err != nil {
		return "", err
	}
	if _, err := run(partial, "tar", "xf", archive); err != nil {
		return "", err
	}
	return dir, os.Rename(filepath.Join(partial, "tree"), dir)
}

// run returns a command's standard output. An error includes its standard error.
func run(dir, name string, args ...string) (string, error) {
	var stderr bytes.Buffer
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, &stderr)
	}
	return string(out), err
}

// breaks maps a name, such as history.Export, to what happened to it.
type breaks map[string]string
