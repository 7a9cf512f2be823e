package table

import (
	"fmt"
	"html/template"
	"io"

	"github.com/assay-chaos/assay/internal/base/plot"
)

// pictureModel is what the template of the picture sees. Its lengths are in points.
type pictureModel struct {
	Style, MatrixStyle   template.CSS
	Width, Height        int
	Texts, Turned, Cells []pictureText
}

type pictureText struct {
	X, Y        int
	Class, Text string
}

// The grid of the picture: a cell with the gap after it, and the names before and above.
const (
	pictureCell   = 25
	pictureRow    = 17
	pictureNames  = 190
	pictureHead   = 80
	pictureLetter = 6 // the width of a letter in the name of a mix
)

// SVG draws the page's heat maps as a standalone picture. The output is deterministic.
func (m *Matrix) SVG(w io.Writer) error {
	p := pictureModel{Style: template.CSS(plot.Style), MatrixStyle: template.CSS(matrixStyle)}
	head := pictureHead
	for _, mix := range m.Columns {
		head = max(head, pictureCell+pictureLetter*len(mix))
	}
	bands, _ := m.bands("")
	for _, b := range bands {
		left := func(claim int) int { return pictureNames + claim*(len(m.Columns)*pictureCell+bandGap) }
		p.Width = max(p.Width, left(len(b.Claims)))
		for k, claim := range b.Claims {
			p.Texts = append(p.Texts, pictureText{left(k), p.Height + 16, "claim", claim.Name})
			for j, mix := range m.Columns {
				p.Turned = append(p.Turned, pictureText{X: left(k) + j*pictureCell + 16, Y: p.Height + head - 6, Text: mix})
			}
		}
		p.Height += head
		for _, r := range b.Rows {
			if r.Again {
				p.Height += bandGap
			}
			p.Texts = append(p.Texts, pictureText{4, p.Height + 12, "", r.Name + " " + r.Numbers})
			for k, cells := range r.Claims {
				for j, c := range cells {
					if c != nil {
						p.Cells = append(p.Cells, pictureText{left(k) + j*pictureCell, p.Height, c.Class, c.Mark})
					}
				}
			}
			p.Height += pictureRow
		}
		p.Height += bandGap
	}
	if err := pictureTemplate.Execute(w, &p); err != nil {
		return fmt.Errorf("results: drawing the picture of the matrix: %w", err)
	}
	return nil
}
