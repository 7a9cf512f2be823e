package page

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/html"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestTheAnswerPrecedesEveryPicture(t *testing.T) {
	run := sample.Run(sample.Broken)
	run.Test.Theory = []rundir.Theory{{Claim: checkers.Linearizable, Promised: true, Reason: "quorums overlap"}}
	page, _ := draw(t, run)
	top, _, _ := strings.Cut(page, "<figure>")
	doc, err := html.Parse(strings.NewReader(top))
	require.NoError(t, err)
	for _, want := range []string{"✗ broken", "Unexpected, because quorums overlap.", run.Test.ReplayCommand(),
		"step 4 16.047–16.048 s client 18 read 6193", "Preceded by partition #1", "During clock #4"} {
		require.Contains(t, text(doc), want)
	}
}

func TestContentsListEverySectionInOrder(t *testing.T) {
	for _, run := range []*rundir.Run{sample.Run(sample.Broken), sample.Run(sample.Held), {}} {
		run.Logs = []rundir.NumberedFile{{File: "logs/node-0.log"}}
		_, doc := draw(t, run)
		var links, sections []string
		for _, a := range all(all(doc, isTag("nav"))[0], isTag("a")) {
			links = append(links, attr(a, "href"))
		}
		for _, h := range all(doc, isTag("h2")) {
			sections = append(sections, "#"+attr(h, "id"))
		}
		require.Equal(t, sections, links)
	}
}

func TestClaimsShareTheSectionOfTheirAnomaly(t *testing.T) {
	h := &history.History{Ops: []history.Op{sample.Write(1, 0, 1, history.OK), sample.Write(2, 2, 3, history.OK),
		sample.Read(1, 4, 5), sample.Read(1, 6, 7), sample.Read(9, 8, 9), sample.Write(3, 10, 11, history.OK)}}
	for name, c := range map[string]struct {
		ops      []int
		sections int
	}{
		"the same operations":     {[]int{0, 1, 2}, 1},
		"a second stale read":     {[]int{0, 1, 3}, 1},
		"the writes alone":        {[]int{0, 1}, 1},
		"a read of a third value": {[]int{0, 1, 4}, 2},
		"a different write":       {[]int{0, 5}, 2},
		"no operations":           {nil, 2},
	} {
		_, doc := draw(t, &rundir.Run{History: h, Verdicts: &rundir.Verdicts{Results: []checkers.Result{
			{Claim: checkers.Linearizable, Verdict: checkers.Broken, Minimal: []int{0, 1, 2}},
			{Claim: checkers.NoLostWrites, Verdict: checkers.Broken, Minimal: c.ops, Reason: "its own reason"},
		}}})
		sections := all(doc, hasClass("violation"))
		require.Len(t, sections, c.sections, name)
		require.Contains(t, text(sections[c.sections-1]), "its own reason", name)
	}
}
