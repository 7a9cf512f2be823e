package nightly

import (
	"cmp"
	_ "embed" // the page
	"fmt"
	"html/template"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

var (
	//go:embed assets/night.html
	pageSource   string
	pageTemplate = template.Must(template.New("night.html").Funcs(template.FuncMap{"code": plot.Code}).Parse(pageSource))
)

// pageModel is the data of the template.
type pageModel struct {
	*Summary
	look
	Style      template.CSS
	Sections   []section
	Legend     []term
	Grid       [][]string
	GridLegend string
	Stages     []pageStage
	Nights     []pageNight
	Matrix     bool // there is one beside the page
}

// look is the presentation of a verdict.
type look struct{ Class, Mark string }

var looks = map[string]look{"held": {"held", "✓"}, "broken": {"broken", "✗"},
	"failed": {"broken", "!"}, "unknown": {"unknown", "?"}, results.Interrupted: {"unknown", "?"}}

// pageStage is a stage as a table, the settings by the mixes of faults.
type pageStage struct {
	Name, About, Took string
	Mixes             []string
	Rows              []pageRow
}

type pageRow struct {
	Setting string
	Cells   []*pageCell // parallel to Mixes; nil: it was not run
}

type pageCell struct {
	look
	Word, Title string
}

type pageNight struct {
	look
	Date, Word, Link string
}

// HTML draws the night as one file that needs no other file and no network; nights are the
// earlier ones.
func (s *Summary) HTML(w io.Writer, nights []*Summary) error {
	m := pageModel{Summary: s, Style: template.CSS(plot.Style), look: looks[s.Word()], Legend: legend}
	m.Grid, m.GridLegend = s.evidence().Grid(), ledger.Legend
	for _, x := range s.sections() {
		for i := range x.Items {
			it := &x.Items[i]
			if it.Text = textfmt.Printable(it.Text); it.Path != "" {
				it.Path = rundir.PageLink(s.Path, it.Path)
			}
		}
		m.Sections = append(m.Sections, x)
	}
	for _, st := range s.Stages {
		if len(st.Cells) == 0 {
			continue
		}
		m.Stages = append(m.Stages, drawStage(st))
		m.Matrix = m.Matrix || st.Name == matrixStage
	}
	for _, n := range nights[max(0, len(nights)-trend+1):] {
		link := "../" + filepath.Base(cmp.Or(n.Path, n.Date)) + "/" + pageFile // A date may have several runs.
		m.Nights = append(m.Nights, pageNight{looks[n.Word()], n.Date, n.Word(), link})
	}
	if err := pageTemplate.Execute(w, &m); err != nil {
		return fmt.Errorf("nightly: rendering the summary: %w", err)
	}
	return nil
}

// mixOf returns the name and position of a cell's faults in the matrix. Other faults keep their names, and come
// last.
func mixOf(faults string) (name string, place int) {
	all := matrix.Mixes(experiment.Sim)
	for i, m := range all {
		if faults == m.Name || faults == m.Nemesis {
			return m.Name, i
		}
	}
	return strings.ReplaceAll(faults, ",", ", "), len(all)
}

func drawStage(st *Stage) pageStage {
	out := pageStage{Name: st.Name, About: st.about(), Took: textfmt.Span(st.Took.Round(time.Second))}
	place := map[string]int{} // of the mixes
	split := func(c *Cell) (setting, mix string) {
		mix, at := mixOf(c.scope().Faults)
		place[mix] = at
		return c.scope().cluster(), mix
	}
	for _, c := range st.Cells {
		if _, mix := split(c); !slices.Contains(out.Mixes, mix) {
			out.Mixes = append(out.Mixes, mix)
		}
	}
	slices.SortStableFunc(out.Mixes, func(a, b string) int { return place[a] - place[b] })
	for _, c := range st.Cells { // in order of their names
		setting, mix := split(c)
		if n := len(out.Rows); n == 0 || out.Rows[n-1].Setting != setting {
			out.Rows = append(out.Rows, pageRow{setting, make([]*pageCell, len(out.Mixes))})
		}
		title := fmt.Sprintf("%s, %s", textfmt.Plural(c.Runs, "run"), textfmt.Plural(c.Promises, "check"))
		if c.Availability.Runs > 0 {
			title += ", " + percent(c.Availability.mean()) + " available"
		}
		if c.Why != "" {
			title += "; " + c.Why
		}
		out.Rows[len(out.Rows)-1].Cells[slices.Index(out.Mixes, mix)] = &pageCell{looks[c.word()], c.word(), title}
	}
	return out
}
