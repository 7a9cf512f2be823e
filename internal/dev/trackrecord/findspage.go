package trackrecord

import "cmp"

const findsLead = `A search of each project's tracker found no report of these bugs, and none has been filed.
Each was confirmed without the simulator.
Another commit gives a seed another history, so a command may need more runs.
To *cut the power*, keep the data on a loop-mounted ext4 image with default options,
kill the server, copy the image while it is mounted, and restart on the copy.`

// finds adds the section on the bugs that assay found without knowing of them, unless there are none.
func (b *markdown) finds(rows []*Row) {
	first := where(rows, func(r *Row) bool { return r.Link == "" && r.Confirmation != "" })
	known := where(rows, func(r *Row) bool { return r.Link != "" && r.Kind == kindFound })
	if len(first)+len(known) == 0 {
		return
	}
	b.block("## Bugs that assay found")
	if len(first) > 0 {
		b.block("%s", findsLead)
	}
	for _, r := range first {
		b.block("**%s** (%s): %s", literal(r.System), r.ID, prose(r.Title))
		if r.hasRecipe() {
			b.block("Its [command and cause](#%s) are below. Confirmation: %s", r.anchor(), prose(r.Confirmation))
			continue
		}
		if r.Command == "" {
			b.block("No command is known that finds it again.")
		} else {
			b.block("```sh\n%s\n```", oneLine(r.Command))
		}
		b.block("%s", prose(r.Reason))
		b.block("Confirmation: %s", prose(r.Confirmation))
	}
	if len(known) > 0 {
		b.block("assay also found these, which others had already reported:")
		b.table([]string{"report", "system", "what goes wrong", "cause", "confirmation"}, known, func(r *Row) []string {
			return []string{r.name(), literal(r.System), prose(r.Title), prose(r.Reason), prose(cmp.Or(r.Confirmation, "none"))}
		})
	}
}
