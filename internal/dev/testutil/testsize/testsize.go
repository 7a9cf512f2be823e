// Package testsize selects how much the tests do. There are three sizes:
//
//	go test ./...                        quick: few random cases, and no long tests
//	ASSAY_TEST_SIZE=long go test ./...   few random cases, and the long tests
//	ASSAY_TEST_SIZE=full go test ./...   many random cases, and the long tests
//
// A test that runs makes the same assertions at every size.
//
// Call these functions from a test, not from TestMain or a package-level initializer: the go command's
// test cache records only the variables that are read while tests run.
package testsize

import (
	"fmt"
	"os"
	"testing"
)

// Variable is the environment variable that selects the size: "quick" (the default), "long" or "full".
const Variable = "ASSAY_TEST_SIZE"

// selected returns the size. It panics on an unknown one, so that a typing error cannot silently skip tests.
func selected() string {
	switch size := os.Getenv(Variable); size {
	case "":
		return "quick"
	case "quick", "long", "full":
		return size
	default:
		panic(fmt.Sprintf("%s is %q: use quick, long or full", Variable, size))
	}
}

// Long skips a test at the quick size. A test is long if it takes seconds with an empty build cache:
// it builds a program, runs a campaign, or starts containers beyond the core tests of each fault.
func Long(t *testing.T) {
	t.Helper()
	if selected() == "quick" {
		t.Skipf("this test has a long build or run: set %s=long", Variable)
	}
}

// Full reports whether the full counts are selected.
func Full() bool { return selected() == "full" }

// Pick returns full at the full size, and quick otherwise.
func Pick[T any](quick, full T) T {
	if Full() {
		return full
	}
	return quick
}
