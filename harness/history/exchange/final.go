package exchange

import (
	"fmt"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// markFinal marks a read, a poll or a transaction that an event calls final: by :final? true, as Maelstrom does, or by
// the function :final-read.
func markFinal(o *history.Op, e *foreign.Event) error {
	if o.F != history.Read && o.F != history.ReadAll && o.F != history.Poll && o.F != history.Transact {
		return nil
	}
	if e.F == "final-read" {
		o.SetFinal()
	}
	fields := e.Whole.Items
	for i := 1; i < len(fields); i += 2 {
		name, _ := fields[i-1].Word()
		if !foreign.IsFinalMark(name) || fields[i].IsNil() {
			continue
		}
		final, ok := truthOf(fields[i], "final")
		if !ok {
			return fmt.Errorf("the field %q marks final reads, so it must be true or false, not %v", name, fields[i])
		}
		if final {
			o.SetFinal()
		}
	}
	return nil
}

// final adds the mark of a final read.
func (x *exporter) final(o *history.Op) {
	if o.Final() {
		x.field("final?", foreign.Datum{Kind: foreign.KindBool, Text: "true"})
	}
}
