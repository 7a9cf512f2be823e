package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

// TestCases runs check on the files that testdata/cases/TOPIC/cases.tsv lists. A row has the
// file, the flags, the wanted result ("a|b" if either is right) and any number of texts that
// the output of check -v must contain or, after a "!", must not contain. See also
// checkCounterexamples.
func TestCases(t *testing.T) {
	testsize.Long(t)
	manifests, err := filepath.Glob("testdata/cases/*/cases.tsv")
	require.NoError(t, err)
	require.NotEmpty(t, manifests)
	for _, manifest := range manifests {
		dir := filepath.Dir(manifest)
		t.Run(filepath.Base(dir), func(t *testing.T) {
			listed := []string{"cases.tsv"}
			for _, row := range manifestRows(t, manifest) {
				listed = append(listed, row[0])
				t.Run(row[0]+" "+row[1], func(t *testing.T) {
					t.Parallel()
					checkCase(t, dir, row[0], strings.Fields(row[1]), strings.Split(row[2], "|"), row[3:])
				})
			}
			files, err := os.ReadDir(dir)
			require.NoError(t, err)
			for _, f := range files {
				require.Contains(t, listed, f.Name(), "no row of %s uses this file", manifest)
			}
		})
	}
}

func manifestRows(t *testing.T, manifest string) (rows [][]string) {
	text, err := os.ReadFile(manifest)
	require.NoError(t, err)
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			row := strings.Split(line, "\t")
			require.GreaterOrEqual(t, len(row), 3, "%s: %q", manifest, line)
			rows = append(rows, row)
		}
	}
	return rows
}

func checkCase(t *testing.T, dir, file string, flags, wanted, texts []string) {
	stdout, stderr, code := assay(t, dir, slices.Concat([]string{"check", "-v"}, flags, []string{file})...)
	result := map[int]string{held: "held", broken: "broken", unknown: "unknown", refused: "error"}[code]
	require.Contains(t, wanted, result, "%s%s", stdout, stderr)
	output := strings.ReplaceAll(stdout+stderr, file, "")
	if code == broken {
		checkCounterexamples(t, dir, file, flags)
	}
	for _, text := range texts {
		if absent, ok := strings.CutPrefix(text, "!"); ok {
			require.NotContains(t, output, absent)
		} else {
			require.Contains(t, output, text)
		}
	}
}

// checkCounterexamples saves the counterexamples of a broken file and judges them with the same
// flags, if one of these changes how a file is read.
func checkCounterexamples(t *testing.T, dir, file string, flags []string) {
	reading := []string{"--independent", "--order", "--field", "--ignore-field", "--initial"}
	if !slices.ContainsFunc(flags, func(f string) bool { return slices.Contains(reading, f) }) {
		return
	}
	out := t.TempDir()
	_, stderr, code := assay(t, dir, slices.Concat([]string{"check", "--out", out}, flags, []string{file})...)
	require.Equal(t, broken, code, stderr)
	saved, err := filepath.Glob(filepath.Join(out, "*", "counterexample-*"))
	require.NoError(t, err)
	require.NotEmpty(t, saved)
	for _, name := range saved {
		stdout, stderr, code := assay(t, dir, slices.Concat([]string{"check"}, flags, []string{name})...)
		require.Equal(t, broken, code, "%s%s", stdout, stderr)
	}
}

// The command that a saved check records gives the same verdict, and so does its directory.
func TestSavedCheckIsRepeated(t *testing.T) {
	const dir = "testdata/cases/fields"
	out := t.TempDir()
	_, stderr, code := assay(t, dir, "check", "--out", out, "--model", "register", "--independent", "--order", "time",
		"--field", "who=process", "--field", "status=type,op=f", "--ignore-field", "latency", "own-names.csv")
	require.Equal(t, broken, code, stderr)
	saved := filepath.Join(out, "own-names.csv")
	run, err := results.Peek(saved)
	require.NoError(t, err)
	for _, args := range [][]string{run.Test.Replay[slices.Index(run.Test.Replay, "check"):], {"check", saved}} {
		stdout, stderr, code := assay(t, dir, args...)
		require.Equal(t, broken, code, "%s%s", stdout, stderr)
		require.Regexp(t, `^Porcupine agrees on \d+ of \d+ keys?\.\n$`, stderr)
	}
}

func TestSavedCheckKeepsOverdrafts(t *testing.T) {
	const dir, file = "testdata/cases/banks", "overdraft-allowed.edn"
	out := t.TempDir()
	_, stderr, code := assay(t, dir, "check", "--out", out, "--model", "bank", "--allow-overdraft", file)
	require.Equal(t, held, code, stderr)
	_, stderr, code = assay(t, dir, "check", filepath.Join(out, file))
	require.Equal(t, held, code, stderr)
}
