package timeline

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/logline"
)

// Excerpt returns a part of the timeline whose size is bounded: about so many bytes of logs and so
// many events, those nearest to the moments, and every step. Each node has an equal share of the
// bytes, and an entry of kind [Gap] stands for each omitted part of a log. The number of omitted
// events is returned. The time taken does not depend on the size of the logs.
func (t *Timeline) Excerpt(moments []int64, logBytes int64, events int) (entries []Entry, omitted int, err error) {
	kept := nearest(t.events, moments, events)
	sources := []source{listOf(kept)}
	// A short log leaves the rest of its share to the longer ones.
	bySize := slices.SortedStableFunc(slices.Values(t.logs), func(a, b *logFile) int { return cmp.Compare(a.size, b.size) })
	shares := map[*logFile]int64{}
	for i, l := range bySize {
		shares[l] = min(l.size, logBytes/int64(len(bySize)-i))
		logBytes -= shares[l]
	}
	for _, l := range t.logs {
		part, err := l.excerpt(moments, shares[l])
		if err != nil {
			return nil, 0, err
		}
		sources = append(sources, listOf(part))
	}
	merge(sources, func(e Entry, _ error) bool { // lists have no errors
		entries = append(entries, e)
		return true
	})
	return entries, len(t.events) - len(kept), nil
}

// nearest returns the n events that are nearest to a moment, and all steps, in their order.
func nearest(events []Entry, moments []int64, n int) []Entry {
	if len(events) <= n {
		return events
	}
	distances, order := make([]uint64, len(events)), make([]int, len(events))
	for i, e := range events {
		order[i], distances[i] = i, End
		for _, m := range moments {
			distances[i] = min(distances[i], uint64(max(e.At, m))-uint64(min(e.At, m)))
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(distances[a], distances[b]) })
	keep := make([]bool, len(events))
	for _, i := range order[:n] {
		keep[i] = true
	}
	var kept []Entry
	for i, e := range events {
		if keep[i] || e.Kind == Step {
			kept = append(kept, e)
		}
	}
	return kept
}

// minSpan is the least width of a span, with which it cannot end inside a stamp.
const minSpan = 16 * logline.MaxStamp

// span is a range of offsets in a log.
type span struct{ from, to int64 }

// excerpt returns the entries in at most budget bytes around the moments, with gaps between them.
func (l *logFile) excerpt(moments []int64, budget int64) (entries []Entry, err error) {
	spans, err := l.around(moments, budget)
	if err != nil {
		return nil, err
	}
	done, last := l.begin, int64(Beginning)
	for _, s := range append(spans, span{l.size, l.size}) {
		if s.from > done {
			_, at, err := l.lineAfter(done, min(s.from, done+budget))
			if err != nil {
				return nil, err
			}
			if at == End && l.timed { // within a long line
				at = max(last, l.time(0))
			}
			size := textfmt.Plural(int(s.from-done), "byte")
			entries = append(entries, Entry{At: at, Kind: Gap, Node: l.node,
				Text: fmt.Sprintf("%s of node %d's log omitted", size, l.node)})
		}
		for next := l.entries(s.from, s.to, All, nil); ; {
			e, ok, err := next()
			if err != nil {
				return nil, err
			}
			if !ok {
				break
			}
			entries, last = append(entries, e), e.At
		}
		done = s.to
	}
	return entries, nil
}

// around returns disjoint spans around the moments, in order, of at most budget bytes together.
// Three quarters of a span precede its moment. Spans begin with a line, and end with one if they
// can.
func (l *logFile) around(moments []int64, budget int64) ([]span, error) {
	if budget >= l.size {
		return []span{{l.begin, l.size}}, nil
	}
	offsets := []int64{l.size}
	if l.timed && len(moments) > 0 {
		offsets = make([]int64, len(moments))
		for i, m := range moments {
			var err error
			if offsets[i], err = l.seek(m); err != nil {
				return nil, err
			}
		}
		slices.Sort(offsets)
	}
	// Moments that are close together share a span, so the width is the greatest that fits.
	width := budget
	for width >= minSpan && length(l.cover(offsets, width)) > budget {
		width -= width / 16
	}
	if width < minSpan {
		return nil, nil
	}
	var spans []span
	for _, s := range l.cover(offsets, width) {
		from, _, err := l.lineAfter(s.from, s.to)
		if err != nil {
			return nil, err
		}
		to := s.to
		if to < l.size {
			if to, _, err = l.lineAfter(max(from+1, s.to-width/8), s.to); err != nil {
				return nil, err
			}
		}
		if to-from > logline.MaxStamp || to == l.size && from < to {
			spans = append(spans, span{from, to})
		}
	}
	return spans, nil
}

// cover returns the union of the spans of a width around ascending offsets.
func (l *logFile) cover(offsets []int64, width int64) (spans []span) {
	for _, o := range offsets {
		from := max(l.begin, min(o-width*3/4, l.size-width))
		to := min(l.size, from+width)
		if n := len(spans); n > 0 && from <= spans[n-1].to {
			spans[n-1].to = to
		} else {
			spans = append(spans, span{from, to})
		}
	}
	return spans
}

func length(spans []span) int64 {
	return xslices.Sum(spans, func(s span) int64 { return s.to - s.from })
}
