package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/leadership"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results/rundir"
)

// answer summarizes the verdict, its claims and the amount of evidence in a sentence or two.
func answer(run *rundir.Run) string {
	says := strings.ToUpper(VerdictText(run))
	if v := run.Verdicts; v != nil && len(v.Results) > 0 && !onlyScriptFailed(run) {
		says += ": " + claimsInShort(&run.Test, v) + lostInShort(v)
	}
	if h := run.History; h != nil {
		says += fmt.Sprintf(". %s, %s", textfmt.Plural(len(h.Ops), "operation"), textfmt.Plural(len(h.Faults), "fault"))
	}
	if changes := leadership.Count(leadership.Of(run.Account)); changes != "" {
		says += ", " + changes
	}
	return says + "."
}

// Remedies returns a line for each remedy of a run whose verdict is unknown.
func Remedies(run *rundir.Run) (lines []string) {
	if VerdictText(run) != checkers.Unknown.String() {
		return nil
	}
	for _, r := range deciding(run.Verdicts) {
		if remedy := r.Remedy(); remedy != "" && !Silent(&run.Test, &r) {
			lines = xslices.AppendNew(lines, "Remedy: "+remedy)
		}
	}
	return lines
}

// lostInShort says how many acknowledged writes were lost, if any were.
func lostInShort(v *rundir.Verdicts) string {
	most := 0
	for _, r := range deciding(v) {
		if r.Verdict == checkers.Broken {
			most = max(most, r.Lost)
		}
	}
	if most == 0 {
		return ""
	}
	return "; " + textfmt.Plural(most, "write") + " acknowledged and lost"
}

// deciding returns the results that the verdict rests on.
func deciding(v *rundir.Verdicts) []checkers.Result {
	return slices.DeleteFunc(slices.Clone(v.Results), func(r checkers.Result) bool { return r.Informational })
}

// besides qualifies a run that held: it names claims that are not promised, and says if linearizability was not
// checked or does not count.
func besides(test *rundir.Test, v *rundir.Verdicts) string {
	var lucky []string
	ordered := test.World == "" // a history from elsewhere is asked what its owner wants to know
	for _, r := range deciding(v) {
		if t := test.TheoryOf(r.Claim); t != nil && !t.Promised {
			lucky = append(lucky, ClaimText(r.Claim))
		}
		d, _ := checkers.Define(r.Claim)
		ordered = ordered || d.Order || r.Isolation != nil
	}
	linearizable := checkers.ResultOf(v.Results, checkers.Linearizable)
	switch {
	case len(lucky) > 0:
		return ", but nothing promises " + textfmt.List(lucky)
	case !ordered && linearizable.Informational:
		return fmt.Sprintf("; %s (%s) does not count", checkers.Linearizable, linearizable.Verdict)
	case !ordered:
		return fmt.Sprintf("; %s was not checked", checkers.Linearizable)
	case hangsUnchecked(test, v):
		return fmt.Sprintf("; %s was not checked", checkers.Progresses)
	}
	return ""
}

// hangsUnchecked reports whether a disk hung, and nothing checked whether the other nodes kept serving.
func hangsUnchecked(test *rundir.Test, v *rundir.Verdicts) bool {
	faults, _ := test.FaultList() // an invalid list names no fault
	return slices.ContainsFunc(faults, func(f nemesis.Spec) bool { return f.Traits().Any(harness.HangsDisk) }) &&
		!slices.ContainsFunc(v.Results, func(r checkers.Result) bool { return r.Claim == checkers.Progresses })
}

// claimsInShort counts the claims that the verdict is of, and names them.
func claimsInShort(test *rundir.Test, v *rundir.Verdicts) string {
	promised := false
	var names []string
	for _, r := range deciding(v) {
		if r.Verdict == v.Verdict {
			names = append(names, ClaimText(r.Claim))
			t := test.TheoryOf(r.Claim)
			promised = promised || t == nil || t.Promised
		}
	}
	all := textfmt.Plural(len(deciding(v)), "claim")
	switch {
	case v.Verdict == checkers.Held:
		return "all " + all + besides(test, v)
	case v.Interrupted() && v.Verdict == checkers.Unknown:
		return "none of " + all + " was broken before the interruption"
	}
	says := fmt.Sprintf("%d of %s (%s)", len(names), all, strings.Join(names, ", "))
	if v.Verdict == checkers.Broken && !promised {
		says += ", as expected"
	}
	return says
}
