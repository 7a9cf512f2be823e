package anomalies

import (
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/watch"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

var watchAnomalies = []anomaly{
	{"reordered events", claims{checkers.WatchOrdered}, editPoll(func(a, b *watch.Response) { *a, *b = *b, *a })},
	{"duplicate event", claims{checkers.WatchUnique}, editPoll(func(a, _ *watch.Response) {
		a.Events = append(a.Events, a.Events[0])
	})},
	{"missed event", claims{checkers.WatchComplete}, editPoll(func(a, _ *watch.Response) { a.Events = a.Events[1:] })},
	{"premature progress", claims{checkers.WatchOrdered}, editPoll(func(a, b *watch.Response) {
		a.Progress = b.Events[0].Revision
	})},
	{"split transaction", claims{checkers.WatchAtomic}, editPoll(func(a, b *watch.Response) {
		a.Events, b.Events = a.Events[:1], append(a.Events[1:], b.Events...)
	})},
	{"foreign key", claims{checkers.WatchInRange}, editPoll(func(a, _ *watch.Response) { a.Events[0].Key = "other" })},
	{"phantom event", claims{checkers.WatchNoPhantoms}, editPoll(func(a, _ *watch.Response) {
		a.Events[0].Value, a.Events[0].Delete = unwritten.String(), false
	})},
	{"reused revision", claims{checkers.MonotonicRevisions}, editOutput(func(out *watchop.Output) bool {
		out.Revision--
		return out.Revision > 0
	})},
	{"write missed at a revision", claims{checkers.RevisionReads}, editOutput(func(out *watchop.Output) bool {
		found := out.Value != ""
		out.Value = ""
		return found
	})},
}

// editOutput changes the result of an operation, if edit returns true.
func editOutput(edit func(*watchop.Output) bool) planter {
	return func(r *run, o *op) bool {
		h := r.History
		out := watchop.DecodeOutput(h.Texts[o.Out])
		if !edit(out) {
			return false
		}
		o.Out = history.Value(len(h.Texts))
		h.Texts = append(h.Texts, watchop.Encode(*out))
		return true
	}
}

// editPoll changes two consecutive responses within a poll. The first has several events.
func editPoll(edit func(a, b *watch.Response)) planter {
	return editOutput(func(out *watchop.Output) bool {
		for i := 1; i+1 < len(out.Responses); i++ {
			if len(out.Responses[i].Events) > 1 {
				edit(&out.Responses[i], &out.Responses[i+1])
				return true
			}
		}
		return false
	})
}
