package table

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
)

// The committed page and the picture in README are what this version draws of the committed
// matrix.json, which has all that a matrix is. go test -update draws it again.
func TestReferencePage(t *testing.T) {
	const dir = "../../reference/"
	m := readMatrix(t, dir+savedJSON)
	var js, page, picture bytes.Buffer
	require.NoError(t, m.JSON(&js))
	sample.Golden(t, "../"+dir+savedJSON, js.String())
	require.NoError(t, m.HTML(&page, dir))
	sample.Golden(t, "../"+dir+savedPage, page.String())
	require.Less(t, page.Len(), 1<<20)
	require.NoError(t, m.SVG(&picture))
	sample.Golden(t, "../"+dir+savedPicture, picture.String())
	require.NoError(t, xml.Unmarshal(picture.Bytes(), new(struct{})), "browsers are strict about pictures")
}

func readMatrix(t *testing.T, path string) *Matrix {
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	var in struct {
		Title, Command, Tested string
		World, Subject         string
		Untested               []string `json:"not_tested"`
		Ledger                 *ledger.Ledger
		Setups                 []Setup
		Porcupine              checkers.CrossCheck
		Priced                 string `json:"prices_title"`
		Cells                  []struct {
			Cell
			Group, Row, Column, Expected string
			Operations                   int
			Sentinel                     bool
			State                        State
		}
		Prices []struct {
			Row, Column string
			Price
		}
		Splits []struct {
			Row string
			Split
		}
	}
	require.NoError(t, json.Unmarshal(text, &in))
	m := &Matrix{Title: in.Title, Command: in.Command, Prices: &Prices{Title: in.Priced}}
	m.Subject, m.Untested = in.Subject, in.Untested
	m.CrossCheck, m.Ledger = in.Porcupine, in.Ledger
	m.Tested, m.Setups, m.World = in.Tested, in.Setups, in.World
	for _, c := range in.Cells {
		if !slices.Contains(m.Columns, c.Column) {
			m.Columns = append(m.Columns, c.Column)
		}
		if n := len(m.Rows); n == 0 || m.Rows[n-1].Name != c.Row || m.Rows[n-1].Group != c.Group {
			m.Rows = append(m.Rows, Row{Group: c.Group, Name: c.Row})
		}
		c.Cell.Expected = map[string]Expected{Holds.String(): Holds, Breaks.String(): Breaks}[c.Expected]
		c.Ops = c.Operations
		if c.Sentinel {
			c.Enough = c.Runs
			if c.State != Silent {
				c.Enough++
			}
		}
		r := &m.Rows[len(m.Rows)-1]
		r.Cells = append(r.Cells, c.Cell)
	}
	for _, p := range in.Prices {
		if !slices.Contains(m.Prices.Columns, p.Column) {
			m.Prices.Columns = append(m.Prices.Columns, p.Column)
		}
		if n := len(m.Prices.Rows); n == 0 || m.Prices.Rows[n-1].Name != p.Row {
			m.Prices.Rows = append(m.Prices.Rows, PriceRow{Name: p.Row})
		}
		r := &m.Prices.Rows[len(m.Prices.Rows)-1]
		r.Cells = append(r.Cells, p.Price)
	}
	for _, x := range in.Splits {
		r := &m.Prices.Rows[slices.IndexFunc(m.Prices.Rows, func(r PriceRow) bool { return r.Name == x.Row })]
		r.Splits = append(r.Splits, x.Split)
	}
	return m
}
