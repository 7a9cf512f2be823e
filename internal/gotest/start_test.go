package gotest_test

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/gotest"
)

type unbootable struct{ sim.System }

func (unbootable) Boot(sim.Host) (sim.Node, error) { return nil, errors.New("no licence") }

func TestUnbootable(t *testing.T) {
	call := os.Getenv(storeIs)
	if call == "" {
		t.Skip("it is run by TestFailedStartLeavesItsLogs")
	}
	s := store(t, "abd")
	s.Settings[0].System = unbootable{s.Settings[0].System.(sim.System)}
	if call == "hunt" {
		gotest.Hunt(t, s, "register", gotest.Nemesis("kill"))
	}
	gotest.Run(t, s, "register", gotest.Nemesis("kill"))
}

func TestFailedStartLeavesItsLogs(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	for _, call := range []string{"test", "hunt"} {
		output, passed := child(t, "TestUnbootable", dir, call)
		require.False(t, passed)
		named := regexp.MustCompile(`in the run directory (.+)`).FindStringSubmatch(output)
		require.NotNil(t, named, output)
		log, err := os.ReadFile(filepath.Join(named[1], "logs", "node-0.log"))
		require.NoError(t, err)
		require.Contains(t, string(log), "no licence")
	}
}
