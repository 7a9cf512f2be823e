// Package testsize selects how many cases a randomized test tries. By default a test tries a quick
// count, so that the whole suite stays cheap. The full counts are selected with
//
//	ASSAY_TEST_SIZE=full go test ./...
//
// A test makes the same assertions at both sizes.
package testsize

import (
	"fmt"
	"os"
)

// Variable is the environment variable that selects the size: "quick" (the default) or "full".
const Variable = "ASSAY_TEST_SIZE"

// Full reports whether the full counts are selected. It panics on an unknown size, so that a typing
// error cannot silently select the quick counts.
//
// Call it from a test, not from a package-level initializer: the go command's test cache records
// only the variables that are read while tests run.
func Full() bool {
	switch size := os.Getenv(Variable); size {
	case "", "quick":
		return false
	case "full":
		return true
	default:
		panic(fmt.Sprintf("%s is %q: use quick or full", Variable, size))
	}
}

// Pick returns quick or full, according to the selected size.
func Pick[T any](quick, full T) T {
	if Full() {
		return full
	}
	return quick
}
