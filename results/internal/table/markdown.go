package table

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/results/rundir"
)

// Markdown writes a summary in GitHub's dialect: the answer, the verdict, the cells that need attention, and the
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
	verdict := m.verdict()
	v := m.overview(TableOptions{}, len(m.settings()) > mostRows)
	legend := []string{strings.Join(v.marks, "; "), strings.Join(v.mixes, " "), strings.Join(v.figures, "; "), about}
	notes := slices.Concat(legend, m.effort(), m.notes(false))
	r := report.Report{
		Title: m.headline(),
		Lead: slices.Concat([]report.Block{
			report.List{Items: report.Items(m.answer()...)},
			report.Paragraph{Label: verdict.word, Text: verdict.sentence()},
			m.lessonList(), m.partitionList(),
		}, m.urgent(func(path string) string { return rundir.LinkTo(dir, path) }), m.advice(textfmt.Printable)),
		Body: []report.Block{
			report.Titled(title, report.Paragraph{Text: m.aboutRows()}, v.table()),
			report.List{Items: report.Items(notes...)}, m.glossaryTable(), m.evidence(),
		},
		Footer: []report.Block{report.Command{Label: "Made by", Line: m.Command}},
	}
	return r.Markdown()
}

func (m *Matrix) lessonList() report.List {
	return report.List{Intro: lessonsHeading + ":", Items: report.Items(m.lessons()...)}
}

func (m *Matrix) partitionList() report.List {
	return report.List{Intro: partitionsHeading + ":", Items: report.Items(m.partitions()...)}
}

func (m *Matrix) glossaryTable() report.Table {
	if lines := m.glossary(textfmt.Printable); lines != nil {
		return report.Table{Rows: slices.Insert(lines, 0, []string{"setting", "how it works"}), Names: 2}
	}
	return report.Table{}
}

// urgent has a section for each state of cells that need attention. link returns the address of a run directory.
func (m *Matrix) urgent(link func(path string) string) []report.Block {
	return xslices.Map([]State{Surprise, RunFailed, Silent, Undecided}, func(s State) report.Block {
		return report.Section{Title: headings[s], Class: "urgent", Blocks: []report.Block{m.cellList(s, false, link)}}
	})
}

func (v *overview) table() report.Table {
	rows := make([][]string, 1+len(v.rows))
	for _, c := range slices.Concat(v.names, v.claims, v.costs) {
		rows[0] = append(rows[0], c.title())
		for i := range v.rows {
			rows[1+i] = append(rows[1+i], c.cells[i].text)
		}
	}
	return report.Table{Rows: rows, Names: len(v.names) + len(v.claims)}
}

// title returns the heading of a column in one line.
func (c *column) title() string {
	if c.right && c.above != "" { // These are words, and the others are the parts of a formula.
		return c.above + " " + c.head
	}
	return c.above + c.head
}
