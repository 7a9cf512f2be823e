package feed

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/watch"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// none stands for no operation.
const none = -1

// analysis is a decoded history with the log that follows from it. Operations are indices into History.Ops.
type analysis struct {
	h       *history.History
	writes  []*write // by call
	reads   []read
	streams []*stream
	byID    map[int]*stream
	oldest  []int64 // the revisions that refusals named as the oldest one left
	log
}

// write is an operation that may have changed something, or that failed to.
type write struct {
	op      int
	outcome history.Outcome
	// If it took effect, it made the changes in must, and any of those in may.
	must, may []watch.Change
	// revision is that of an acknowledged write. Otherwise it is the lowest revision that only this write
	// explains, or 0, and seenBy is the poll that showed that revision.
	revision int64
	seenBy   int
	possible []int64 // the ambiguous revisions that it fits
	assumed  int64   // the revision that a search gave it, or 0; see cases.go
}

func (w *write) allows(c watch.Change) bool {
	return slices.Contains(w.must, c) || slices.Contains(w.may, c)
}

type read struct {
	op         int
	key, value string
	at         int64
}

// stream is one watch.
type stream struct {
	id   int
	open int // none if the history lacks it; the request is then unknown
	watch.Request
	coalesces bool
	responses []response
}

func (s *stream) String() string {
	if s.open == none {
		return fmt.Sprint("watch ", s.id)
	}
	return watchop.Name(s.id, s.Request)
}

type response struct {
	watch.Response
	op       int
	position int // in the stream, from 0
}

// Recorded reports whether a history has a watch.
func Recorded(h *history.History) bool {
	for i := range h.Ops {
		if o := &h.Ops[i]; o.F.Open() && h.KindName(o) == watchop.Open {
			return true
		}
	}
	return false
}

func analyze(h *history.History) (*analysis, error) {
	a := &analysis{h: h, byID: make(map[int]*stream)}
	if err := a.decodeAll(); err != nil {
		return nil, err
	}
	for _, s := range a.streams {
		slices.SortStableFunc(s.responses, func(x, y response) int { return cmp.Compare(x.position, y.position) })
		for i := 1; i < len(s.responses); i++ {
			if x, y := s.responses[i-1], s.responses[i]; x.position == y.position {
				return nil, fmt.Errorf("operations %d and %d both have response %d of watch %d", x.op, y.op, x.position+1, s.id)
			}
		}
	}
	a.rebuildLog()
	return a, nil
}

func (a *analysis) decodeAll() error {
	decode := a.decode
	if a.h.Model == etcdreport.Model {
		report := &reportDecoder{a, map[int64][]watch.Change{}, map[*write]int64{}}
		defer report.finish()
		decode = report.decode
	}
	for i := range a.h.Ops {
		o, output := &a.h.Ops[i], ""
		if !o.F.Open() || a.h.Model != watchop.Model && a.h.Model != etcdreport.Model {
			return fmt.Errorf("operation %d is a %s, but this claim applies only to the models %s and %s", i, a.h.KindName(o), watchop.Model, etcdreport.Model)
		}
		if o.Outcome == history.OK {
			output = cmp.Or(optext.Text(a.h, o.Out), "{}")
		}
		if err := decode(i, optext.Text(a.h, o.Arg), output); err != nil {
			return fmt.Errorf("operation %d: %w", i, err)
		}
	}
	return nil
}

func (a *analysis) decode(op int, input, output string) error {
	in, out, err := watchop.Decode(input, output)
	if err != nil {
		return err
	}
	return a.add(op, in, out)
}

// add records an operation. Its output is nil unless it was ok.
func (a *analysis) add(op int, in watchop.Input, out *watchop.Output) error {
	switch {
	case in.Kind == watchop.Write:
		a.addWrite(op, in, out)
	case out == nil:
	case in.Kind == watchop.Read && out.Compacted == nil:
		a.reads = append(a.reads, read{op, in.Key, out.Value, in.At})
	case in.Kind == watchop.Open:
		s := a.stream(in.Watch)
		if s.open != none {
			return fmt.Errorf("watch %d was already opened by operation %d", s.id, s.open)
		}
		s.open, s.Request, s.coalesces = op, in.Request, out.Can.Coalesces
	case in.Kind == watchop.Poll:
		s := a.stream(in.Watch)
		for i, r := range out.Responses {
			s.responses = append(s.responses, response{r, op, in.After + i})
		}
	}
	if out != nil && out.Compacted != nil && !slices.Contains(a.oldest, out.Compacted.Oldest) {
		a.oldest = append(a.oldest, out.Compacted.Oldest)
	}
	return nil
}

func (a *analysis) addWrite(op int, in watchop.Input, out *watchop.Output) {
	w := &write{op: op, outcome: a.h.Ops[op].Outcome, seenBy: none}
	if out != nil {
		if w.must, w.revision = in.Applied(out), out.Revision; len(w.must) == 0 {
			return
		}
	} else {
		for _, c := range in.Changes {
			if c.Delete { // the key may have been absent
				w.may = append(w.may, c)
			} else {
				w.must = append(w.must, c)
			}
		}
	}
	a.writes = append(a.writes, w)
}

func (a *analysis) stream(id int) *stream {
	if a.byID[id] == nil {
		a.byID[id] = &stream{id: id, open: none}
		a.streams = append(a.streams, a.byID[id])
	}
	return a.byID[id]
}

// began reports whether a write was called by the time that an operation returned.
func (a *analysis) began(w *write, by int) bool { return a.h.Ops[w.op].Call <= a.h.Ops[by].Return }

// process names the process of an operation.
func (a *analysis) process(op int) string { return fmt.Sprint("client ", a.h.Ops[op].Process) }
