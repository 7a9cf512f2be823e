package exchange

import (
	"fmt"
	"strings"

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
		if !isFinalMark(name) || fields[i].IsNil() {
			continue
		}
		switch strings.ToLower(strings.Trim(fields[i].String(), `": `)) {
		case "true", "t", "yes", "y", "1", "1.0", "final":
			o.SetFinal()
		case "false", "f", "no", "n", "0", "0.0", "":
		default:
			return fmt.Errorf("the field %q marks final reads, so it must be true or false, not %v", name, fields[i])
		}
	}
	return nil
}

var nameSeparators = strings.NewReplacer("-", "", "_", "", " ", "", "?", "")

// isFinalMark reports whether a field is named like final?, final-read?, is_final or finalRead.
func isFinalMark(name string) bool {
	if len(name) < len("final") || !strings.ContainsAny(name, "fF") { // It runs for every field of every read.
		return false
	}
	name = strings.TrimPrefix(nameSeparators.Replace(strings.ToLower(name)), "is")
	return name == "final" || name == "finalread"
}

// final adds the mark of a final read.
func (x *exporter) final(o *history.Op) {
	if o.Final() {
		x.field("final?", foreign.Datum{Kind: foreign.KindBool, Text: "true"})
	}
}
