package weak

import (
	"fmt"
	"sort"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/parallel"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// t-visibility: how likely it is that a read that begins t after a write was
// acknowledged sees it, or something newer. (P. Bailis et al., VLDB 2012.)
//
// Each read is one sample: t counts from the return of the write that was
// acknowledged last before the read began. The read sees it unless the version
// it saw is certainly older in real time. Samples are collected in spans of t, of
// which each has a rate with its interval, and beside it what the model of the
// same paper predicts for the very same times; see [PBS].

// visibilitySpans are where the spans begin.
var visibilitySpans = []time.Duration{0, 200 * time.Microsecond, 500 * time.Microsecond, time.Millisecond, 2 * time.Millisecond,
	5 * time.Millisecond, 10 * time.Millisecond, 20 * time.Millisecond, 50 * time.Millisecond, 100 * time.Millisecond, time.Second}

// MeasureVisibility measures all reads of a history of registers, or of sets and
// lists, where each read is a sample for each of the latest elements; nil if it is
// of something else, or no read began after an acknowledged write. model may be
// nil, and is for registers.
func MeasureVisibility(h *history.History, opts verdict.Options, model *PBS) []verdict.Visibility {
	if growing(h) {
		return visibilityOfElements(h)
	}
	if unfitForRegisters(h) != "" {
		return nil
	}
	index := registersOf(verdict.Input{History: h}, opts)
	return visibilityOf(index, allLags(index), model)
}

// sample is one read: its t, and whether it saw the last acknowledged write.
type sample struct {
	t    int64
	seen bool
}

func visibilityOf(index *registerIndex, lags [][]lag, model *PBS) []verdict.Visibility {
	found := parallel.Map(len(index.keys), view.Shares, func(i int) []sample { return samplesOf(&index.keys[i], lags[i]) })
	return visibilityIn(found, model)
}

// visibilityIn sorts the samples of all keys into spans of t.
func visibilityIn(found [][]sample, model *PBS) []verdict.Visibility {
	spans := make([]verdict.Visibility, len(visibilitySpans))
	times := make([][]int64, len(spans))
	longest := int64(0)
	for _, key := range found {
		for _, s := range key {
			b := sort.Search(len(spans), func(a int) bool { return int64(visibilitySpans[a]) > s.t }) - 1
			spans[b].Of++
			if s.seen {
				spans[b].Seen++
			}
			times[b] = append(times[b], s.t)
			longest = max(longest, s.t)
		}
	}
	var out []verdict.Visibility
	for b := range spans {
		v := &spans[b]
		if v.Of == 0 {
			continue
		}
		v.From, v.To, v.Predicted = visibilitySpans[b], time.Duration(longest), -1
		if b+1 < len(spans) {
			v.To = visibilitySpans[b+1]
		}
		v.Low, v.High = verdict.Wilson(v.Seen, v.Of)
		if model != nil {
			v.Predicted = model.Visible(times[b])
		}
		out = append(out, *v)
	}
	return out
}

func samplesOf(r *register, lags []lag) []sample {
	acked := r.acknowledgementsByReturn()
	var samples []sample
	next := 0
	for i := range lags {
		l := &lags[i]
		for next < len(acked) && acked[next].since < l.call {
			next++
		}
		if next > 0 {
			w := acked[next-1]
			samples = append(samples, sample{t: l.call - w.since, seen: l.last >= w.call})
		}
	}
	return samples
}

// StalenessOptions say how stale a read may be.
type StalenessOptions struct {
	verdict.Options
	// Age is for how long at most the value that a read sees may have been out
	// of date when the read began; 500 ms when zero.
	Age time.Duration
	// Versions is how many acknowledged versions behind a read may be; 0: it
	// does not matter.
	Versions int
	// Model predicts t-visibility; nil for no prediction. One without delays
	// gets them from the latencies of the history, see [PBSFromLatencies].
	Model *PBS
}

// BoundedStalenessWith checks bounded-staleness: no acknowledged write follows all sources of a read and
// returned more than the bound before the read was called. The claim is unknown if no read could have broken it,
// whatever it had returned. The result has the distributions of k- and Δ-staleness and the curve of
// t-visibility, whatever the verdict.
func BoundedStalenessWith(opts StalenessOptions) verdict.Checker {
	if opts.Age == 0 {
		opts.Age = 500 * time.Millisecond
	}
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		h := in.History
		if why := unfitForRegisters(h); why != "" && !hasListings(h) {
			return view.Unsuitable(verdict.BoundedStaleness, why)
		}
		if why := view.UnknownDurations(h); why != "" && FreshReadsWith(opts.Options)(in, b).Verdict == verdict.Broken {
			return view.Unsuitable(verdict.BoundedStaleness, "no-stale-read is broken, and "+why)
		}
		held := "none stale by more than " + view.Span(int64(opts.Age))
		if hasListings(h) {
			overdue := func(write, read *history.Op) bool {
				return h.RecordedTime(read.Call)-h.RecordedTime(write.Return) > int64(opts.Age)
			}
			res := checkListings(in, verdict.BoundedStaleness, opts.Options, held, includesWrites(code.StaleRead, overdue))
			if res.Verdict == verdict.Unknown && res.Checked == 0 && res.Code == code.NoEvidence {
				res.Reason = opts.untested()
			}
			return res
		}
		index := registersOf(in, opts.Options)
		lags := allLags(index)
		tallies := make([]tally, len(lags))
		for k := range lags {
			tallies[k] = opts.judge(&index.keys[k], lags[k])
		}
		s := stalenessOf(lags)
		if opts.Versions > 0 {
			held += " or " + textfmt.Plural(opts.Versions, "version")
		}
		if s.Stale.Broken > 0 {
			held += fmt.Sprintf("; %s stale", textfmt.Plural(s.Stale.Broken, "read"))
		}
		res := together(index.h, verdict.BoundedStaleness, tallies, "read", held, "the history has no ok reads")
		// Without durations, the claim has held because no read was stale at all.
		if res.Verdict == verdict.Held && view.UnknownDurations(h) == "" && !opts.testedBy(index, lags) {
			res.Verdict = verdict.Unknown
			res.Code = code.NoEvidence
			res.Reason = opts.untested()
			res.Checked = 0
		}
		if s.Reads > 0 {
			res.Figures = append(res.Figures, s.Versions)
		}
		if s.Age.N > 0 {
			res.Figures = append(res.Figures, s.Age)
		}
		model := opts.Model
		if model != nil && len(model.Write) == 0 {
			model = PBSFromLatencies(index.h, model.N, model.R, model.W)
		}
		res.Visibility = visibilityOf(index, lags, model)
		return res
	}
}

// testedBy reports whether some read would have exceeded a bound if it had returned the initial value.
func (opts *StalenessOptions) testedBy(index *registerIndex, lags [][]lag) bool {
	for k, reads := range lags {
		acked := index.keys[k].acknowledgementsByReturn()
		if len(reads) == 0 || len(acked) == 0 {
			continue
		}

		last := reads[len(reads)-1].call
		tooOld := index.h.RecordedTime(last)-index.h.RecordedTime(acked[0].since) > int64(opts.Age)
		tooFarBehind := opts.Versions > 0 && len(acked) > opts.Versions && acked[opts.Versions].since < last
		if tooOld || tooFarBehind {
			return true
		}
	}
	return false
}

func (opts *StalenessOptions) untested() string {
	return fmt.Sprintf("no read began more than %s after a write of its key, so none could have exceeded that bound",
		view.Span(int64(opts.Age)))
}

func (opts *StalenessOptions) judge(r *register, lags []lag) (t tally) {
	for i := range lags {
		l := &lags[i]
		t.checked++
		tooOld := l.age > int64(opts.Age)
		tooFarBehind := opts.Versions > 0 && l.versions > int64(opts.Versions)
		if !tooOld && !tooFarBehind {
			continue
		}
		t.add(r.Key, func() (code.Code, []int, string) {
			why := fmt.Sprintf("%s saw a value that was out of date for %s, %s behind: %s had replaced it",
				r.describe(l.read), view.Span(l.age), textfmt.Plural(int(l.versions), "version"), r.describe(l.newer))
			return code.StaleRead, r.proof(l.read, r.observed(l.read).newest().place, l.newer), why
		})
	}
	return t
}
