package watchop

import (
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/harness/watch"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Words describes one operation.
type Words struct {
	Past       string // "opened watch 3 of all keys w* from revision 7"
	Infinitive string // "open watch 3 …"
	Brief      string // a few characters for a picture
}

// Describe puts an operation into words. The output is nil unless the operation was ok.
func Describe(in Input, out *Output) Words {
	if out == nil {
		out = new(Output)
	}
	var w Words
	switch in.Kind {
	case Write:
		w = describeWrite(in, out)
	case Read:
		what := fmt.Sprintf("%s at revision %d", in.Key, in.At)
		w = Words{"read " + ValueText(out.Value) + " from " + what, "read " + what, fmt.Sprintf("r %s@%d", in.Key, in.At)}
		if out.Compacted != nil {
			w.Past = "found " + what + " compacted"
			return w
		}
	case Open:
		what := Name(in.Watch, in.Request)
		w = Words{"opened " + what, "open " + what, fmt.Sprintf("watch @%d", in.From)}
		if in.From == 0 {
			w.Brief = "watch now"
		}
	default:
		w = describePoll(in, out)
	}
	switch {
	case out.Compacted != nil:
		w.Past += ", which ended as compacted"
	case out.Ended:
		w.Past += ", which ended"
	}
	return w
}

// Name describes a watch: "watch 3 (keys w*, from revision 7)".
func Name(id int, r watch.Request) string {
	keys, from := "key "+r.Key, "from now"
	if r.Prefix {
		keys = "keys " + r.Key + "*"
	}
	if r.From > 0 {
		from = fmt.Sprint("from revision ", r.From)
	}
	return fmt.Sprintf("watch %d (%s, %s)", id, keys, from)
}

// ValueText describes the result of a read.
func ValueText(value string) string {
	if value == "" {
		return "nothing"
	}
	return value
}

func describeWrite(in Input, out *Output) Words {
	var asked, done []string
	for _, c := range in.Changes {
		asked = append(asked, c.String())
	}
	for _, c := range in.Applied(out) {
		done = append(done, strings.Replace(c.String(), "delete", "deleted", 1))
	}
	w := Words{Past: textfmt.List(done), Infinitive: textfmt.List(asked), Brief: "w"}
	switch {
	case done == nil:
		w.Past = "found nothing to delete at " + textfmt.List(out.Absent)
	case out.Revision > 0:
		w.Past, w.Brief = fmt.Sprintf("%s at revision %d", w.Past, out.Revision), fmt.Sprint("w @", out.Revision)
	}
	return w
}

// mostListed is how many events and notices of a poll are listed individually.
const mostListed = 3

func describePoll(in Input, out *Output) Words {
	var items []string
	var revisions []int64
	events := 0
	for _, r := range out.Responses {
		events += len(r.Events)
		for _, e := range r.Events {
			items, revisions = append(items, e.String()), append(revisions, e.Revision)
		}
		if r.Progress != 0 {
			items, revisions = append(items, fmt.Sprint("a progress notice for revision ", r.Progress)), append(revisions, r.Progress)
		}
	}
	on := fmt.Sprint("watch ", in.Watch)
	w := Words{"received nothing on " + on, "poll " + on, "poll"}
	if len(items) == 0 {
		return w
	}
	first, last := revisions[0], revisions[len(revisions)-1]
	what := textfmt.List(items)
	if len(items) > mostListed {
		what = textfmt.Plural(events, "event")
		if notices := len(items) - events; notices > 0 {
			what += " and " + textfmt.Plural(notices, "progress notice")
		}
		what += fmt.Sprintf(" from revision %d to %d", first, last)
	}
	w.Past, w.Brief = "received "+what+" on "+on, fmt.Sprint("← ", first)
	if last != first {
		w.Brief += fmt.Sprint("…", last)
	}
	return w
}
