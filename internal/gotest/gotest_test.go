package gotest_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/gotest"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// storeIs names the setting behind the store of TestPlanted, which a child process runs.
const storeIs = "ASSAY_TEST_STORE"

// exceptIs names faults under which that store promises less.
const exceptIs = "ASSAY_TEST_EXCEPT"

// store is the reference store with a setting, of which somebody promises too much.
func store(t *testing.T, setting string) *subject.Subject {
	p, err := sut.ProfileByName(setting)
	require.NoError(t, err)
	return &subject.Subject{Name: "store", Settings: []subject.Setting{{
		Name: "only", System: sut.New(p.For(3)), Promises: []subject.Promise{{Claim: "linearizable", Except: os.Getenv(exceptIs)}, {Claim: "recovers"}},
	}}}
}

func TestPlanted(t *testing.T) {
	setting := os.Getenv(storeIs)
	if setting == "" {
		t.Skip("it is run by the other tests")
	}
	gotest.Run(t, store(t, setting), "register", gotest.Nemesis("clock"))
}

func TestOmissionsArePrintedWithoutVerbose(t *testing.T) {
	out, passed := planted(t, t.TempDir(), "abd", "-test.v=false", "-assay.runs=1")
	require.True(t, passed, out)
	require.Regexp(t, "assay: TestPlanted: held\nNot tested: .* faults; deletes; \\d+ situations", out)
}

// planted runs TestPlanted in dir.
func planted(t *testing.T, dir, setting string, flags ...string) (output string, passed bool) {
	t.Helper()
	return child(t, "TestPlanted", dir, setting, flags...)
}

// child runs a test in dir, in a process of its own.
func child(t *testing.T, test, dir, setting string, flags ...string) (output string, passed bool) {
	t.Helper()
	c := exec.CommandContext(t.Context(), os.Args[0], append([]string{"-test.run", "^" + test + "$", "-test.v"}, flags...)...)
	c.Dir, c.Env = dir, append(os.Environ(), storeIs+"="+setting)
	out, err := c.CombinedOutput()
	if err != nil {
		require.IsType(t, &exec.ExitError{}, err)
	}
	return string(out), err == nil
}

// again is the command that a failure ends with, without the words before its flags.
func again(t *testing.T, output string) []string {
	t.Helper()
	at := strings.LastIndex(output, "Run it again:")
	require.Positive(t, at, output)
	line, rest, _ := strings.Cut(output[at:], "\n")
	require.True(t, strings.HasPrefix(strings.TrimSpace(rest), "--- FAIL"), "it is the last line: %s", rest)
	command := slices.Concat([]string{"go test github.com/assay-chaos/assay/internal/gotest"}, sources.Running().Flags(), []string{"-run '^TestPlanted$'"})
	require.Contains(t, line, strings.Join(command, " "))
	_, flags, _ := strings.Cut(line, "$'")
	return strings.Fields(flags)
}

// A failure is made small, told, kept as a case that comes first from then on, and gone
// when the store is mended.
func TestFailureIsKeptAndReplayed(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	first, passed := planted(t, dir, "majority-lww")
	require.False(t, passed, first)
	require.Contains(t, first, "linearizable is broken with seed 1\n        Below is the smallest failing run")
	require.Contains(t, first, "Why linearizable is broken")
	require.Empty(t, again(t, first), "the case comes first")
	cases, err := filepath.Glob(filepath.Join(dir, "testdata", "assay", "TestPlanted", "*.json"))
	require.NoError(t, err)
	require.Len(t, cases, 1)

	second, passed := planted(t, dir, "majority-lww")
	require.False(t, passed, second)
	require.Contains(t, second, "a regression case fails again: testdata/assay/TestPlanted/linearizable-1-")
	require.Empty(t, again(t, second))

	third, passed := planted(t, dir, "majority-lww", "-assay.seed=1", "-assay.runs=1")
	require.False(t, passed, third)
	require.Contains(t, third, "linearizable is broken with seed 1\n")

	mended, passed := planted(t, dir, "abd")
	require.True(t, passed, mended)
	require.Contains(t, mended, "1 regression case in")
	require.Contains(t, mended, "1 shown to be fixed")
	require.Contains(t, mended, "20 runs in the sim world, seeds 1 to 20")

	for text, says := range map[string]string{"{": "is damaged", `{"schema": 99}`: "read it with the version that wrote it"} {
		require.NoError(t, os.WriteFile(cases[0], []byte(text), 0o644))
		spoiled, passed := planted(t, dir, "abd")
		require.False(t, passed, spoiled)
		require.Contains(t, spoiled, "a regression case cannot be run")
		require.Contains(t, spoiled, says)
	}
}

// The run directory of a failure goes where the flags say.
func TestFailureLeavesItsDirectory(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	out, passed := planted(t, dir, "majority-lww", "-assay.out=kept")
	require.False(t, passed)
	require.Contains(t, out, "Run directory:  kept")
	pages, err := filepath.Glob(filepath.Join(dir, "kept", "*", "index.html"))
	require.NoError(t, err)
	require.Len(t, pages, 1)

	out, passed = planted(t, dir, "majority-lww", "-assay.out="+pages[0])
	require.False(t, passed)
	require.Contains(t, out, "choose another place with -assay.out")
	require.Contains(t, out, "Why linearizable is broken")

	_, passed = planted(t, t.TempDir(), "majority-lww", "-test.artifacts", "-test.outputdir="+dir)
	require.False(t, passed)
	pages, err = filepath.Glob(filepath.Join(dir, "_artifacts", "internal", "gotest", "Test*", "*", "*", "index.html"))
	require.NoError(t, err)
	require.NotEmpty(t, pages)
}

// What was not tested does not pass, nor does a flag that makes no sense.
func TestTooLittleFails(t *testing.T) {
	for flag, says := range map[string]string{
		"-assay.duration=5ms":      "UNKNOWN",
		"-assay.setting=best":      `unknown setting "best"; available: only`,
		"-assay.nemesis=meteor":    "unknown fault",
		"-assay.world=moon":        "unknown world",
		"-assay.claims=perfection": "unknown claim",
		"-assay.runs=-1":           "-assay.runs",
		"-assay.runs=some":         "use a number, or the name of a run",
		"-assay.runs=gone-7-0000":  "does not plan the run gone-7-0000",
	} {
		out, passed := planted(t, t.TempDir(), "abd", flag)
		require.False(t, passed, "%s: %s", flag, out)
		require.Contains(t, out, says)
	}
}

// A test that is there to show a flaw fails without it.
func TestBreaks(t *testing.T) {
	gotest.Run(t, store(t, "majority-lww"), "", gotest.Nemesis("clock"), nil, gotest.Breaks("linearizable"))
	if os.Getenv(storeIs) != "" {
		gotest.Run(t, store(t, "abd"), "", gotest.Nemesis("clock"), gotest.Breaks("linearizable"))
	}
}

func TestBreaksFailsWithoutTheFlaw(t *testing.T) {
	testsize.Long(t)
	c := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^TestBreaks$")
	c.Env = append(os.Environ(), storeIs+"=abd")
	out, err := c.CombinedOutput()
	require.Error(t, err)
	require.Regexp(t, `none of 32 runs broke linearizable, which was expected\s+20 runs .* 12 aimed runs`, string(out))
}

// containers is a system that only containers can run.
type containers struct{ harness.System }

func (containers) Open(context.Context, harness.World, int) (harness.Client, error) { return nil, nil }

func TestWithoutAWorldItIsRefused(t *testing.T) {
	if os.Getenv(storeIs) != "" {
		gotest.Run(t, &subject.Subject{Name: "real", Settings: []subject.Setting{{Name: "only", System: containers{sut.New(sut.Profile{})}}}}, "")
		return
	}
	c := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^TestWithoutAWorldItIsRefused$", "-test.v")
	c.Env = append(os.Environ(), storeIs+"=none")
	out, err := c.CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(out), "runs in no world")
}

// What a test is asked for is what it runs: its workload, and of the claims those that
// are promised, though people make others of the setting.
func TestRunsWhatItIsAskedFor(t *testing.T) {
	testsize.Long(t)
	gotest.Run(t, sut.Subject(), "bank", gotest.In("abd"), gotest.Nemesis("none"), gotest.Breaks("conserved"))
	gotest.Run(t, sut.Subject(), "register", gotest.In("majority-lww"), gotest.Nemesis("clock"))
}

// Faults that nobody has named leave out what the setting cannot feel.
func TestUnfeltIsLeftOut(t *testing.T) {
	testsize.Long(t)
	s := store(t, "abd")
	s.Settings[0].Unfelt = "pause,clock"
	gotest.Run(t, s, "")
	gotest.Run(t, s, "", gotest.Nemesis("all"))
}

// Runs in which nothing was tested show no flaw either.
func TestBreaksFailsWhereNothingWasTested(t *testing.T) {
	out, passed := child(t, "TestBreaks", t.TempDir(), "abd", "-assay.duration=20ms")
	require.False(t, passed, out)
	require.Contains(t, out, "none of 32 runs broke linearizable")
}

// Each run has a seed of its own, and the command of the one that fails has all flags that
// decide it.
func TestCommandRepeatsTheRun(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	out, passed := planted(t, dir, "majority-query-tag", "-assay.runs=100", "-assay.seed=2", "-assay.nemesis=partition,kill", "-assay.duration=2s", "-assay.claims=linearizable", "-assay.setting=only", "-assay.world=sim")
	require.False(t, passed, out)
	said := regexp.MustCompile(`linearizable is broken with seed (\d+)`).FindStringSubmatch(out)
	require.NotNil(t, said, out)
	require.NotEqual(t, "2", said[1], "it is not the first run that fails")
	flags := again(t, out)
	require.Contains(t, out, "the aimed run")
	require.Regexp(t, `^-assay.runs=[a-z-]+-`+said[1]+`-\w+$`, flags[1])
	require.Equal(t, []string{"-assay.seed=2", flags[1], "-assay.world=sim", "-assay.nemesis=partition,kill",
		"-assay.setting=only", "-assay.claims=linearizable", "-assay.duration=2s"}, flags)
	repeated, passed := planted(t, t.TempDir(), "majority-query-tag", flags...)
	require.False(t, passed, repeated)
	require.Contains(t, repeated, said[0]+"\n")
	require.Equal(t, 1, strings.Count(repeated, "found a violation"), repeated)

	fixed, passed := planted(t, t.TempDir(), "abd", flags...)
	require.True(t, passed, fixed)
	require.Contains(t, fixed, "held: only the run")

	flags[1] = "-assay.runs=100"
	out, passed = planted(t, t.TempDir(), "one-one", flags...) // an ordinary run fails, and is repeated alone
	require.False(t, passed, out)
	require.Equal(t, append([]string{"-assay.seed=2", "-assay.runs=1"}, flags[2:]...), again(t, out))
}

// TestOdd has a name that means something in a pattern, and two subjects.
func TestOdd(t *testing.T) {
	setting := os.Getenv(storeIs)
	if setting == "" {
		t.Skip("it is run by the next test")
	}
	t.Run("R[1]", func(t *testing.T) {
		other := store(t, "abd")
		other.Name = "other"
		gotest.Run(t, other, "", gotest.Nemesis("none"))
		if setting != "none" {
			gotest.Run(t, store(t, setting), "", gotest.Nemesis("clock"))
		}
	})
}

// A case is found again whatever its test is called, by the subject that it is of.
func TestCaseIsFoundAgain(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	out, passed := child(t, "TestOdd", dir, "majority-lww")
	require.False(t, passed, out)
	require.Contains(t, out, "saved in ")
	out, passed = child(t, "TestOdd", dir, "majority-lww")
	require.False(t, passed, out)
	require.Contains(t, out, "a regression case fails again")
	out, passed = child(t, "TestOdd", dir, "abd")
	require.True(t, passed, out)
	require.Contains(t, out, "1 regression case in")
	out, passed = child(t, "TestOdd", dir, "none")
	require.False(t, passed, out)
	require.Contains(t, out, "belongs to subject store, which this test does not run")
}

// A case accuses nobody of what is no promise, or none any more.
func TestCaseOfNoPromise(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	out, passed := planted(t, dir, "majority-lww", "-assay.claims=no-lost-write")
	require.False(t, passed, out)
	require.Contains(t, out, "not saved as a regression case, because flags changed the test")
	require.NoDirExists(t, filepath.Join(dir, "testdata"))

	_, passed = planted(t, dir, "majority-lww")
	require.False(t, passed)
	t.Setenv(exceptIs, "clock")
	out, passed = planted(t, dir, "majority-lww", "-assay.nemesis=none", "-assay.claims=recovers")
	require.True(t, passed, out)
	require.Contains(t, out, "skipped, because the claim is no longer promised")
}

// One run alone is no replay unless its seed is named, and no time is asked for that go
// test does not give.
func TestFlagsTogether(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	_, passed := planted(t, dir, "majority-lww")
	require.False(t, passed)
	out, passed := planted(t, dir, "majority-lww", "-assay.runs=1")
	require.False(t, passed)
	require.Contains(t, out, "a regression case fails again")
	out, passed = planted(t, dir, "abd", "-assay.runs=21", "-assay.claims=recovers")
	require.True(t, passed, out)
	require.Regexp(t, "(?s)held: 21 runs in the sim world, seeds 1 to 21, .*fault +recovers +no-crash\n", out)
	began := time.Now()
	out, passed = planted(t, dir, "abd", "-assay.runs=1", "-assay.for=2s")
	require.True(t, passed, out)
	require.GreaterOrEqual(t, time.Since(began), 2*time.Second)
	out, passed = planted(t, t.TempDir(), "abd", "-assay.for=1h", "-test.timeout=1m")
	require.False(t, passed)
	require.Contains(t, out, "-assay.for=1h0m0s exceeds the time left")
}

// moody is a store whose clients remember the runs before.
type moody struct{ *sut.System }

func (m moody) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	c, err := m.System.Open(ctx, w, node)
	return &moodyClient{c}, err
}

type moodyClient struct{ harness.Client }

var asked int

func (c *moodyClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	if asked++; asked%97 == 0 {
		return harness.Definite(errors.New("not now"))
	}
	return c.Client.Invoke(ctx, key, op)
}

func TestMoody(t *testing.T) {
	if os.Getenv(storeIs) == "" {
		t.Skip("it is run by the other tests")
	}
	s := store(t, "abd")
	s.Settings[0].System = moody{s.Settings[0].System.(*sut.System)}
	gotest.Run(t, s, "register")
}

// Runs that depend on anything but the seed are noticed where every seed runs twice.
func TestTwice(t *testing.T) {
	testsize.Long(t)
	once, passed := child(t, "TestMoody", t.TempDir(), "abd", "-assay.runs=1")
	require.True(t, passed, once)
	twice, passed := child(t, "TestMoody", t.TempDir(), "abd", "-assay.runs=1", "-assay.twice")
	require.False(t, passed, twice)
	require.Contains(t, twice, "two runs with seed 1 differ, first in the history")
	same, passed := planted(t, t.TempDir(), "abd", "-assay.runs=2", "-assay.twice")
	require.True(t, passed, same)
}

func TestPorcupineChecksEveryKey(t *testing.T) {
	out, passed := planted(t, t.TempDir(), "abd", "-assay.runs=2")
	require.True(t, passed, out)
	require.Regexp(t, `Porcupine agrees on [\d,]+ of [\d,]+ keys[;\n]`, out)

	out, passed = planted(t, t.TempDir(), "abd", "-assay.runs=2", "-assay.checker=assay")
	require.True(t, passed, out)
	require.NotContains(t, out, "Porcupine")
}
