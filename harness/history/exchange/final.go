package exchange

import (
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// markFinal marks a read that an event calls final: by :final? true, as Maelstrom does, or by
// the function :final-read.
func markFinal(o *history.Op, e *foreign.Event) {
	if o.F == history.Read && (e.F == "final-read" || e.Whole.Get("final?").Text == "true" || e.Whole.Get("final").Text == "true") {
		o.SetFinal()
	}
}

// final adds the mark of a final read.
func (x *exporter) final(o *history.Op) {
	if o.Final() {
		x.field("final?", foreign.Datum{Kind: foreign.KindBool, Text: "true"})
	}
}
