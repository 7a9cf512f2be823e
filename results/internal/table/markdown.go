package table

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/results/rundir"
)

// Markdown writes a summary in GitHub's dialect: the verdict, the cells that need attention, and the
// table that terminals show. Links are relative to the current directory.
func (m *Matrix) Markdown(w io.Writer) error {
	_, err := io.WriteString(w, m.markdown("."))
	return err
}

// saveMarkdown also links to the other files in dir.
func (m *Matrix) saveMarkdown(w io.Writer, dir string) error {
	_, err := fmt.Fprintf(w, "%s\nRates, reasons and all costs are in [%[2]s](%[2]s) and [%[3]s](%[3]s).\n",
		m.markdown(dir), savedPage, savedJSON)
	return err
}

func (m *Matrix) markdown(dir string) string {
	title, about := titleParts(m.Title)
	word, _, says := m.verdict()
	r := report.Report{Title: title, Lead: []report.Block{report.Paragraph{Label: word, Text: says + "."}}}
	for _, s := range []State{Surprise, RunFailed, Silent, Undecided} {
		if list := m.cellList(s, dir); list.Items != nil {
			r.Lead = append(r.Lead, report.Paragraph{Label: headings[s]}, list)
		}
	}
	v := m.overview(TableOptions{})
	notes := []string{strings.Join(v.marks, "; "), strings.Join(v.mixes, " "), strings.Join(v.figures, "; "),
		about, m.Tested}
	if m.CrossCheck.Keys > 0 {
		notes = append(notes, m.CrossCheck.String())
	}
	notes = append(notes, m.notes(false)...)
	r.Body = []report.Block{v.table(), report.List{Items: report.Items(notes...)}, m.evidence()}
	r.Footer = append(m.adviceBlocks(), report.Command{Label: "Made by", Line: m.Command})
	return r.Markdown()
}

func (v *overview) table() report.Table {
	rows := make([][]string, 1+v.lines)
	for _, c := range slices.Concat(v.names, v.claims, v.costs) {
		rows[0] = append(rows[0], c.above+c.head)
		for i := range v.lines {
			rows[1+i] = append(rows[1+i], c.cells[i].text)
		}
	}
	return report.Table{Rows: rows, Names: len(v.names) + len(v.claims)}
}

// cellList lists the cells in a state.
func (m *Matrix) cellList(s State, dir string) (list report.List) {
	all, _ := m.tales(s)
	for _, t := range all[:min(len(all), mostTales)] {
		item := report.Item{Text: t.text(s)}
		if t.sum.Path != "" {
			item.Link = rundir.LinkTo(dir, t.sum.Path)
		}
		list.Items = append(list.Items, item)
	}
	if more := len(all) - mostTales; more > 0 {
		list.Items = append(list.Items, report.Item{Text: fmt.Sprintf("and %d more", more)})
	}
	return list
}
