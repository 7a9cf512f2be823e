//go:build nightly

package rerun

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

const kvPackage = "github.com/assay-chaos/assay/harness/program/testdata/kv"

// kv is the test store of package program, which does not sync. The overlay edits its server.
type kv struct{ overlay string }

func (kv) Name() string               { return "kv" }
func (s kv) Program() program.Program { return program.Program{Package: kvPackage, Overlay: s.overlay} }
func (kv) Clients() program.Program   { return program.Program{Package: kvPackage} }
func (kv) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Ports: []int{80}, DataDir: "/data"}
}
func (kv) Ready(context.Context, string) error { return errors.ErrUnsupported }
func (kv) Open(context.Context, harness.World, int) (harness.Client, error) {
	return nil, errors.ErrUnsupported
}
func (kv) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

func (s kv) subject() *subject.Subject {
	return &subject.Subject{Name: "kv", Settings: []subject.Setting{{Name: "only", System: s}}}
}

// syncing returns kv with a server that syncs every write.
func syncing(t *testing.T) kv {
	main, err := filepath.Abs("../../../harness/program/testdata/kv/main.go")
	require.NoError(t, err)
	source, err := os.ReadFile(main)
	require.NoError(t, err)
	const bug = ` || !strings.HasPrefix(key, "synced")`
	require.Contains(t, string(source), bug)
	dir := t.TempDir()
	edited, overlay := filepath.Join(dir, "main.go"), filepath.Join(dir, "overlay.json")
	list, err := json.Marshal(map[string]any{"Replace": map[string]string{main: edited}})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(edited, []byte(strings.Replace(string(source), bug, "", 1)), 0o644))
	require.NoError(t, os.WriteFile(overlay, list, 0o644))
	return kv{overlay}
}

func TestEditedProgramIsComparedWithTheCachedOne(t *testing.T) {
	s := experiment.Default(kv{}.subject(), experiment.Program)
	s.Setting, s.Nodes, s.Nemesis, s.Seed, s.Rate, s.Clients = "only", 1, "power@3x,pause@2x", 1, 9, 4
	s.SetDuration(12 * time.Second)
	run := store(t, s, checkers.NoLostWrites, 0)

	fixed := syncing(t).subject()
	r := rerun(t, run, fixed, Config{Runs: 4})
	require.Equal(t, []string{"the nodes' program"}, r.Changes)
	require.Equal(t, EarlierBuild, r.Baseline)
	require.Less(t, r.Changed.Recurred, r.Unchanged.Recurred)

	run.Test.Programs.Nodes = run.Verdicts.HistoryHash // a hash, but of no cached program
	r = rerun(t, run, fixed, Config{Runs: 1})
	require.Equal(t, EarlierRerun, r.Baseline)

	require.NoError(t, os.Remove(baselinePath(run)))
	r = rerun(t, run, fixed, Config{Runs: 1})
	require.Nil(t, r.Unchanged)
	require.Contains(t, r.NoBaseline, "not in this machine's cache")
}
