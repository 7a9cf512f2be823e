//go:build !chaos

package gotest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/gotest"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// A store that needs containers is skipped where none may be started: it does not pass.
func TestContainersAreSkipped(t *testing.T) {
	skipped := false
	t.Run("skips", func(t *testing.T) {
		t.Cleanup(func() { skipped = t.Skipped() })
		real := subject.Setting{Name: "only", System: struct{ docker.System }{sut.New(sut.Profile{})}}
		gotest.Run(t, &subject.Subject{Name: "real", Settings: []subject.Setting{real}}, "")
	})
	require.True(t, skipped)
}
