package serve

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results"
)

// Each fact of a run stands under its heading, a run that failed is not green, and a link leads
// to the run that it names.
func TestIndexIsTrueToTheRuns(t *testing.T) {
	dir := t.TempDir()
	for name, v := range map[string]results.Verdicts{"good": {Verdict: checkers.Held}, "full": {Verdict: checkers.Held, Error: "no space"}} {
		d, err := results.Create(dir, name)
		require.NoError(t, err)
		require.NoError(t, d.WriteTest(results.Test{World: "a world", Plan: results.Plan{Setting: "a setting", Workload: "a workload", Nemesis: "some faults", Seed: 7}}))
		require.NoError(t, d.WriteVerdicts(v))
	}
	web := start(t, dir)
	_, body, _ := get(t, web, "/?sort=run")
	table := body[strings.Index(body, "<thead>"):]
	tags := regexp.MustCompile(`<[^>]*>`)
	cells := func(row, tag string) (all []string) {
		for _, c := range strings.Split(row, "</"+tag+">") {
			all = append(all, strings.TrimSpace(tags.ReplaceAllString(c, "")))
		}
		return all
	}
	rows := strings.Split(table, "</tr>")
	heads := cells(rows[0], "th")
	for i, want := range []map[string]string{{"run ▲": "full", "verdict": "! failed"}, {"run ▲": "good", "verdict": "✓ held"}} {
		want["setting"], want["workload"], want["faults"], want["seed"], want["world"] = "a setting", "a workload", "some faults", "7", "a world"
		for j, text := range cells(rows[i+1], "td") {
			if w, ok := want[heads[j]]; ok {
				require.Equal(t, w, text, heads[j])
				delete(want, heads[j])
			}
		}
		require.Empty(t, want)
	}
	require.Equal(t, 1, strings.Count(table, `"pill held"`))

	for _, path := range []string{"/", "/compare?first=good&second=full"} {
		_, body, _ := get(t, web, path)
		if path == "/" {
			body = body[strings.Index(body, "<tbody>"):]
		}
		links := regexp.MustCompile(`href="/run/([^"]+)/">(.+?)</a>`).FindAllStringSubmatch(body, -1)
		require.Len(t, links, 2, path)
		for _, l := range links {
			require.Equal(t, tags.ReplaceAllString(l[2], ""), filepath.Base(l[1]), path)
		}
	}
}
