// Package need skips a test, with the reason, on a machine that lacks a facility. The scripts in .ci
// provide every facility and set [Variable], so there the test fails instead.
package need

import (
	"debug/elf"
	"errors"
	"os"
	"os/exec"
	"runtime"
	"testing"
)

// Variable is the environment variable that, if not empty, makes a missing facility a failure.
const Variable = "ASSAY_TEST_STRICT"

// Facility ends the test if missing, the error of a probe for the named facility, is not nil.
func Facility(t testing.TB, name string, missing error) {
	t.Helper()
	switch {
	case missing == nil:
	case os.Getenv(Variable) != "":
		t.Fatalf("needs %s, and %s forbids skipping: %v", name, Variable, missing)
	default:
		t.Skipf("needs %s: %v", name, missing)
	}
}

// Linux requires that the test itself runs on Linux.
func Linux(t testing.TB) {
	t.Helper()
	if runtime.GOOS != "linux" {
		Facility(t, "Linux", errors.New("this is "+runtime.GOOS))
	}
}

// Root requires that the test runs as root.
func Root(t testing.TB) {
	t.Helper()
	if os.Geteuid() != 0 {
		Facility(t, "root", errors.New("this is an ordinary user"))
	}
}

// Checkout requires that git tracks the test's directory, which it does not in a source archive.
func Checkout(t testing.TB) {
	t.Helper()
	tracked := exec.CommandContext(t.Context(), Program(t, "git"), "ls-files", "--error-unmatch", ".")
	Facility(t, "a git checkout", tracked.Run())
}

// StaticBinary returns the path of the test binary, which must be able to run in an empty container.
func StaticBinary(t testing.TB) string {
	t.Helper()
	Linux(t)
	path, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	program, err := elf.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()
	if program.Section(".interp") != nil {
		Facility(t, "a static test binary", errors.New("set CGO_ENABLED=0"))
	}
	return path
}
