package feed_test

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/watch"
	"github.com/assay-chaos/assay/internal/dev/testutil/property"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// A scenario is a small execution of a correct store, which mutate may then falsify.
type scenario struct {
	writes    []testWrite
	streams   []testStream
	reads     []testRead
	coalesces bool
}

type testWrite struct {
	call, ret int64
	outcome   history.Outcome
	changes   []watch.Change
	written   watch.Written
}

// testStream is opened at a time, and receives all its responses after the writes.
type testStream struct {
	opened int64
	watch.Request
	responses []watch.Response
}

type testRead struct {
	key, value string
	at         int64
}

// storeLog has the changes at each revision.
type storeLog map[int64][]watch.Change

const (
	lastRevision = 9   // of any scenario
	afterWrites  = 100 // a time
)

var testKeys = []string{"ka", "kb"}

func chance(t *rapid.T, in int) bool { return rapid.IntRange(1, in).Draw(t, "chance") == in }

func drawScenario(t *rapid.T) *scenario {
	s, log := &scenario{coalesces: chance(t, 5)}, storeLog{}
	began := make(map[int64]int64) // by revision
	revision, values := int64(0), 0
	for i := range int64(rapid.IntRange(1, 4).Draw(t, "writes")) {
		w := testWrite{call: 10*i + 1, outcome: rapid.SampledFrom([]history.Outcome{history.OK, history.OK, history.Info, history.Info, history.Fail}).Draw(t, "outcome")}
		w.ret = w.call + rapid.SampledFrom([]int64{5, 15}).Draw(t, "latency")
		var applied []watch.Change
		for _, key := range rapid.SampledFrom([][]string{testKeys[:1], testKeys[1:], testKeys}).Draw(t, "keys") {
			c := watch.Change{Key: key, Delete: chance(t, 3)}
			if !c.Delete {
				values++
				c.Value = strconv.Itoa(values)
			}
			if w.changes = append(w.changes, c); c.Delete && chance(t, 4) {
				w.written.Absent = append(w.written.Absent, key)
			} else {
				applied = append(applied, c)
			}
		}
		if applied != nil && (w.outcome == history.OK || w.outcome == history.Info && !chance(t, 3)) {
			revision += rapid.Int64Range(1, 2).Draw(t, "step")
			w.written.Revision, log[revision], began[revision] = revision, applied, w.call
		}
		s.writes = append(s.writes, w)
	}
	for range rapid.IntRange(1, 2).Draw(t, "streams") {
		s.streams = append(s.streams, s.drawStream(t, log, began))
	}
	for range rapid.IntRange(0, 1).Draw(t, "reads") {
		r := testRead{key: rapid.SampledFrom(testKeys).Draw(t, "key"), at: rapid.Int64Range(1, max(revision, 1)).Draw(t, "at")}
		r.value = log.valueAt(r.key, r.at)
		s.reads = append(s.reads, r)
	}
	return s
}

func (s *scenario) drawStream(t *rapid.T, log storeLog, began map[int64]int64) testStream {
	st := testStream{opened: 10 * rapid.Int64Range(0, 4).Draw(t, "opened"), Request: watch.Request{Key: "k", Prefix: true}}
	if chance(t, 3) {
		st.Request = watch.Request{Key: rapid.SampledFrom(testKeys).Draw(t, "key")}
	}
	start := rapid.Int64Range(1, 5).Draw(t, "start")
	if !chance(t, 3) {
		st.From = start
	} else {
		for revision, call := range began {
			if call > st.opened {
				start = min(start, revision)
			}
		}
	}
	end := lastRevision - rapid.Int64Range(1, lastRevision).Draw(t, "unread")
	for revision := start; revision <= end; revision++ {
		events := slices.DeleteFunc(log.events(st.Request, revision), func(e watch.Event) bool {
			return s.coalesces && log.changesAfter(e) && chance(t, 2)
		})
		switch n := len(st.responses); {
		case len(events) == 0:
		case n > 0 && st.responses[n-1].Progress == 0 && chance(t, 3):
			st.responses[n-1].Events = append(st.responses[n-1].Events, events...)
		default:
			st.responses = append(st.responses, watch.Response{Events: events})
		}
		if log[revision] != nil && chance(t, 4) {
			st.responses = append(st.responses, watch.Response{Progress: revision})
		}
	}
	return st
}

func (l storeLog) events(r watch.Request, revision int64) (events []watch.Event) {
	for _, c := range l[revision] {
		if r.Covers(c.Key) {
			events = append(events, watch.Event{Change: c, Revision: revision})
		}
	}
	return events
}

func (l storeLog) changesAfter(e watch.Event) bool {
	for revision := e.Revision + 1; revision <= lastRevision; revision++ {
		if l.events(watch.Request{Key: e.Key}, revision) != nil {
			return true
		}
	}
	return false
}

func (l storeLog) valueAt(key string, at int64) (value string) {
	for revision := int64(1); revision <= at; revision++ {
		for _, e := range l.events(watch.Request{Key: key}, revision) {
			value = e.Value
		}
	}
	return value
}

// mutate makes one arbitrary change, which may or may not be a violation.
func (s *scenario) mutate(t *rapid.T) {
	revision := rapid.Int64Range(1, lastRevision-1).Draw(t, "revision")
	value := strconv.Itoa(rapid.IntRange(1, 4).Draw(t, "value"))
	key := rapid.SampledFrom(testKeys).Draw(t, "key")
	w := &s.writes[rapid.IntRange(0, len(s.writes)-1).Draw(t, "write")]
	st := &s.streams[rapid.IntRange(0, len(s.streams)-1).Draw(t, "stream")]
	i := rapid.IntRange(0, max(len(st.responses)-1, 0)).Draw(t, "response")
	switch how := rapid.IntRange(0, 12).Draw(t, "mutation"); {
	case how == 0 && len(st.responses) > 0:
		st.responses = slices.Delete(st.responses, i, i+1)
	case how == 1 && len(st.responses) > 0:
		st.responses = append(st.responses, st.responses[i])
	case how == 2 && len(st.responses) > 0:
		st.responses[0], st.responses[i] = st.responses[i], st.responses[0]
	case how == 3:
		st.responses = slices.Insert(st.responses, i, watch.Response{Progress: revision})
	case how == 4:
		st.responses = slices.Insert(st.responses, i, watch.Response{Events: []watch.Event{{Change: watch.Change{Key: key, Delete: true}, Revision: revision}}})
	case how == 5:
		st.From = revision
	case how == 6:
		w.written.Revision = revision
	case how == 7:
		w.outcome = history.Fail
	case how == 8 && s.reads != nil:
		s.reads[0].value = rapid.SampledFrom([]string{"", value}).Draw(t, "read")
	case len(st.responses) == 0 || len(st.responses[i].Events) == 0:
		st.Key, st.Prefix = key, false
	default:
		events := slices.Clone(st.responses[i].Events)
		switch st.responses[i].Events = events; {
		case how == 9 && len(events) > 1:
			st.responses = slices.Replace(st.responses, i, i+1, watch.Response{Events: events[:1]}, watch.Response{Events: events[1:]})
		case how == 10 && len(events) > 1:
			st.responses[i].Events = events[1:]
		case how == 11:
			events[0].Value, events[0].Delete = value, false
		default:
			events[0].Revision = revision
		}
	}
}

func (s *scenario) history() *history.History {
	var b checktest.FeedBuilder
	for _, w := range s.writes {
		b.Add(w.call, w.ret, w.outcome, watchop.Input{Kind: watchop.Write, Changes: w.changes}, watchop.Output{Written: w.written})
	}
	for id, st := range s.streams {
		b.Add(st.opened, st.opened, history.OK, watchop.Input{Kind: watchop.Open, Watch: id, Request: st.Request},
			watchop.Output{Can: watchop.Abilities{Features: watch.Features{Coalesces: s.coalesces}}})
		for n := 0; n < len(st.responses); n += id + 1 { // the second stream takes two responses in a poll
			at := afterWrites + int64(n)
			b.Add(at, at, history.OK, watchop.Input{Kind: watchop.Poll, Watch: id, After: n}, watchop.Output{Responses: st.responses[n:min(n+id+1, len(st.responses))]})
		}
	}
	for _, r := range s.reads {
		b.Add(afterWrites, afterWrites, history.OK, watchop.Input{Kind: watchop.Read, Request: watch.Request{Key: r.key}, At: r.at}, watchop.Output{Value: r.value})
	}
	return b.Build()
}

// explainable is the oracle. It tries every revision for every write of unknown outcome, with every subset
// of its deletes, and reports whether some log explains all operations.
func (s *scenario) explainable(n int, log storeLog, placed map[int64]testWrite) bool {
	if n == len(s.writes) {
		return s.explainedBy(log, placed)
	}
	w := s.writes[n]
	place := func(revision int64, absent []string) bool {
		applied := watchop.Input{Changes: w.changes}.Applied(&watchop.Output{Written: watch.Written{Absent: absent}})
		if len(applied) == 0 {
			return s.explainable(n+1, log, placed)
		}
		if log[revision] != nil {
			return false
		}
		log[revision], placed[revision] = applied, w
		defer delete(log, revision)
		defer delete(placed, revision)
		return s.explainable(n+1, log, placed)
	}
	if w.outcome == history.OK {
		return place(w.written.Revision, w.written.Absent)
	}
	subsets := [][]string{nil}
	for _, c := range w.changes {
		for _, absent := range subsets {
			if c.Delete {
				subsets = append(subsets, append(slices.Clone(absent), c.Key))
			}
		}
	}
	for revision := int64(1); revision <= lastRevision && w.outcome == history.Info; revision++ {
		if slices.ContainsFunc(subsets, func(absent []string) bool { return place(revision, absent) }) {
			return true
		}
	}
	return s.explainable(n+1, log, placed)
}

func (s *scenario) explainedBy(log storeLog, placed map[int64]testWrite) bool {
	for revision, w := range placed {
		for earlier, v := range placed {
			if earlier < revision && w.outcome == history.OK && w.ret < v.call {
				return false
			}
		}
	}
	for _, st := range s.streams {
		latestStart := int64(lastRevision + 1)
		for revision, w := range placed {
			if w.call > st.opened {
				latestStart = min(latestStart, revision)
			}
		}
		if len(st.responses) > 0 && st.responses[0].Progress > 0 { // a watcher may resume after it
			latestStart = min(latestStart, st.responses[0].Progress+1)
		}
		fits := st.From > 0 && s.replays(st, log, st.From)
		for start := int64(1); st.From == 0 && start <= latestStart && !fits; start++ {
			fits = s.replays(st, log, start)
		}
		if !fits {
			return false
		}
	}
	return !slices.ContainsFunc(s.reads, func(r testRead) bool { return log.valueAt(r.key, r.at) != r.value })
}

// replays reports whether a correct store can send the stream, starting at a revision.
func (s *scenario) replays(st testStream, log storeLog, next int64) bool {
	omissible := func(e watch.Event) bool { return s.coalesces && log.changesAfter(e) }
	// deliver consumes the log up to a revision, of which the stream has the given events.
	deliver := func(revision int64, got []watch.Event) bool {
		for ; next <= revision; next++ {
			for _, e := range log.events(st.Request, next) {
				if i := slices.Index(got, e); i >= 0 {
					got = slices.Delete(got, i, i+1)
				} else if !omissible(e) {
					return false
				}
			}
		}
		return len(got) == 0
	}
	reached := int64(0)
	for _, r := range st.responses {
		last := r.Progress
		if len(r.Events) > 0 {
			last = r.Events[len(r.Events)-1].Revision
		}
		sorted := slices.IsSortedFunc(r.Events, func(x, y watch.Event) int { return int(x.Revision - y.Revision) })
		if !sorted || last < reached || !deliver(last, slices.Clone(r.Events)) {
			return false
		}
		reached = last
	}
	return true
}

// exact reports whether the checker must find every violation. It does not search among writes of unknown
// outcome that only deletes identify, and gives a coalescing store the benefit of every unknown write.
func (s *scenario) exact() bool {
	return !slices.ContainsFunc(s.writes, func(w testWrite) bool {
		return w.outcome == history.Info && (s.coalesces || s.reads != nil || slices.ContainsFunc(w.changes, func(c watch.Change) bool { return c.Delete }))
	})
}

func TestAgainstOracle(t *testing.T) {
	codes := make(map[checkers.Code]bool)
	property.Check(t, func(t *rapid.T) {
		for range 40 { // scenarios are cheap, and most mutations are harmless
			s := drawScenario(t)
			mutations := rapid.IntRange(0, 2).Draw(t, "mutations")
			for range mutations {
				s.mutate(t)
			}
			h, valid := s.history(), s.explainable(0, storeLog{}, map[int64]testWrite{})
			require.True(t, valid || mutations > 0, "the oracle rejects a correct execution\n%s", listing{h})
			broken := false
			for _, r := range check(h, allClaims...) {
				if r.Verdict != checkers.Broken {
					continue
				}
				broken, codes[r.Code] = true, true
				require.False(t, valid, "false alarm: %s\n%s", r.Reason, listing{h})
				part := checkers.Part(checkers.Input{History: h}, r.Ops, -1).History
				require.Equal(t, checkers.Broken, check(part, r.Claim)[0].Verdict, "%s: the counterexample %v is not broken by itself\n%s", r.Reason, r.Ops, listing{h})
			}
			require.False(t, !valid && !broken && s.exact(), "a violation was missed\n%s", listing{h})
		}
	})
	require.Len(t, codes, 11, fmt.Sprint(slices.Sorted(maps.Keys(codes))))
}
