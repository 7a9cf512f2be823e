package operation

import (
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/words"
)

// answered returns the forms of an operation that has an output and no argument.
func answered(h *history.History, o *history.Op, past, brief string) forms {
	name := o.F.String()
	if o.Outcome != history.OK {
		return forms{name, "", name, brief}
	}
	return forms{name + " of " + Value(h, o.Out), past + " " + Value(h, o.Out), name, brief + " " + short(h, o.Out)}
}

func sendForms(o *history.Op) forms {
	what, brief := o.Arg.String(), "s "+o.Arg.String()
	if o.Outcome == history.OK {
		what, brief = what+" to offset "+o.Out.String(), brief+"@"+o.Out.String()
	}
	return forms{"send of " + what, "sent " + what, "send " + what, brief}
}

func pollForms(h *history.History, o *history.Op) forms {
	from := " from offset " + o.Arg.String()
	if o.Outcome != history.OK {
		return forms{"poll" + from, "", "poll" + from, "p"}
	}
	records, _ := h.Polled(o)
	seen := Records(records)
	return forms{"poll of " + seen + from, "polled " + seen + from, "poll" + from, "p " + words.Clip(seen, 12)}
}

// Records writes the first records of a log as value@offset: [7@0 9@1].
func Records(r history.Records) string {
	const most = 8
	var all []string
	for i := range min(r.Len(), most) {
		offset, value := r.At(i)
		all = append(all, fmt.Sprintf("%v@%v", value, offset))
	}
	if r.Len() > most {
		all = append(all, fmt.Sprintf("… (%d in all)", r.Len()))
	}
	return "[" + strings.Join(all, " ") + "]"
}
