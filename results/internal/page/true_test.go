package page

import (
	"bytes"
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/html"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
	"github.com/assay-chaos/assay/results/rundir"
)

func number(t *testing.T, n *html.Node, name string) float64 {
	x, err := strconv.ParseFloat(attr(n, name), 64)
	require.NoError(t, err)
	return x
}

var (
	timesOf   = regexp.MustCompile(`(\d+\.(\d+))–(\d+\.\d+) s`)
	processOf = regexp.MustCompile(`client \d+`)
)

// Whatever says in its title when it was stands there on the axis of its picture, and whatever
// says whose it was stands in that lane.
func TestPicturesAreTrueToTheirTitles(t *testing.T) {
	_, doc := draw(t, sample.Run(sample.Broken))
	placed, laned := 0, 0
	for _, p := range all(doc, hasClass("picture")) {
		lanes := map[string]float64{}
		var at, when []float64 // of the axis
		for _, l := range all(p, isTag("text")) {
			if hasClass("end")(l) {
				lanes[text(l)] = number(t, l, "y") - 4
			} else if s, err := strconv.ParseFloat(strings.TrimSuffix(text(l), " s"), 64); err == nil && hasClass("middle")(l) {
				at, when = append(at, number(t, l, "x")), append(when, s)
			}
		}
		toScale := !hasClass("diagram")(p) && len(all(p, hasClass("gap"))) == 0
		for _, g := range all(p, isTag("g")) {
			title := text(all(g, isTag("title"))[0])
			for _, r := range all(g, isTag("rect")) {
				if lane := processOf.FindString(title); hasClass("bar")(r) {
					require.InDelta(t, lanes[lane], number(t, r, "y")+number(t, r, "height")/2, 2, title)
					laned++
				}
				m := timesOf.FindStringSubmatch(title)
				if m == nil || !toScale {
					continue
				}
				last := len(at) - 1
				perSecond := (at[last] - at[0]) / (when[last] - when[0])
				x := func(s string) float64 {
					f, err := strconv.ParseFloat(s, 64)
					require.NoError(t, err)
					return min(max(at[0]+(f-when[0])*perSecond, plot.Left), plot.Right)
				}
				exact := 0.5 + perSecond*math.Pow(10, -float64(len(m[2]))) // the last digit of a title
				left, wide := number(t, r, "x"), number(t, r, "width")
				require.InDelta(t, x(m[1]), left, exact, title)
				require.InDelta(t, x(m[3]), left+wide, exact+2, title) // none is too narrow to be seen
				placed++
			}
		}
	}
	require.Greater(t, placed, 50)
	require.Greater(t, laned, 50)
}

// under returns what a table of a section has under a heading, by row.
func under(t *testing.T, doc *html.Node, section, heading string) (cells []string) {
	table := all(all(doc, func(n *html.Node) bool { return n.Data == "section" && attr(n, "aria-labelledby") == section })[0], isTag("table"))[0]
	column := -1
	for i, h := range all(table, isTag("th")) {
		if column < 0 && text(h) == heading {
			column = i
		}
	}
	require.GreaterOrEqual(t, column, 0, heading)
	for _, row := range all(table, isTag("tr"))[1:] {
		cells = append(cells, text(all(row, isTag("td"))[column]))
	}
	return cells
}

// Each figure stands under its own heading, and each claim leads to its own story.
func TestTablesSayWhatTheRunHas(t *testing.T) {
	const ms = time.Millisecond
	run := sample.Run(sample.Broken)
	run.Verdicts.Phases = []rundir.PhaseStats{{Phase: "faults", Group: "all", OK: 30, Fail: 8, Info: 2, P50: ms, P95: 2 * ms, P99: 3 * ms, Max: 4 * ms}}
	_, doc := draw(t, run)
	for heading, want := range map[string]string{"ok": "75.00 %", "all": "40", "fail": "8", "info": "2", "p50": "1 ms", "p95": "2 ms", "p99": "3 ms", "max": "4 ms"} {
		require.Equal(t, []string{want}, under(t, doc, "phases", heading), heading)
	}
	bit, healed := under(t, doc, "faults", "took effect"), under(t, doc, "faults", "healed")
	for i, f := range run.History.Faults {
		require.Contains(t, bit[i], f.Effect.Evidence)
		require.Contains(t, healed[i], f.Recovery.Evidence)
	}
	for _, claim := range []checkers.Claim{checkers.Linearizable, checkers.NoLostWrites} {
		links := all(doc, func(n *html.Node) bool {
			return n.Data == "a" && strings.Contains(text(n), string(claim)) && strings.HasPrefix(attr(n, "href"), "#")
		})
		require.NotEmpty(t, links)
		story := all(doc, func(n *html.Node) bool { return "#"+attr(n, "id") == attr(links[0], "href") })
		require.Contains(t, text(story[0]), string(claim))
	}

	// The sentence about the replicas counts those keys that are marked in the table.
	differ := 0
	for _, key := range under(t, doc, "replicas", "key") {
		differ += strings.Count(key, "≠")
	}
	require.Contains(t, text(doc), "The replicas differ on "+strconv.Itoa(differ)+" of "+textfmt.Plural(len(run.History.Keys), "key"))
}

// What is the first run's stands under first, and what is the second's under second.
func TestComparisonKeepsTheRunsApart(t *testing.T) {
	a, b := sample.Run(sample.Broken), sample.Run(sample.Broken)
	for i, r := range []*rundir.Run{a, b} {
		r.Verdicts.Phases = []rundir.PhaseStats{{Phase: "faults", Group: "all", OK: 10, P50: time.Duration(i+1) * time.Millisecond}}
		r.Verdicts.Results = []checkers.Result{{Claim: checkers.Linearizable, Verdict: checkers.Broken, Key: -1, Violations: i + 1, Checked: 7}}
	}
	h := *b.History
	h.Ops = h.Ops[:len(h.Ops)/2]
	b.History = &h
	c, err := CompareRuns(a, b)
	require.NoError(t, err)
	var out, page bytes.Buffer
	require.NoError(t, c.Text(&out, 80))
	require.Regexp(t, `p50 +1 ms +2 ms +2\.00\n`, out.String())
	require.Regexp(t, `linearizable +broken +broken +1 of 7 +2 of 7\n`, out.String())
	require.NoError(t, c.HTML(&page))
	doc, err := html.Parse(&page)
	require.NoError(t, err)
	var ends []float64 // of what the charts of each run show
	for _, p := range all(doc, func(n *html.Node) bool { return hasClass("a-ok")(n) && n.Data == "path" }) {
		right := 0.0
		for _, m := range regexp.MustCompile(`L(\d+\.\d) `).FindAllStringSubmatch(attr(p, "d"), -1) {
			x, err := strconv.ParseFloat(m[1], 64)
			require.NoError(t, err)
			right = max(right, x)
		}
		ends = append(ends, right)
	}
	require.Len(t, ends, 2)
	require.InDelta(t, plot.Right, ends[0], 1)
	require.Less(t, ends[1], 0.7*plot.Right, "the second run ended earlier")
}
