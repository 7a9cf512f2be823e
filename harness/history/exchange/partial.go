package exchange

import (
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// partialContextField is true in the completion of an operation with [history.Op.PartialContext].
const partialContextField = "partial-context?"

func markPartialContext(o *history.Op, completion *foreign.Event) {
	if completion.Whole.Get(partialContextField).Text == "true" {
		o.SetPartialContext()
	}
}

func (x *exporter) partialContext(o *history.Op) {
	if o.PartialContext() {
		x.field(partialContextField, foreign.Datum{Kind: foreign.KindBool, Text: "true"})
	}
}
