package table

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// wording says what the rows did. The past tense suits any number of rows, and claims no more than the runs showed.
type wording struct{ held, broken string }

var wordings = map[checkers.Claim]wording{
	checkers.Linearizable: {"stayed linearizable", "broke linearizability"},
	checkers.FreshReads:   {"never read stale values", "read stale values"},
	checkers.NoLostWrites: {"never lost a write", "lost writes"},
	checkers.Converges:    {"converged", "failed to converge"},
	checkers.Available:    {"stayed available", "became unavailable at times"},
	checkers.Recovers:     {"recovered", "failed to recover"},
	checkers.NoCrash:      {"never crashed", "crashed"},
}

func wordingOf(claim string) wording {
	return cmp.Or(wordings[checkers.Claim(claim)], wording{"kept " + claim, "broke " + claim})
}

var faultNouns = map[string]string{
	noFaults:             "no fault",
	allFaults:            "mixed faults",
	"partition":          "partitions",
	"kill":               "killed processes",
	"power":              "power losses",
	"pause":              "pauses",
	"partition+replace":  "the loss of a node's data",
	"partition+rollback": "the loss of a node's recent data",
}

// under names mixes within a sentence. It returns "" if there are none.
func under(mixes []string) string {
	if len(mixes) == 0 {
		return ""
	}
	return "under " + textfmt.List(xslices.Map(mixes, func(mix string) string { return cmp.Or(faultNouns[mix], mix+" faults") }))
}

// headline names the store and the faults that the answer is about.
func (m *Matrix) headline() string {
	text := cmp.Or(m.Subject, "The store") + " " + cmp.Or(under(xslices.Without(m.Columns, noFaults)), "without faults")
	if m.Interrupted {
		text += ", until the interruption"
	}
	return text
}

// answer states the results in plain words: first the broken promises, and then a line for each claim.
func (m *Matrix) answer() []string {
	var alarms, lines, idle []string
	for _, claim := range m.allClaims() {
		w := wordingOf(claim)
		alarms = append(alarms, m.sentence(claim, promiseBroken, w.broken, ", despite a promise"))

		_, unserving := m.withoutIdle(claim, m.rowsWith(claim, claimHeld))
		idle = xslices.AppendNew(idle, unserving...)

		// The rows that broke a claim are implied by those that kept it.
		lead := m.sentence(claim, claimHeld, w.held, "")
		partly := m.sentence(claim, partlyHeld, w.held, " wherever that was promised and tested")
		if lead == "" && partly == "" {
			lead = m.sentence(claim, claimBroken, w.broken, "")
		}
		lines = append(lines, joinWords(lead, partly,
			m.sentence(claim, notCaught, "made no promise of "+claim, ", but no run broke it"),
			m.sentence(claim, claimUndecided, "left "+claim+" undecided", "")))
	}
	if idle != nil {
		lines = append(lines, m.who(idle)+" served nothing in partitions, so no anomaly could show there.")
	}
	return xslices.Without(append(alarms, lines...), "")
}

// sentence is about the rows in which a claim has an outcome, and is "" if there are none. It names the faults
// if they are the same for all of those rows.
func (m *Matrix) sentence(claim string, o outcome, predicate, ending string) string {
	rows := m.rowsWith(claim, o)
	if o == claimHeld {
		rows, _ = m.withoutIdle(claim, rows)
	}
	if len(rows) == 0 {
		return ""
	}

	faults := m.standing(claim, rows[0]).under
	if slices.ContainsFunc(rows, func(row string) bool { return m.standing(claim, row).under != faults }) {
		faults = ""
	}
	if n := len(rows); claim == string(checkers.Linearizable) && o == claimBroken && n > 2 && n == len(m.settings()) {
		return joinWords("None of the", rowCount(n), "is linearizable", faults) + "."
	}
	return joinWords(m.who(rows), predicate, faults) + ending + "."
}

// who names some rows at the beginning of a sentence.
func (m *Matrix) who(rows []string) string {
	const mostNames, mostExceptions = 6, 3
	all := m.settings()
	names := m.names(rows)
	exceptions := m.names(xslices.Without(all, rows...))
	switch {
	case len(all) == 1:
		return "It"
	case len(all) == 2 && len(rows) == 2:
		return "Both"
	case len(rows) == len(all):
		return "All " + rowCount(len(all))
	case len(names) <= mostNames:
		return textfmt.List(names)
	case len(exceptions) <= mostExceptions:
		return "All but " + textfmt.List(exceptions)
	}
	return fmt.Sprintf("%d of the %s", len(rows), rowCount(len(all)))
}

var smallNumbers = map[int]string{3: "three", 4: "four", 5: "five", 6: "six"}

func rowCount(n int) string { return cmp.Or(smallNumbers[n], textfmt.Plural(n, "row")) }

// joinWords joins the parts that are not empty.
func joinWords(parts ...string) string { return strings.Join(xslices.Without(parts, ""), " ") }
