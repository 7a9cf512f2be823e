package gotest_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/gotest"
)

func TestUnseenLogPatternIsNotTested(t *testing.T) {
	if os.Getenv(storeIs) != "" {
		s := store(t, "abd")
		s.Settings[0].LogExpect = []string{"^boot", "snapshot"}
		gotest.Run(t, s, "register", gotest.Nemesis("kill"))
		return
	}

	out, passed := child(t, t.Name(), t.TempDir(), "abd", "-assay.runs=1", "-assay.details")
	require.True(t, passed, out)
	require.Contains(t, out, "Not tested: `snapshot`, because no node logged a matching line")
	require.NotContains(t, out, "boot")
	require.NotContains(t, out, "go tool cover", "state machines have no coverage")
}
