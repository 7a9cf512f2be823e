//go:build nightly

package program_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/subject"
)

// engine is a server in testdata/engines.
type engine struct {
	direct
	dir, name string
	args      []string
}

func (e engine) Program() program.Program { return program.Program{Package: "./" + e.name, Dir: e.dir} }

func (e engine) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Cmd: e.args, Ports: []int{80}, DataDir: "/data"}
}

// newEngine makes a module of a server and the library that it uses, which it downloads.
func newEngine(t *testing.T, name, library string) engine {
	dir := t.TempDir()
	for _, pkg := range []string{name, "serve"} {
		require.NoError(t, os.CopyFS(filepath.Join(dir, pkg), os.DirFS(filepath.Join("testdata", "engines", pkg))))
	}
	for _, args := range []string{"mod init example.org/engines", "get " + library, "get ./..."} {
		cmd := exec.CommandContext(t.Context(), "go", strings.Fields(args)...)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	return engine{dir: dir, name: name}
}

func (e engine) run(t *testing.T, faults string, seed uint64, args ...string) (*trial.Outcome, error) {
	e.args = args
	s := experiment.Default(&subject.Subject{Name: e.name, Settings: []subject.Setting{{Name: "default", System: e}}}, experiment.Program)
	s.Setting, s.Nemesis, s.Nodes, s.Seed, s.Claims = "default", faults, 1, seed, []checkers.Claim{checkers.Linearizable}
	s.SetDuration(10 * time.Second)
	return experiment.Execute(t.Context(), s, experiment.Options{})
}

// verdicts counts those on linearizability in four runs. Badger may fail to start after a power loss, which
// leaves the verdict unknown: it rejects the empty memtable file that it has truncated and then removed.
func (e engine) verdicts(t *testing.T, faults string, args ...string) map[checkers.Verdict]int {
	counts := map[checkers.Verdict]int{}
	for seed := range uint64(4) {
		out, err := e.run(t, faults, seed+1, args...)
		require.NoError(t, err)
		counts[out.Result(checkers.Linearizable).Verdict]++
	}
	t.Log(faults, args, counts)
	return counts
}

func (e engine) keepsWrites(t *testing.T, faults string, args ...string) {
	counts := e.verdicts(t, faults, args...)
	require.Zero(t, counts[checkers.Broken], "%s %v", faults, args)
	require.NotZero(t, counts[checkers.Held], "%s %v", faults, args)
}

// Storage engines build without a Fix, and lose writes only if these are not synced.
func TestEngines(t *testing.T) {
	for name, library := range map[string]string{
		"goleveldb": "github.com/syndtr/goleveldb@v1.0.1-0.20220721030215-126854af5e6d",
		"pebble":    "github.com/cockroachdb/pebble@v0.0.0-20221207173255-0f086d933dac",
		"badger":    "github.com/dgraph-io/badger/v4@v4.9.6",
	} {
		t.Run(name, func(t *testing.T) {
			e := newEngine(t, name, library)
			e.keepsWrites(t, "kill", "sync")
			e.keepsWrites(t, "power", "sync")
			require.NotZero(t, e.verdicts(t, "power")[checkers.Broken])
			if name != "pebble" { // which buffers unsynced writes in the process
				e.keepsWrites(t, "kill")
			}
			if name == "badger" {
				e.keepsWrites(t, "kill", "sync", "tiny")
				_, err := e.run(t, "kill", 1, "huge")
				require.ErrorContains(t, err, "ValueLogFileSize")
			}
		})
	}
}
