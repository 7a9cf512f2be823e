package experiment_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// kv is the store that package program is tested with. Each node is a store of its own.
type kv struct{}

func (kv) Name() string { return "kv" }
func (kv) Program() program.Program {
	return program.Program{Package: "github.com/assay-chaos/assay/harness/program/testdata/kv"}
}
func (kv) Clients() program.Program { return kv{}.Program() }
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

func programSpec(system harness.System) experiment.Spec {
	s := experiment.Default(&subject.Subject{Name: "kv", Settings: []subject.Setting{{Name: "only", System: system}}}, experiment.Program)
	s.Setting, s.Nodes, s.Nemesis, s.Seed, s.Claims = "only", 1, "pause", 1, []checkers.Claim{checkers.Linearizable}
	s.SetDuration(2 * time.Second)
	return s
}

// A run of programs is kept with their hashes, and is run again with the same ones only.
func TestProgramsAreRecorded(t *testing.T) {
	testsize.Long(t)
	s := programSpec(kv{})
	of := s.Subject
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Held, out.Result(checkers.Linearizable).Verdict, out.Story())
	require.Greater(t, experiment.Footprint("kv", "only"), int64(1<<20), "the run measures its programs")

	record := out.Record()
	again, err := experiment.FromRecord(record, []*subject.Subject{of})
	require.NoError(t, err)
	same, err := experiment.Execute(t.Context(), again, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, out.Hash, same.Hash)
	twice, different, err := experiment.Twice(t.Context(), again, experiment.Options{})
	require.NoError(t, err)
	require.Empty(t, different)
	require.Equal(t, out.Hash, twice.Hash)

	record.Programs.Nodes = "0123456789abcdef"
	again, err = experiment.FromRecord(record, []*subject.Subject{of})
	require.NoError(t, err)
	_, err = experiment.Execute(t.Context(), again, experiment.Options{})
	require.ErrorIs(t, err, experiment.ErrPrograms)
	require.ErrorContains(t, err, "the server's program has changed since the run (hash "+out.Record().Programs.Nodes[:12]+", was 0123456789ab)")
}

func TestOtherClientsAreRefused(t *testing.T) {
	testsize.Long(t)
	s := programSpec(kv{})
	s.Programs.Clients = "0123456789abcdef"
	_, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.ErrorContains(t, err, "the clients' program has changed")
}

// fickle is a store whose nodes never get the same environment again.
type fickle struct {
	kv
	asked int
}

func (f *fickle) Container(node int, peers []docker.Peer) docker.Container {
	c := f.kv.Container(node, peers)
	f.asked++
	c.Env = map[string]string{"TOKEN": fmt.Sprintf("%04d", f.asked)}
	return c
}

// Two runs differ as soon as a program is told something else, though no client notices.
func TestTwiceNamesAHostCall(t *testing.T) {
	testsize.Long(t)
	s := programSpec(&fickle{})
	s.Rate = 20
	_, different, err := experiment.Twice(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Regexp(t, `^host call #\d+ .* \w+\(`, different)
}
