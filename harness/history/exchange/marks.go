package exchange

import (
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// These fields are true in the completion of an operation that has their mark.
const (
	partialContextField = "partial-context?" // see [history.Op.PartialContext]
	foundAbsentField    = "found-absent?"    // see [history.Op.FoundAbsent]
)

// readMarks applies the marks of a completion. invoked means that the invocation had the field found-absent?.
func readMarks(o *history.Op, completion *foreign.Event, invoked bool) error {
	if completion.Whole.Get(partialContextField).Text == "true" {
		o.SetPartialContext()
	}

	absent, err := foundAbsentIn(completion)
	if err != nil || !(absent || invoked) {
		return err
	}
	if o.Outcome != history.OK || (o.F != history.Delete && o.F != history.Remove) {
		return fmt.Errorf("the field %q applies only to a delete or a remove that is ok", foundAbsentField)
	}
	o.SetFoundAbsent()
	return nil
}

func foundAbsentIn(e *foreign.Event) (bool, error) {
	field := e.Whole.Get(foundAbsentField)
	if field.IsNil() {
		return false, nil
	}

	absent, ok := truthOf(field, "absent")
	if !ok {
		return false, fmt.Errorf("the field %q must be true or false, not %v", foundAbsentField, field)
	}
	return absent, nil
}

// truthOf interprets a mark as programs and spreadsheets write it. The mark's own word means true too.
func truthOf(mark foreign.Datum, word string) (truth, ok bool) {
	switch strings.ToLower(strings.Trim(mark.String(), `": `)) {
	case "true", "t", "yes", "y", "1", "1.0", word:
		return true, true
	case "false", "f", "no", "n", "0", "0.0", "":
		return false, true
	}
	return false, false
}

func (x *exporter) marks(o *history.Op) {
	set := foreign.Datum{Kind: foreign.KindBool, Text: "true"}
	if o.PartialContext() {
		x.field(partialContextField, set)
	}
	if o.FoundAbsent() {
		x.field(foundAbsentField, set)
	}
}
