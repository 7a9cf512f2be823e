package nightly

import (
	"cmp"
	_ "embed" // the page
	"io"
	"path/filepath"

	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

var (
	//go:embed assets/blocks.html
	blockSource    string
	blockTemplates = report.Templates(blockSource)
)

const pageStyle = `
.trend { display: flex; gap: 4px; align-items: flex-end; list-style: none; margin: 6px 0; padding: 0; }
.trend li { flex: 0 1 56px; min-width: 0; text-align: center; font-size: 12px; }
.trend a { color: inherit; text-decoration: none; }
.trend span { display: block; border-top: 3px solid; font-weight: 700; }
details { margin: 14px 0; }`

// A trendBar is a nightly run in the picture of the trend. Its height shows the number of runs.
type trendBar struct {
	report.Verdict
	Date, Day, Link, Headline string
	Height                    int
}

// HTML draws the night as one file that needs no other file and no network; nights are the
// earlier ones.
func (s *Summary) HTML(w io.Writer, nights []*Summary) error {
	var trend report.Section
	if len(nights) > 0 {
		bars := trendBars(append(recent(nights), s))
		trend = report.Titled(trendTitle, report.Embedded{HTML: blockTemplates.Lookup("trend"), Data: bars})
	}
	r := s.opening(nights)
	r.Title, r.Verdict, r.Style = s.title(), report.Verdict(s.Word()), pageStyle
	r.Body = s.details(true, trend)
	if s.runs(matrixStage) > 0 {
		r.Body = append(r.Body, report.Embedded{HTML: blockTemplates.Lookup("matrix")})
	}
	r.Footer = report.Paragraphs(s.Assay.String())
	return r.HTML(w)
}

func trendBars(nights []*Summary) (bars []trendBar) {
	mostRuns := max(1, xslices.Max(nights, func(n *Summary) int { return n.total().Runs }))
	for _, n := range nights {
		bars = append(bars, trendBar{
			Verdict: report.Verdict(n.Word()), Date: n.Date, Day: n.Date[max(0, len(n.Date)-len("01-02")):],
			Link:     "../" + filepath.Base(cmp.Or(n.Path, n.Date)) + "/" + pageFile, // A date may have several runs.
			Headline: n.Headline(), Height: 22 + 60*n.total().Runs/mostRuns,
		})
	}
	return bars
}
