package trackrecord

import "github.com/assay-chaos/assay/internal/base/textfmt"

const findsLead = `A search of each project's tracker found no report of these bugs, and none has been filed.
Each was confirmed without the simulator, though some confirmations match only by conditions and symptom.
The linked file has the cause, the confirmation and, if one is known, a command.
To *cut the power* in a confirmation, keep the data on a loop-mounted ext4 image with default options,
kill the server, copy the mounted image, and restart on the copy.`

// discovered reports whether the row is an unpublished bug that was confirmed without the simulator.
func (r *Row) discovered() bool { return r.Link == "" && r.Confirmation != "" }

// rediscovered reports whether assay found the bug without knowing that others had reported it.
func (r *Row) rediscovered() bool { return r.Link != "" && r.Kind == kindFound }

// findTotals adds the overview's section on the bugs of [markdown.finds].
func (b *markdown) findTotals(rows []*Row) {
	first := where(rows, (*Row).discovered)
	known := where(rows, (*Row).rediscovered)
	if len(first)+len(known) == 0 {
		return
	}
	b.block("## Bugs that assay found")
	b.block("assay has [found](../%s#bugs-that-assay-found) %s of which we know no report, "+
		"and %d that others turned out to have reported.",
		tablesFile, textfmt.Plural(len(first), "bug"), len(known))
}

// finds adds the section on the bugs that assay found without knowing of them, unless there are none.
func (b *markdown) finds(rows []*Row) {
	first := where(rows, (*Row).discovered)
	known := where(rows, (*Row).rediscovered)
	if len(first)+len(known) == 0 {
		return
	}
	b.block("## Bugs that assay found")
	b.findsTable(findsLead, first)
	b.findsTable("assay also found these, which others had already reported:", known)
}

func (b *markdown) findsTable(lead string, rows []*Row) {
	if len(rows) == 0 {
		return
	}
	b.block("%s", lead)
	b.table([]string{"bug", "system", "what goes wrong"}, rows, func(r *Row) []string {
		return []string{r.name(), literal(r.System), r.describe("evidence")}
	})
}
