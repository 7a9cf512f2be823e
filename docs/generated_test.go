package docs

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/workloads"
)

// generators produce the tables that pages include between the lines <!-- generated: NAME --> and
// <!-- end generated -->. The first row of a table is its header.
var generators = map[string]func(*testing.T) [][]string{
	"faults":    faultRows,
	"claims":    claimRows,
	"datatypes": datatypeRows,
	"workloads": workloadRows,
	"scenarios": scenarioRows,
}

var generatedBlock = regexp.MustCompile(`(?ms)^(<!-- generated: (\S+) -->\n).*?^(<!-- end generated -->)$`)

// regenerate returns the page with the content of each generated block replaced by table(NAME).
func regenerate(page string, table func(name string) [][]string) string {
	return generatedBlock.ReplaceAllStringFunc(page, func(block string) string {
		m := generatedBlock.FindStringSubmatch(block)
		return m[1] + markdownTable(table(m[2])) + m[3]
	})
}

func markdownTable(rows [][]string) string {
	var b strings.Builder
	for i, row := range rows {
		for _, cell := range row {
			b.WriteString(strings.TrimRight("| "+strings.ReplaceAll(cell, "|", `\|`), " ") + " ")
		}
		b.WriteString("|\n")
		if i == 0 {
			b.WriteString(strings.Repeat("|---", len(row)) + "|\n")
		}
	}
	return b.String()
}

func codeList[S ~string](names ...S) string {
	spans := make([]string, len(names))
	for i, name := range names {
		spans[i] = "`" + string(name) + "`"
	}
	return strings.Join(spans, ", ")
}

// faultRows has one row for the variants of a kind that the same worlds support.
func faultRows(t *testing.T) [][]string {
	abilities := func(world string) []experiment.Ability {
		of := sut.Subject()
		s := experiment.Default(of, world)
		s.Setting = of.For(s.Workload)
		s.Adjust(experiment.AddNodes)
		all, err := s.Abilities(t.Context())
		require.NoError(t, err)
		return all
	}
	mark := map[bool]string{true: "yes", false: "no"}
	inProgram := abilities(experiment.Program)
	rows := [][]string{{"kind", "variants", "`sim`", "`program`", "`docker`, `local`"}}
	for i, a := range abilities(experiment.Sim) {
		if a.Fault.Traits().Any(harness.Operates|harness.Upgrades) || a.Fault.Needs() == harness.CanDelayFailpoints {
			continue // they depend on the subject
		}
		// A fault has a kernel requirement if and only if the real worlds implement it.
		row := []string{codeList(a.Fault.Kind), "", mark[a.Refusal == nil], mark[inProgram[i].Refusal == nil], mark[a.Requirement() != ""]}
		if a.Fault.Variant != "" {
			row[1] = codeList(a.Fault.Variant)
		}
		if j := slices.IndexFunc(rows, func(r []string) bool { return r[0] == row[0] && slices.Equal(r[2:], row[2:]) }); j >= 0 {
			rows[j][1] += ", " + row[1]
		} else {
			rows = append(rows, row)
		}
	}
	return rows
}

// claimRows omits the session and strict forms of the isolation levels.
func claimRows(*testing.T) [][]string {
	rows := [][]string{{"claim", "meaning", "source"}}
	for _, c := range checkers.ClaimsWhere(func(d checkers.Definition) bool { return d.FormOf == "" }) {
		d, _ := checkers.Define(c)
		rows = append(rows, []string{codeList(c), d.Meaning, d.Source})
	}
	return rows
}

func workloadRows(*testing.T) [][]string {
	rows := [][]string{{"workload", "what clients do", "needs", "default claims"}}
	for _, w := range workloads.All() {
		var needs string
		switch {
		case w.NeedsTxn:
			needs = "transactions"
		case w.NeedsWatch:
			needs = "a change feed"
		case w.NeedsCAS:
			needs = "compare-and-set"
		}
		rows = append(rows, []string{codeList(w.Name), w.Doc, needs, cmp.Or(codeList(w.Claims...), "those of the setting")})
	}
	return rows
}

func TestGeneratedTablesAreCurrent(t *testing.T) {
	unused := maps.Clone(generators)
	for _, page := range pages(t) {
		old, err := os.ReadFile(page)
		require.NoError(t, err)
		blocks := generatedBlock.FindAllStringSubmatch(string(old), -1)
		require.Len(t, blocks, strings.Count(string(old), "\n<!-- generated"), "%s has a malformed marker", page)
		if blocks == nil {
			continue
		}
		for _, m := range blocks {
			require.Contains(t, generators, m[2], page)
			delete(unused, m[2])
		}
		t.Run(pageName(page), func(t *testing.T) {
			got := regenerate(string(old), func(name string) [][]string { return generators[name](t) })
			if *update && got != string(old) {
				require.NoError(t, os.WriteFile(page, []byte(got), 0o644))
				return
			}
			require.Equal(t, string(old), got, "the page is out of date: go test ./docs -run Generated -update")
		})
	}
	require.Empty(t, slices.Sorted(maps.Keys(unused)), "no page includes these tables")
}

func TestRegenerate(t *testing.T) {
	const page = "before\n<!-- generated: a -->\n%s<!-- end generated -->\nbetween\n<!-- generated: b -->\n%s<!-- end generated -->\n"
	table := func(name string) [][]string { return [][]string{{name, "note"}, {"x|y", ""}} }
	const rest = " | note |\n|---|---|\n| x\\|y | |\n"
	want := fmt.Sprintf(page, "| a"+rest, "| b"+rest)
	require.Equal(t, want, regenerate(fmt.Sprintf(page, "stale\n", ""), table))
	require.Equal(t, want, regenerate(want, table))
}

func datatypeRows(*testing.T) [][]string {
	types := []string{"cas-register", checkers.Siblings, "set", "list", "counter", "bank", "queue", "log", "txn"}
	rows := [][]string{append([]string{"claim"}, types...)}
	for _, c := range checkers.ClaimsWhere(func(d checkers.Definition) bool {
		return d.Models != nil && !checkers.IsLevel(d.Claim) && slices.ContainsFunc(types, d.About)
	}) {
		d, _ := checkers.Define(c)
		row := []string{codeList(c)}
		for _, model := range types {
			cell := ""
			if d.About(model) {
				cell = "yes"
			}
			row = append(row, cell)
		}
		rows = append(rows, row)
	}
	return rows
}
