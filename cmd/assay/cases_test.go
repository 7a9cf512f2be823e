package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestCases runs check on the files that testdata/cases/TOPIC/cases.tsv lists. A row has the
// file, the flags, the wanted result ("a|b" if either is right) and any number of texts that
// the output of check -v must contain or, after a "!", must not contain.
func TestCases(t *testing.T) {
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
	for _, text := range texts {
		if absent, ok := strings.CutPrefix(text, "!"); ok {
			require.NotContains(t, output, absent)
		} else {
			require.Contains(t, output, text)
		}
	}
}
