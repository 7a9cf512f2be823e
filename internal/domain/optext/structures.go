package optext

import (
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// answered returns the forms of an operation that has an output and no argument.
func answered(h *history.History, o *history.Op, past, brief string) forms {
	name := o.F.String()
	if o.Outcome == history.Fail && o.FoundEmpty() {
		return forms{name, past + " nothing", name, brief}
	}
	if o.Outcome != history.OK {
		return forms{name, "", name, brief}
	}
	return forms{name + " of " + Value(h, o.Out), past + " " + Value(h, o.Out), name, brief + " " + short(h, o.Out)}
}

// ending returns a suffix that describes the outcome of an operation that has a result but is not OK, such as a send in
// an aborted transaction. It returns "" for any other operation.
func ending(o *history.Op) string {
	switch {
	case o.Outcome == history.Fail && o.FoundEmpty():
		return " (recorded as a failure)"
	case o.Outcome == history.OK || o.Part() == 0 || o.Out == history.Nil:
		return ""
	case o.Outcome == history.Fail:
		return " in a transaction that aborted"
	case o.Out == history.Absent:
		return " and got no offset"
	}
	return " in a transaction of unknown outcome"
}

func sendForms(h *history.History, o *history.Op) forms {
	what, brief := recordValue(h, o.Arg), "s "+short(h, o.Arg)
	if o.Outcome == history.OK || o.Part() > 0 && o.Out != history.Nil && o.Out != history.Absent {
		what, brief = what+" to offset "+o.Out.String(), brief+"@"+o.Out.String()
	}
	return forms{"send of " + what, "sent " + what, "send " + what, brief}
}

func recordValue(h *history.History, v history.Value) string {
	if v == history.Nil {
		return v.String()
	}
	return Value(h, v)
}

func pollForms(h *history.History, o *history.Op) forms {
	from := " from offset " + o.Arg.String()
	if o.Outcome != history.OK && ending(o) == "" {
		return forms{"poll" + from, "", "poll" + from, "p"}
	}
	records, _ := h.Polled(o)
	seen := Records(h, records)
	return forms{"poll of " + seen + from, "polled " + seen + from, "poll" + from, "p " + textfmt.Clip(seen, 12)}
}

// Records writes the first records of a log as value@offset: [7@0 9@1].
func Records(h *history.History, r history.Records) string {
	const most = 8
	var all []string
	for i := range min(r.Len(), most) {
		offset, value := r.At(i)
		all = append(all, fmt.Sprintf("%s@%v", recordValue(h, value), offset))
	}
	if r.Len() > most {
		all = append(all, fmt.Sprintf("… (%d in total)", r.Len()))
	}
	return "[" + strings.Join(all, " ") + "]"
}
