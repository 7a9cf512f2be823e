package seats

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/workloads"
)

// careless writes without comparing, and so sells seats twice.
type careless struct{ workloads.KV }

func (c careless) CAS(ctx context.Context, key, _, value string) (bool, error) {
	return true, c.Put(ctx, key, value)
}

func init() {
	w := workloads.Open(Model, draw, func(ctx context.Context, kv workloads.KV, flight string, r Request) (int, error) {
		return perform(ctx, careless{kv}, flight, r)
	})
	w.Name = "careless-seats"
	workloads.Define(w)
}

func TestSeats(t *testing.T) {
	testsize.Long(t)
	assay.Test(t, sut.Subject(), "seats", assay.In("caspaxos"))
	assay.Test(t, sut.Subject(), "careless-seats", assay.In("caspaxos"), assay.Nemesis("none"), assay.Breaks("linearizable"))
}

func init() {
	direct := workloads.Open(Model, draw, nil)
	panicking := workloads.Open(Model, draw, func(context.Context, workloads.KV, string, Request) (int, error) { panic("overbooked") })
	direct.Name, panicking.Name = "direct-seats", "panicking-seats"
	workloads.Define(direct)
	workloads.Define(panicking)
	undeclared := workloads.Open(Model, draw, perform) // without NeedsCAS
	undeclared.Name = "undeclared-seats"
	workloads.Define(undeclared)
}

func TestAStoreIsNotAccusedOfLackingCAS(t *testing.T) {
	require.Contains(t, command(t, 3, "run", "-q", "--setting", "abd", "--workload", "undeclared-seats", "--duration", "2s", "--out", t.TempDir()), "NeedsCAS")
}

func TestAClientsMistakeEndsTheRun(t *testing.T) {
	for workload, why := range map[string]string{"direct-seats": "does not implement harness.OpenClient", "panicking-seats": "panicked: overbooked"} {
		s := experiment.Default(sut.Subject(), experiment.Sim)
		s.Setting, s.Workload, s.Seed = "caspaxos", workload, 1
		_, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.ErrorContains(t, err, why)
	}
}

// With this variable the test's program is the whole command, as a user's main would be.
const asCommand = "SEATS_AS_COMMAND"

func TestMain(m *testing.M) {
	if os.Getenv(asCommand) != "" {
		assay.Main(sut.Subject())
	}
	m.Run()
}

// command runs it, and returns what it prints in one line.
func command(t *testing.T, status int, args ...string) string {
	t.Helper()
	c := exec.Command(os.Args[0], args...)
	c.Env = append(os.Environ(), asCommand+"=1")
	out, _ := c.CombinedOutput()
	require.Equal(t, status, c.ProcessState.ExitCode(), "%s", out)
	return strings.Join(strings.Fields(string(out)), " ")
}

func TestCheckTellsAndDrawsAViolation(t *testing.T) {
	dir := t.TempDir()
	require.Contains(t, command(t, 1, "check", "--model", "seats", "-v", "--out", dir, "testdata/twice.jsonl"), "book(seat 0, guest 2) → was free")
	for _, pattern := range []string{"index.html", "counter*"} {
		kept, _ := filepath.Glob(filepath.Join(dir, "twice*", pattern))
		require.Len(t, kept, 1, pattern)
		text, err := os.ReadFile(kept[0])
		require.NoError(t, err)
		require.Contains(t, string(text), "guest")
	}
	smallest, _ := filepath.Glob(filepath.Join(dir, "twice*", "counter*"))
	command(t, 1, "check", "--model", "seats", smallest[0])
}

func TestCheckGivesAWitness(t *testing.T) {
	const file = "testdata/late.jsonl"
	require.Regexp(t, `#1 .* was free #0 .* outcome unknown #2 .* guest 1's Porcupine agrees on 1 of 1 key\.$`, command(t, 0, "check", "--model", "seats", "--witness", file))
	require.Contains(t, command(t, 0, "check", "--model", "seats", "--witness", "--json", file), `"witness":{"claim":"linearizable","order":[{"op":1,`)
	to := filepath.Join(t.TempDir(), "order.jsonl")
	require.Equal(t, file+": held Porcupine agrees on 1 of 1 key.", command(t, 0, "check", "--model", "seats", "--witness="+to, file))
	text, err := os.ReadFile(to)
	require.NoError(t, err)
	require.Equal(t, 3, strings.Count(string(text), "\n"))
}

func TestCheckNamesTheModelThatItLacks(t *testing.T) {
	text, err := os.ReadFile("testdata/twice.jsonl")
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "rooms.jsonl")
	require.NoError(t, os.WriteFile(file, []byte(strings.Replace(string(text), "seats", "rooms", 1)), 0o644))
	for _, flags := range [][]string{{"--claims", "linearizable"}, {"--model", "register"}} {
		require.Contains(t, command(t, 3, append([]string{"check", file}, flags...)...), `does not define the history's model "rooms"`)
	}
}

func TestStopOnViolation(t *testing.T) {
	run := []string{"run", "-q", "--stop-on-violation", "--duration", "2s", "--seed", "1", "--out", t.TempDir(), "--workload"}
	require.Contains(t, command(t, 1, append(run, "careless-seats")...), "The load stopped")
	require.NotContains(t, command(t, 0, append(run, "seats")...), "The load stopped")
}
