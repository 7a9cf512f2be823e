package checktest

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/watch"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// FeedBuilder makes a history in which each operation has its own process.
type FeedBuilder struct{ History history.History }

// Text returns the value of a text.
func (b *FeedBuilder) Text(s string) history.Value {
	b.History.Texts = append(b.History.Texts, s)
	return history.Value(len(b.History.Texts) - 1)
}

// Add appends an operation.
func (b *FeedBuilder) Add(call, ret int64, outcome history.Outcome, in watchop.Input, out watchop.Output) {
	op := history.Op{F: history.Query, Call: call, Return: ret, Outcome: outcome, Process: int32(len(b.History.Ops)),
		Arg: b.Text(watchop.Encode(in)), Arg2: b.Text(in.Kind), Out: history.Nil}
	if in.Kind == watchop.Write {
		op.F = history.Update
	}
	if outcome == history.OK {
		op.Out = b.Text(watchop.Encode(out))
	}
	b.History.Ops = append(b.History.Ops, op)
}

// Build returns the history.
func (b *FeedBuilder) Build() *history.History {
	b.History.Model, b.History.Keys, b.History.Errors = watchop.Model, []string{"k"}, []string{""}
	slices.SortStableFunc(b.History.Ops, func(x, y history.Op) int { return cmp.Compare(x.Call, y.Call) })
	return &b.History
}

// ParseFeed reads consecutive operations, separated by semicolons. A change is a=1 or a=, which deletes.
//
//	write a=1 b= @2     acknowledged at revision 2; "?" and "!" in place of @2 mean unknown and failed
//	watch 3             opens a watch of all keys from revision 3; "coalescing" does so on such a store
//	watch a 3           the same for the prefix a
//	got a=1@2 b=@2      one response of the latest watch; "notice 4" and "compacted 4" are the other answers
//	read a=1@2          a read at revision 2
func ParseFeed(script string) *history.History {
	number := func(s string) int64 { n, _ := strconv.ParseInt(s, 10, 64); return n }
	event := func(s string) watch.Event {
		change, revision, _ := strings.Cut(s, "@")
		key, value, _ := strings.Cut(change, "=")
		return watch.Event{Change: watch.Change{Key: key, Value: value, Delete: value == ""}, Revision: number(revision)}
	}
	var b FeedBuilder
	poll := watchop.Input{Kind: watchop.Poll}
	for n, line := range strings.Split(script, ";") {
		words := strings.Fields(line)
		verb, args, last := words[0], words[1:], words[len(words)-1]
		in, out, outcome := poll, watchop.Output{}, history.OK
		switch verb {
		case "write":
			in, out.Revision = watchop.Input{Kind: watchop.Write}, number(last[1:])
			outcome = map[byte]history.Outcome{'@': history.OK, '?': history.Info, '!': history.Fail}[last[0]]
			for _, arg := range args[:len(args)-1] {
				in.Changes = append(in.Changes, event(arg).Change)
			}
		case "watch", "coalescing":
			poll.Watch, poll.After, out.Can.Coalesces = poll.Watch+1, 0, verb == "coalescing"
			in = watchop.Input{Kind: watchop.Open, Watch: poll.Watch}
			in.Request = watch.Request{Key: strings.Join(args[:len(args)-1], ""), Prefix: true, From: number(last)}
		case "got":
			out.Responses = make([]watch.Response, 1)
			for _, arg := range args {
				out.Responses[0].Events = append(out.Responses[0].Events, event(arg))
			}
		case "notice":
			out.Responses = []watch.Response{{Progress: number(last)}}
		case "compacted":
			out.Compacted = &watch.Compacted{Oldest: number(last)}
		case "read":
			e := event(last)
			in = watchop.Input{Kind: watchop.Read, Request: watch.Request{Key: e.Key}, At: e.Revision}
			out.Value = e.Value
		}
		poll.After += len(out.Responses)
		b.Add(int64(2*n), int64(2*n+1), outcome, in, out)
	}
	return b.Build()
}
