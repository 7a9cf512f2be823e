package view

import (
	_ "embed" // the page
	"fmt"
	"html/template"
	"io"

	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

//go:embed hunt.html
var pageSource string

var pageTemplate = template.Must(template.New("hunt.html").Funcs(template.FuncMap{
	"style":  func() template.CSS { return template.CSS(plot.Style) },
	"legend": func() string { return ledger.Legend },
	"code":   plot.Code,
	"count":  textfmt.Count,
	"text":   textfmt.Printable,
}).Parse(pageSource))

// HTML writes a page that needs no other file and no network.
func (h *Hunt) HTML(w io.Writer) error {
	if err := pageTemplate.Execute(w, h); err != nil {
		return fmt.Errorf("rendering the hunt's page: %w", err)
	}
	return nil
}
