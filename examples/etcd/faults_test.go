//go:build chaos && nightly

package main

import (
	"testing"

	"github.com/assay-chaos/assay/internal/faulttest"
	"github.com/assay-chaos/assay/results/experiment"
)

func TestEveryFault(t *testing.T) {
	faulttest.Every(t, subject, "linearizable", experiment.Docker, faulttest.Members)
}
