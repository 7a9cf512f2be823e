//go:build chaos && nightly

package faulttest_test

import (
	"testing"

	"github.com/assay-chaos/assay/internal/dev/suites/faulttest"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

// It needs root, as limits of resources do.
func TestEveryFaultLocally(t *testing.T) {
	faulttest.Every(t, sut.Subject(), "abd", experiment.Local, "")
}
