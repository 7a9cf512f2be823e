package main

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

func TestLogs(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	report, _, code := assay(t, dir, strings.Fields("run -q --setting majority-lww --seed 3 --nemesis clock,kill --duration 10s")...)
	require.Equal(t, results.ExitBroken, code)
	hint := regexp.MustCompile(`\nLogs: +assay logs (\S+)\nExplain it:`).FindStringSubmatch(report)
	require.NotNil(t, hint, report)
	logs := func(want int, flags ...string) (stdout, stderr string) {
		stdout, stderr, code := assay(t, dir, append([]string{"logs", hint[1]}, flags...)...)
		require.Equal(t, want, code, stderr)
		return stdout, stderr
	}

	out, notes := logs(0)
	require.Contains(t, notes, "around the violation of linearizable")
	require.NotContains(t, out, "the load ends")
	steps := regexp.MustCompile(`(?m)^  (\d)\. ([\d.]+)–([\d.]+) s  (client \d+)`).FindAllStringSubmatch(report, -1)
	require.NotEmpty(t, steps)
	for _, s := range steps {
		require.Contains(t, out, " "+s[2]+" step    * step "+s[1]+" begins: "+s[4])
		require.Contains(t, out, " "+s[3]+" step    * step "+s[1]+" ends")
	}
	_, notes = logs(0, "--claim", "no-lost-write")
	require.Contains(t, notes, "to the end, from before the write that broke no-lost-write")

	_, notes = logs(0, "--from", "1000")
	require.Contains(t, notes, "Nothing follows 1000.000 s: the run's last entry is at")
	_, notes = logs(0, "--grep", "no such line")
	require.Contains(t, notes, "No match for --grep in the whole run.")
	help, _ := logs(0, "--help")
	require.NotContains(t, help, "[])")

	out, _ = logs(0, "--json", "--node", "n0", "--node", "2", "--grep", "^boot 2")
	var nodes []int
	for line := range strings.Lines(out) {
		var e struct {
			Kind string
			Node int
		}
		require.NoError(t, json.Unmarshal([]byte(line), &e))
		if e.Kind == "log" {
			nodes = append(nodes, e.Node)
		}
	}
	require.ElementsMatch(t, []int{0, 2}, nodes)

	for flags, want := range map[string]string{
		"--node 7":         "it has n0, n1 and n2",
		"--from soon":      `--from "soon": use seconds`,
		"--from 3 --to 2s": "--from 3 is after --to 2s",
		"--all --to 2":     "--all conflicts",
		"--grep (":         "--grep: error parsing regexp",
		"--claim recovers": `did not break "recovers": it broke linearizable`,
	} {
		out, problem := logs(results.ExitFailed, strings.Fields(flags)...)
		require.Empty(t, out)
		require.Contains(t, problem, want)
	}

	closed, pipe, err := os.Pipe()
	require.NoError(t, err)
	defer pipe.Close()
	require.NoError(t, closed.Close())
	require.Zero(t, assayInto(t, dir, pipe, "logs", hint[1]))
}
