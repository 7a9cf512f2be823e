package trackrecord

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

const method = `Each command aims at a known bug, so its finds do not predict those of a blind search.
A run is a *find* if it breaks the claim and its logs, report or explanation show the published cause.
A bug counts only if it has a find and the same seeds hold with the fix, if one exists:
no run is broken, and at most one in four is undecided.
Another version of assay gives a seed another history, so a command may need more runs, and a regression case may pass.`

// exampleRow is the bug that the overview shows, because it builds quickly and needs only Go.
const exampleRow = "buntdb-71"

// overview returns the content of [overviewFile].
func (rec *record) overview() string {
	bugs := rec.counted(kindBug)
	var b markdown
	b.title("Track record")
	b.block("%s", headline(bugs))
	if i := slices.IndexFunc(bugs, func(r *Row) bool { return r.ID == exampleRow }); i >= 0 {
		b.example(bugs[i])
	}
	missed := where(rec.rows, func(r *Row) bool { return r.Kind == kindNotReproduced })
	b.block("[The tables](../%s) have the command and the evidence for each bug.\n"+
		"They also list the documented limits that assay shows, and %s that it could not reproduce.",
		tablesFile, textfmt.Plural(len(missed), "published problem"))
	b.huntTotals(bugs)
	b.findTotals(rec.rows)
	b.block("## Method")
	b.block("%s", method)
	if all := slices.Concat(bugs, rec.counted(kindLimit), rec.counted(kindUnconfirmed)); len(all) > 0 {
		b.block("%s", hardware(all))
	}
	return b.String()
}

func (b *markdown) example(r *Row) {
	b.block("One example is %s. %s. In a checkout of assay, this command shows that bug by breaking the claim `%s`:",
		r.name(), strings.TrimSuffix(prose(r.Title), "."), r.Claim)
	b.block("```sh\n%s\n```", summarize(r).Command)
}

func headline(bugs []*Row) string {
	if len(bugs) == 0 {
		return "No published bug has a current result."
	}
	systems := map[string]bool{}
	for _, r := range bugs {
		systems[literal(r.System)] = true
	}
	names := slices.SortedFunc(maps.Keys(systems), func(a, b string) int { return cmp.Compare(strings.ToLower(a)+a, strings.ToLower(b)+b) })
	tagged := func(tag string) int {
		return len(where(bugs, func(r *Row) bool { return slices.Contains(r.Tags, tag) }))
	}
	simulated := where(bugs, func(r *Row) bool { return experiment.Simulated(r.Result.World) })
	return fmt.Sprintf("assay reproduces **%s in %s**, each with one command: %s.\nThey include %s, "+
		"%s and %s. For %d of them a fixed release exists, and it holds under the same command.",
		textfmt.Plural(len(bugs), "published bug"), textfmt.Plural(len(systems), "system"), textfmt.List(names),
		textfmt.Plural(tagged(tagWatch), "watch bug"),
		textfmt.Counted(tagged(tagDisk), "that needs a power or disk fault", "that need a power or disk fault"),
		textfmt.Counted(len(simulated), "that runs in the simulator", "that run in the simulator"),
		len(where(bugs, func(r *Row) bool { return r.Fixed != "" })))
}

// hardware says where the results and the hunts of rows were measured.
func hardware(rows []*Row) string {
	var machines []string
	for _, r := range rows {
		machines = append(machines, literal(r.Result.Hardware))
		for _, h := range r.Hunts {
			machines = append(machines, literal(h.Hardware))
		}
	}
	slices.Sort(machines)
	return fmt.Sprintf("[A tool](../%s/README.md) measured the results on %s.", toolDir, strings.Join(slices.Compact(machines), "; "))
}
