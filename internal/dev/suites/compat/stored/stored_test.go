package stored

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/cli"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// release is what the archive of a release holds.
type release struct {
	name           string
	historyVersion byte
	runs           map[string]storedRun
	nightlyRuns    int
	failures       int      // of the nightly run
	known          []string // the names of the first known failures
	huntOps        int      // in its shards; 0 if it has no shards and cases
	huntFailures   int
	hashes         bool // its cases record the hashes of their histories
	turns          bool // its CASPaxos proposers take turns, which determines the history of the run "bank"
}

type storedRun struct {
	verdict checkers.Verdict
	hash    string // its first digits
	ops     int
	faults  string
}

var releases = []release{
	{
		name: "5a10829", historyVersion: 1, nightlyRuns: 24, failures: 1, known: []string{"sim-abd-kill-20260101000014"},
		runs: map[string]storedRun{
			"bank":     {checkers.Held, "633e30b8b8914a76", 432, "partition partition"},
			"broken":   {checkers.Broken, "2c7bfdcaae025f94", 432, "clock clock"},
			"calm":     {checkers.Held, "2cfb6de24607335b", 432, ""},
			"held":     {checkers.Held, "1221b436b6749d8d", 633, "partition clock pause kill clock partition kill pause"},
			"members":  {checkers.Held, "ea6cd6b8e539c674", 424, "join bitflip slowdisk leave slowdisk"},
			"siblings": {checkers.Held, "6fa3725800735f11", 407, "kill kill"},
		},
	},
	{
		name: "7d02515", historyVersion: 2, nightlyRuns: 25, failures: 2, huntOps: 26586, huntFailures: 4,
		known: []string{"sim-abd-power-20260101000014", "sim-abd-all-20260101000017"},
		runs: map[string]storedRun{
			"bank":     {checkers.Held, "d5720ba2fe8ec3df", 432, "partition partition"},
			"broken":   {checkers.Broken, "17a6526cb19af748", 432, "clock clock"},
			"calm":     {checkers.Held, "2cfb6de24607335b", 432, ""},
			"held":     {checkers.Held, "b0387881b47002f8", 641, "partition pause power kill clock pause partition kill"},
			"members":  {checkers.Held, "c9662eb142e305d9", 447, "join disk disk leave disk"},
			"siblings": {checkers.Held, "f99f8fa59876c25c", 407, "kill kill"},
		},
	},
	{
		name: "2b31356c", historyVersion: 2, nightlyRuns: 81, failures: 20, huntOps: 26616, huntFailures: 1, hashes: true,
		known: []string{"sim-abd-power-20260101000014", "sim-abd-all-20260101000017"},
		runs: map[string]storedRun{
			"bank":     {checkers.Held, "99456fa5f95a0772", 432, "partition partition"},
			"broken":   {checkers.Broken, "2c7f5224c8ee2d77", 432, "clock clock"},
			"calm":     {checkers.Held, "960479e754ab2db5", 432, ""},
			"held":     {checkers.Held, "3e1d64f07d691b6b", 641, "partition pause power kill clock pause partition kill"},
			"members":  {checkers.Held, "12edeb9a76d81593", 452, "join disk disk leave disk"},
			"siblings": {checkers.Held, "802cd2c85fbdafb5", 407, "kill kill"},
		},
	},
	{
		name: "eb4bcba4", historyVersion: 2, nightlyRuns: 319, failures: 1, huntOps: 26616, huntFailures: 1, hashes: true,
		known: []string{"sim-abd-3-2-2-power-20260101000014"},
		runs: map[string]storedRun{
			"bank":     {checkers.Held, "99456fa5f95a0772", 432, "partition partition"},
			"broken":   {checkers.Broken, "2c7f5224c8ee2d77", 432, "clock clock"},
			"calm":     {checkers.Held, "960479e754ab2db5", 432, ""},
			"held":     {checkers.Held, "3e1d64f07d691b6b", 641, "partition pause power kill clock pause partition kill"},
			"members":  {checkers.Held, "12edeb9a76d81593", 452, "join disk disk leave disk"},
			"siblings": {checkers.Held, "802cd2c85fbdafb5", 407, "kill kill"},
		},
	},
	{
		name: "cf050338", historyVersion: 2, nightlyRuns: 21, failures: 2, huntOps: 26616, huntFailures: 1, hashes: true,
		turns: true, known: []string{"sim-abd-3-2-2-power-20260101000014"},
		runs: map[string]storedRun{
			"bank":     {checkers.Held, "c049e9ea1bfb9da8", 432, "partition partition"},
			"broken":   {checkers.Broken, "2c7f5224c8ee2d77", 432, "clock clock"},
			"calm":     {checkers.Held, "960479e754ab2db5", 432, ""},
			"held":     {checkers.Held, "3e1d64f07d691b6b", 641, "partition pause power kill clock pause partition kill"},
			"members":  {checkers.Held, "12edeb9a76d81593", 452, "join disk disk leave disk"},
			"siblings": {checkers.Held, "802cd2c85fbdafb5", 407, "kill kill"},
		},
	},
	{
		name: "aa05659e", historyVersion: 2, nightlyRuns: 203, failures: 1, huntOps: 26616, huntFailures: 1, hashes: true,
		turns: true, known: []string{"sim-abd-3-2-2-kill-20260101004005"},
		runs: map[string]storedRun{
			"bank":     {checkers.Held, "c049e9ea1bfb9da8", 432, "partition partition"},
			"broken":   {checkers.Broken, "2c7f5224c8ee2d77", 432, "clock clock"},
			"calm":     {checkers.Held, "960479e754ab2db5", 432, ""},
			"held":     {checkers.Held, "3e1d64f07d691b6b", 641, "partition pause power kill clock pause partition kill"},
			"members":  {checkers.Held, "12edeb9a76d81593", 452, "join disk disk leave disk"},
			"siblings": {checkers.Held, "802cd2c85fbdafb5", 407, "kill kill"},
		},
	},
	{
		name: "b726dfa3", historyVersion: 2, nightlyRuns: 142, failures: 1, huntOps: 26616, huntFailures: 1, hashes: true,
		turns: true, known: []string{"sim-abd-3-2-2-kill-all-20260101175666"},
		runs: map[string]storedRun{
			"bank":     {checkers.Held, "c049e9ea1bfb9da8", 432, "partition partition"},
			"broken":   {checkers.Broken, "2c7f5224c8ee2d77", 432, "clock clock"},
			"calm":     {checkers.Held, "960479e754ab2db5", 432, ""},
			"held":     {checkers.Held, "3e1d64f07d691b6b", 641, "partition pause power kill clock pause partition kill"},
			"members":  {checkers.Held, "12edeb9a76d81593", 452, "join disk disk leave disk"},
			"siblings": {checkers.Held, "802cd2c85fbdafb5", 407, "kill kill"},
		},
	},
	{
		name: "56eb2e7a", historyVersion: 2, nightlyRuns: 98, failures: 2, huntOps: 31295, huntFailures: 1, hashes: true,
		turns: true, known: []string{"sim-abd-3-2-2-power-unsynced-all-20260101167666"},
		runs: map[string]storedRun{
			"bank":     {checkers.Held, "c049e9ea1bfb9da8", 432, "partition partition"},
			"broken":   {checkers.Broken, "2c7f5224c8ee2d77", 432, "clock clock"},
			"calm":     {checkers.Held, "960479e754ab2db5", 432, ""},
			"held":     {checkers.Held, "3e1d64f07d691b6b", 641, "partition pause power kill clock pause partition kill"},
			"members":  {checkers.Held, "12edeb9a76d81593", 452, "join disk disk leave disk"},
			"siblings": {checkers.Held, "802cd2c85fbdafb5", 407, "kill kill"},
		},
	},
}

// asCommand is the variable that makes the test binary the assay command.
const asCommand = "ASSAY_TEST_AS_COMMAND"

func TestMain(m *testing.M) {
	if os.Getenv(asCommand) != "" {
		(&cli.Program{Subjects: []*subject.Subject{sut.Subject("node")}}).Main()
	}
	os.Exit(m.Run())
}

// assay runs the command in dir, and requires its exit status.
func assay(t *testing.T, dir string, status int, args ...string) (stdout, stderr string) {
	t.Helper()
	return child(t, dir, asCommand, status, args...)
}

// child runs the test binary in dir with a variable set.
func child(t *testing.T, dir, variable string, status int, args ...string) (stdout, stderr string) {
	t.Helper()
	self, err := os.Executable()
	require.NoError(t, err)
	var out, errOut bytes.Buffer
	c := exec.CommandContext(t.Context(), self, args...)
	c.Dir, c.Env, c.Stdout, c.Stderr = dir, append(os.Environ(), variable+"=1"), &out, &errOut
	err = c.Run()
	require.Equal(t, status, c.ProcessState.ExitCode(), "%v: %v\n%s%s", args, err, &out, &errOut)
	return out.String(), errOut.String()
}

// eachRelease runs a test on a fresh copy of the files of each release.
func eachRelease(t *testing.T, test func(t *testing.T, r release, dir string)) {
	for _, r := range releases {
		t.Run(r.name, func(t *testing.T) { test(t, r, unpack(t, r)) })
	}
}

func unpack(t *testing.T, r release) (dir string) {
	dir = t.TempDir()
	zipped, err := gzip.NewReader(bytes.NewReader(read(t, "testdata", r.name+".tar.gz")))
	require.NoError(t, err)
	for archive := tar.NewReader(zipped); ; {
		h, err := archive.Next()
		if err == io.EOF {
			return dir
		}
		require.NoError(t, err)
		if h.Typeflag == tar.TypeDir {
			require.NoError(t, os.MkdirAll(filepath.Join(dir, h.Name), 0o755))
			continue
		}
		data, err := io.ReadAll(archive)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, h.Name), data, 0o644))
	}
}

func read(t *testing.T, path ...string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	require.NoError(t, err)
	return data
}

func decode[T any, S string | []byte](t *testing.T, text S) (v T) {
	t.Helper()
	require.NoError(t, json.Unmarshal([]byte(text), &v))
	return v
}

// replace changes every occurrence of a text in a file, and returns a function that restores it.
func replace(t *testing.T, path, old, new string) (restore func()) {
	t.Helper()
	data := read(t, path)
	require.True(t, bytes.Contains(data, []byte(old)), "%s lacks %q", path, old)
	require.NoError(t, os.WriteFile(path, bytes.ReplaceAll(data, []byte(old), []byte(new)), 0o644))
	return func() { require.NoError(t, os.WriteFile(path, data, 0o644)) }
}

func TestEveryArchiveIsTested(t *testing.T) {
	archives, err := filepath.Glob("testdata/*.tar.gz")
	require.NoError(t, err)
	require.Len(t, archives, len(releases))
}
