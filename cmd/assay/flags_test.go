package main

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
)

// unbounded are values that no number can sensibly have, by the type of the flag. Seeds
// may be anything.
var unbounded = map[string][]string{
	"int":      {"-1", "1000000000000000", "-9223372036854775808", "9223372036854775807"},
	"intSlice": {"3,-1", "0", "3,1000000000000000"},
	"float64":  {"-1", "NaN", "Inf", "-Inf", "1e300"},
	"duration": {"-1s", "-2562047h", "2562047h"},
}

// Every number that a command takes is bounded: a new flag cannot be forgotten. The
// command's context is over, so what is not refused ends too, with another error.
func TestEveryNumberOfAFlagIsBounded(t *testing.T) {
	testsize.Long(t)
	run := brokenRun(t)
	t.Chdir(t.TempDir())
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for _, args := range [][]string{
		{"run", "--setting", "abd"}, {"matrix", "--quiet"}, {"nightly", "--world", "sim", "--quiet"},
		{"shrink", "--quiet", run}, {"replay", run}, {"rerun", "--quiet", run}, {"compare", run, run}, {"serve"},
		{"check", run}, {"cluster"}, {"hunt"}, {"merge", run},
	} {
		root := program().Root()
		c, _, err := root.Find(args)
		require.NoError(t, err)
		c.Flags().VisitAll(func(f *pflag.Flag) {
			values := unbounded[f.Value.Type()]
			if len(values) > 0 && !testsize.Full() { // one that is too small and one that is too large
				values = []string{values[0], values[len(values)-1]}
			}
			for _, value := range values {
				root := program().Root()
				root.SetArgs(append(append([]string{}, args...), "--"+f.Name+"="+value))
				var out *rangecheck.Error
				require.ErrorAs(t, root.ExecuteContext(ctx), &out, "%s --%s %s", args[0], f.Name, value)
				require.Equal(t, f.Name, out.Flag)
			}
		})
	}
	entries, err := os.ReadDir(".")
	require.NoError(t, err)
	require.Empty(t, entries, "a run that is refused leaves nothing")
}

func TestScheduleFileDecidesWhenFaultsAre(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("faults", []byte("at 1s for 2s partition majority\n"), 0o644))
	root := program().Root()
	root.SetArgs(strings.Fields("run -q --setting abd --seed 1 --duration 8s --nemesis kill:one@4s-5s --schedule faults --out ."))
	require.NoError(t, root.ExecuteContext(t.Context()))
	kept, err := filepath.Glob("sim-abd-*/history.assay")
	require.NoError(t, err)
	require.Len(t, kept, 1)
	h, err := history.ReadFile(kept[0])
	require.NoError(t, err)
	began := map[string]time.Duration{}
	for _, f := range h.Faults {
		began[f.Kind] = time.Duration(f.Start).Round(10 * time.Millisecond)
	}
	require.Equal(t, map[string]time.Duration{"partition": 2 * time.Second, "kill": 5 * time.Second}, began, "the fault phase begins at 1 s")
}

func TestScheduleFileNamesAZone(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("faults", []byte("at 100ms for 500ms partition east\n"), 0o644))
	run := func(zones string) error {
		root := program().Root()
		root.SetArgs(strings.Fields("run -q --setting abd --seed 1 --schedule faults --out . --zones " + zones))
		return root.ExecuteContext(t.Context())
	}
	require.NoError(t, run("east,west,rtt=10ms"))
	require.ErrorContains(t, run("north,south,rtt=10ms"), "east")
	require.ErrorContains(t, run("east,west,rtt=far"), "--zones")
}

func brokenRun(t *testing.T) string {
	s := experiment.Default(sut.Subject(), experiment.Sim)
	s.Setting, s.Nemesis, s.Seed = "majority-lww", "clock", 3
	s.SetDuration(time.Second)
	d, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	_, err = experiment.Execute(t.Context(), s, experiment.Options{Dir: d})
	require.NoError(t, err)
	return d.Path()
}

// What is wrong with a value is said in plain words, and never as a verdict.
func TestWrongValuesOfFlags(t *testing.T) {
	for args, says := range map[string]string{
		"run --seed x":                       `--seed "x": use a whole number from 0`,
		"run --clients 99999999999999999999": `--clients 99999999999999999999: the number is too large`,
		"run --duration 5":                   `--duration "5": use a duration`,
		"run --rate fast":                    `--rate "fast": use a number`,
		"run --json=maybe":                   `--json "maybe": use true or false`,
		"matrix --nodes 3,x":                 `--nodes "3,x": use whole numbers separated by commas`,
		"matrix --workers -1":                `--jobs -1 is out of range: use 0 to 1024`,
		"members --timeout -1s":              `--timeout -1s is out of range: use 1ms to 720h`,
		"serve --log-level loud":             `--log-level: "loud" is not debug, info, warn or error`,
	} {
		root := program().Root()
		root.SetArgs(strings.Fields(args))
		err := root.ExecuteContext(t.Context())
		require.ErrorContains(t, err, says)
		require.NotContains(t, err.Error(), "strconv")
	}
}

// A broken claim stays broken where it cannot be printed, and nothing else is green then.
func TestOutputThatCannotBeWritten(t *testing.T) {
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Skip("this system has no /dev/full")
	}
	defer full.Close()
	run := brokenRun(t)
	for _, c := range []struct {
		args string
		code int
	}{
		{"replay " + run, results.ExitBroken},
		{"run --setting majority-lww --nemesis clock --seed 3 --duration 1s", results.ExitBroken},
		{"run --setting abd --seed 3 --duration 2s", results.ExitFailed},
		{"compare " + run + " " + run, results.ExitFailed},
	} {
		require.Equal(t, c.code, assayInto(t, t.TempDir(), full, strings.Fields(c.args)...), c.args)
	}
}

// A changed file is told by its name and its field.
func TestRecordedNumberOutOfRange(t *testing.T) {
	run := brokenRun(t)
	file := filepath.Join(run, "test.json")
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, []byte(strings.Replace(string(text), `"keys": 5`, `"keys": 1000000000000`, 1)), 0o644))
	for _, command := range []string{"replay", "shrink"} {
		_, stderr, code := assay(t, ".", command, run)
		require.Equal(t, results.ExitFailed, code)
		require.Contains(t, stderr, file+`: "keys" is 1000000000000, which is out of range: use 1 to 1000000`)
	}
}
