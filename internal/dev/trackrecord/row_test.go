package trackrecord

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// storeRow is a valid row for the reference store. About four in five of its runs are broken.
const storeRow = `system: the store
kind: bug
title: A skewed clock hides a write
link: https://example.com/1
dir: cmd/assay
args: [--setting, majority-lww, --nemesis, clock@1x, --duration, 3s, --rate, 100, --claims, linearizable]
runs: 4
fixed-args: [--setting, abd]
claim: linearizable
evidence:
  log: 'client [0-9]'
  report: ['linearizable +broken', 'BROKEN']
reason: Only a clock is faulty.
tags: [disk]
`

func edited(t testing.TB, text string, oldNew ...string) string {
	for i := 0; i < len(oldNew); i += 2 {
		require.Contains(t, text, oldNew[i])
		text = strings.Replace(text, oldNew[i], oldNew[i+1], 1)
	}
	return text
}

func TestMistakesInARow(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{storeRow, "", "empty"},
		{"tags:", "tag:", "line 14: unknown key tag"},
		{"  log:", "  logs:", "unknown key logs"},
		{"runs: 4", "runs: 4\nruns: 5", "already defined"},
		{"[disk]", "[disk]\n---\nkind: bug", "more than one"},
		{"kind: bug", "kind: bugs", `kind "bugs"`},
		{"[disk]", "[disc]", `tag "disc"`},
		{"https://example.com/1", "https://example.com/1) x", "https address"},
		{"link: https://example.com/1\n", "", "https address"},
		{"kind: bug", "kind: not-reproduced", "obstacle is missing"},
		{"runs: 4", "runs: 4\nobstacle: none", "has no obstacle"},
		{"runs: 4", "", "runs is 0"},
		{"kind: bug", "kind: bug\ncommand: assay run", "follows from its args"},
		{"kind: bug", "kind: bug\nconfirmation: a patch", "needs no confirmation"},
		{storeRow, "{system: a, kind: found, title: b, reason: c, command: d}", "confirmation is missing"},
		{storeRow, "{system: a, kind: found, title: b, reason: c, command: '# d'}", "must begin with"},
		{"claim: linearizable", "", "claim is missing"},
		{"reason: Only a clock is faulty.", "", "reason is missing"},
		{"cmd/assay", "../assay", "inside the repository"},
		{"--rate, 100", "--seed=3", "sets --seed itself"},
		{"runs: 4", "runs: 4\naffected: v1\nfixed: v2", "exclude each other"},
		{"fixed-args: [--setting, abd]", "affected: v1\nfixed: v1", "different release"},
		{"'client [0-9]'", "'clock ('", "line 11: error parsing regexp"},
		{"'client [0-9]'", "'clock|'", "matches an empty text"},
		{"  log: 'client [0-9]'\n  report: ['linearizable +broken', 'BROKEN']\n", "", "evidence is missing"},
		{"runs: 4\nfixed-args: [--setting, abd]\nclaim: linearizable\nevidence:", "runs: 4\nfile: a.yaml\nclaim: x\nevidence:\n  explain: f", "needs a simulated world"},
	} {
		_, err := parseRow([]byte(edited(t, storeRow, c.old, c.new)))
		require.ErrorContains(t, err, c.want)
	}
}

func TestDigestCoversOnlyTheRecipe(t *testing.T) {
	digest := func(oldNew ...string) string {
		r, err := parseRow([]byte(edited(t, storeRow, oldNew...)))
		require.NoError(t, err)
		return r.digest()
	}
	require.Equal(t, digest(), digest("hides", "loses", "Only a", "A"))
	for _, edit := range [][]string{{"runs: 4", "runs: 5"}, {"3s", "4s"}, {"abd", "caspaxos"}, {"BROKEN", "Ran"}, {"runs: 4", "runs: 4\naffected: v1"}} {
		require.NotEqual(t, digest(), digest(edit...), edit)
	}
}

func TestCommandsOfARecipe(t *testing.T) {
	module := Recipe{Dir: "bench/etcd", Args: []string{"--nemesis", "disk:bitflip:files=*.wal"}, Affected: "v1", Fixed: "v2"}
	require.Equal(t, "go -C bench/etcd run . run --nemesis 'disk:bitflip:files=*.wal' --release v1 --runs 3", module.shellCommand(module.runArgs(false, 3)...))
	require.Equal(t, []string{"run", "--nemesis", "disk:bitflip:files=*.wal", "--release", "v2", "--runs", "3"}, module.runArgs(true, 3))
	file := Recipe{Dir: "examples/redis", File: "a.yaml", Affected: "7.0", FixedArgs: []string{"--setting", "always"}}
	require.Equal(t, "go run ./cmd/assay run -f examples/redis/a.yaml --setting always --release 7.0 --runs 2", file.shellCommand(file.runArgs(true, 2)...))
}

func TestSelectingRows(t *testing.T) {
	rows := []*Row{{ID: "a"}, {ID: "b", Recipe: Recipe{File: "f"}}, {ID: "c", Recipe: Recipe{File: "f", Args: []string{"--world=program"}}},
		{ID: "d", Recipe: Recipe{Args: []string{"--world", "local"}}}}
	simulated, realTime := byWorld(rows)
	require.Equal(t, []*Row{rows[0], rows[2]}, simulated)
	require.Equal(t, []*Row{rows[1], rows[3]}, realTime)
	var days []*Row
	for day := range len(rows) {
		days = append(days, shareOf(rows, 20_001+day)...)
	}
	require.ElementsMatch(t, rows, days)
}

func TestQuote(t *testing.T) {
	text := "one\n  two  words\nthree\n" + strings.Repeat("é", 500) + " needle " + strings.Repeat("x", 500) + "\n"
	quotes, err := patterns{`wo`, `^three$`, `(?s)one.*thr`}.quote("log", text)
	require.NoError(t, err)
	require.Equal(t, []Quote{{"log", "two words"}, {"log", "three"}, {"log", "one"}}, quotes)
	quotes, err = patterns{`needle`}.quote("log", text)
	require.NoError(t, err)
	require.Regexp(t, `^…é+ needle x+…$`, quotes[0].Text)
	_, err = patterns{`one`, `four`}.quote("log", text)
	require.Equal(t, missing{"log", "four"}, err)
}

func TestForeignTextStaysText(t *testing.T) {
	require.Equal(t, "&#35; a&#124;b &#60;/pre&#62; &#91;x&#93;(y) &#96;c&#96; &#42;d&#42; &#95;e&#95; f_g", literal("# a|b\n</pre> [x](y) `c` *d* _e_ f_g"))
	require.Equal(t, "in `*.blk` or <code>a&#124;b</code>, &#60;nil&#62;", prose("in `*.blk` or `a|b`, <nil>"))
}

// FuzzRow also renders what it accepts: no text of a row or a result may add lines or cells to the page.
func FuzzRow(f *testing.F) {
	const result = `{"schema":1,"world":"sim","runs":4,"broken":3,"finds":2,"evidence":[{"source":"log","text":"a\n# b"}],"case":{"file":"a.json"}}`
	f.Add(storeRow, result)
	f.Add("system: a\nkind: not-reproduced\ntitle: \"a | `b\\n|`\"\nlink: https://a/\nobstacle: c", `{"schema":1,"problem":"|"}`)
	f.Add("{system: a, kind: found, title: b, reason: c, command: d, confirmation: e}", "")
	f.Fuzz(func(t *testing.T, rowText, resultText string) {
		row, err := parseRow([]byte(rowText))
		result, _ := parseResult([]byte(resultText))
		if err != nil {
			return
		}
		if row.ID, row.Result = "id", result; result != nil {
			result.Recipe = row.digest()
		}
		if row.counts() {
			_, err := summarize(row).encode()
			require.NoError(t, err)
		}
		cells := 0
		rec := &record{rows: []*Row{row}}
		for line := range strings.Lines(rec.overview() + rec.tables()) {
			require.NotRegexp(t, `^#+ [^A-Z]`, line)
			if !strings.HasPrefix(line, "|") {
				cells = 0
			} else if n := strings.Count(line, "|"); cells == 0 {
				cells = n
			} else {
				require.Equal(t, cells, n, line)
			}
		}
	})
}
