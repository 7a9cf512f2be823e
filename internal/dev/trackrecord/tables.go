package trackrecord

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// counted returns the rows of one kind that have a current result.
func (rec *record) counted(kind string) []*Row {
	return where(rec.rows, func(r *Row) bool { return r.Kind == kind && r.counts() })
}

// tables returns the content of [tablesFile].
func (rec *record) tables() string {
	bugs, limits, unconfirmed := rec.counted(kindBug), rec.counted(kindLimit), rec.counted(kindUnconfirmed)
	var b markdown
	b.title("The track record, bug by bug")
	b.block("The [manual](../../../%s) has the totals and the method.", overviewFile)
	b.results("Published bugs", "Each *command* link also has the evidence and the times.", "bug", bugs)
	b.huntTables(bugs)
	b.finds(rec.rows)
	b.results("Documented limits",
		"These systems behave as their documentation says, so these rows do not count as bugs.", "limit", limits)
	b.results("Not confirmed by the maintainers",
		"No published report describes these violations. They do not count.", "violation",
		where(unconfirmed, func(r *Row) bool { return !r.discovered() }))
	if rows := where(rec.rows, func(r *Row) bool { return r.Kind == kindNotReproduced }); len(rows) > 0 {
		b.block("## Not reproduced")
		b.table([]string{"bug", "what goes wrong"}, rows, func(r *Row) []string {
			return []string{r.name(), r.describe("obstacle")}
		})
	}
	if rows := where(rec.runnable(), func(r *Row) bool { return r.problem() != "" }); len(rows) > 0 {
		b.block("## Rows that do not count")
		b.table([]string{"row", "problem"}, rows, func(r *Row) []string { return []string{r.name(), literal(r.problem())} })
	}
	return b.String()
}

// results adds a section with a table of measured rows, unless there are none.
func (b *markdown) results(heading, lead, noun string, rows []*Row) {
	if len(rows) == 0 {
		return
	}
	b.block("## %s", heading)
	b.block("%s", lead)
	header := []string{noun, "what goes wrong", "affected", "fixed", "broken claim", "finds"}
	b.table(header, rows, func(row *Row) []string {
		r := row.Result
		fixed := literal(cmp.Or(row.Fixed, "none"))
		if len(row.FixedArgs) > 0 {
			fixed = "by configuration"
		}
		return []string{row.name(), row.describe("command"), literal(cmp.Or(row.Affected, "default")), fixed,
			"`" + string(row.Claim) + "`", fmt.Sprintf("%d of %d", r.Finds, r.Runs)}
	})
}

// describe returns the title, and a link with the given label to the file that has the row's details.
func (r *Row) describe(label string) string {
	file := rowFile
	if r.counts() {
		file = summaryFile
	}
	title := strings.TrimSuffix(prose(r.Title), ".")
	return fmt.Sprintf("%s ([%s](%s/%s))", title, label, r.ID, file)
}

// name returns the ID as a link to the report.
func (r *Row) name() string {
	if r.Link == "" {
		return r.ID
	}
	return fmt.Sprintf("[%s](%s)", r.ID, r.Link)
}

// timeText formats one of the result's times, and says which clock it is from.
func (r *Result) timeText(d time.Duration) string {
	clock := "elapsed"
	if experiment.Simulated(r.World) {
		clock = "CPU"
	}
	decimals := 0
	for limit := 10 * time.Second; d < limit && decimals < 3; limit /= 10 {
		decimals++
	}
	return fmt.Sprintf("%.*f s %s", decimals, d.Seconds(), clock)
}

// fixText is a sentence on the runs with the fix.
func (r *Result) fixText() string {
	switch {
	case r.FixedHeld == 0:
		return "There is no fix to test."
	case r.FixedUndecided > 0:
		return fmt.Sprintf("The fix held in %s, and left %d undecided.", textfmt.Plural(r.FixedHeld, "run"), r.FixedUndecided)
	}
	return fmt.Sprintf("The fix held in %s.", textfmt.Plural(r.FixedHeld, "run"))
}
