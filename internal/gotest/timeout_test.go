package gotest_test

import (
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/gotest"
	"github.com/assay-chaos/assay/internal/gotest/script"
)

func TestEveryEntryPointFailsWithoutTime(t *testing.T) {
	if entry := os.Getenv(storeIs); entry != "" {
		gotest.Overrun()
		switch s := store(t, "abd"); entry {
		case "test":
			gotest.Run(t, s, "register")
		case "expired":
			gotest.LeaveTime(0)
			gotest.Run(t, s, "register")
		case "hunt":
			gotest.Hunt(t, s, "register")
		case "script":
			gotest.Script(t, s, func(*script.Session) {})
		}
		return
	}

	for _, entry := range []string{"test", "expired", "hunt", "script"} {
		out, passed := child(t, t.Name(), t.TempDir(), entry, "-assay.world=sim")
		require.False(t, passed, out)
		require.Regexp(t, `required runs .* use -timeout \d+m`, out)
	}
}

func TestLateTestRunsWhatShortRuns(t *testing.T) {
	if setting := os.Getenv(storeIs); setting != "" {
		gotest.LeaveTime(time.Hour)
		gotest.Run(t, store(t, setting), "register", gotest.Nemesis("clock"))
		return
	}

	run := func(flag string) string {
		out, passed := child(t, t.Name(), t.TempDir(), "abd", "-assay.world=sim", "-assay.runs=2", flag)
		require.True(t, passed, out)
		return out
	}
	late := run("-test.short=false")
	short := run("-test.short")
	require.Contains(t, late, "some runs were left out")
	require.NotContains(t, short, "some runs were left out")

	summary := regexp.MustCompile(`held: .*aimed run.*\n.*`).FindString(short)
	require.NotEmpty(t, summary, short)
	require.Contains(t, late, summary)
}
