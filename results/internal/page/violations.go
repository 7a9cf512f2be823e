package page

import (
	_ "embed" // the sections' template
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/results/internal/pictures"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

//go:embed assets/violations.html
var violationsSource string

// brokenClaim is the text about one broken claim.
type brokenClaim struct {
	story.Telling
	Expected string
	Stacks   []story.NodeStacks
	File     string // the smallest violation as a history
}

// violationView is the section of one anomaly.
type violationView struct {
	Number int
	brokenClaim
	Also    []brokenClaim // the other claims that the anomaly breaks
	Cycle   *pictures.Cycle
	Diagram *pictures.Diagram
	Excerpt *pictures.Excerpt
	Space   *pictures.Spacetime
	KeyPage string
}

// addViolations adds a section for each anomaly, and returns the anchors of the results.
func (m *pageModel) addViolations(
	run *rundir.Run, t *pictures.Timeline, keyPages map[int32]string,
) map[*checkers.Result]string {
	anchors := map[*checkers.Result]string{}
	for _, r := range story.BrokenResults(run) {
		i := slices.IndexFunc(m.Violations, func(v violationView) bool { return covers(run.History, v.Result, r) })
		switch {
		case i >= 0:
			m.Violations[i].Also = append(m.Violations[i].Also, describeBroken(run, r))
		case len(m.Violations) == mostViolations:
			continue
		default:
			i = len(m.Violations)
			v := violationView{Number: i + 1, brokenClaim: describeBroken(run, r), KeyPage: keyPages[r.Key]}
			v.draw(run, t.TypicalLatency())
			m.Violations = append(m.Violations, v)
		}
		anchors[r] = fmt.Sprintf("violation-%d", i+1)
	}
	return anchors
}

// covers reports whether the counterexample of shown also shows the anomaly of r. Both must have the same
// operations, except that r may omit reads, or have other reads with the same results: checkers often choose
// different reads of one stale value.
func covers(h *history.History, shown, r *checkers.Result) bool {
	if h == nil || shown.Key != r.Key {
		return false
	}
	have, want := violation.Ops(h, shown), violation.Ops(h, r)
	isRead := func(i int) bool { return h.Ops[i].F == history.Read && h.Ops[i].Outcome == history.OK }
	others := slices.DeleteFunc(slices.Clone(want), isRead)
	if len(others) == 0 {
		return len(want) > 0 && slices.Equal(have, want)
	}
	type observation struct {
		key   int32
		value history.Value
	}
	seen := map[observation]bool{}
	for _, i := range have {
		if isRead(i) {
			seen[observation{h.Ops[i].Key, h.Ops[i].Out}] = true
		}
	}
	isNew := func(i int) bool { return isRead(i) && !seen[observation{h.Ops[i].Key, h.Ops[i].Out}] }
	return slices.Equal(others, slices.DeleteFunc(slices.Clone(have), isRead)) && !slices.ContainsFunc(want, isNew)
}

func describeBroken(run *rundir.Run, r *checkers.Result) brokenClaim {
	c := brokenClaim{
		Telling:  story.Tell(run, r, mostSteps, mostFaults),
		Expected: story.Expected(&run.Test, r),
		Stacks:   story.StacksOf(run, r.Claim),
	}
	if c.Ending == textfmt.Printable(r.Reason) { // The headline has it.
		c.Ending = ""
	}
	for _, name := range run.Counterexamples {
		if strings.HasPrefix(name, rundir.CounterexamplePrefix+rundir.FileWord(string(r.Claim))+".") {
			c.File = name
		}
	}
	return c
}

func (v *violationView) draw(run *rundir.Run, latency int64) {
	if len(v.Steps) == 0 {
		return
	}
	v.Excerpt = pictures.DrawExcerpt(run, &v.Telling, latency)
	v.Space = pictures.DrawSpacetime(run, &v.Telling)
	v.Cycle = pictures.DrawCycle(run.History, &v.Telling)
	// Beside the messages, a diagram adds only the arrows of contradictory orderings.
	if v.Cycle == nil && (v.Space == nil || v.Circle != nil) {
		v.Diagram = pictures.DrawDiagram(run, &v.Telling, v.Number)
	}
}
