//go:build chaos && nightly

package faulttest_test

import (
	"testing"

	"github.com/assay-chaos/assay/internal/dev/suites/faulttest"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

func TestEveryFault(t *testing.T) {
	faulttest.Every(t, sut.Subject(), "abd", experiment.Docker, "")
}
