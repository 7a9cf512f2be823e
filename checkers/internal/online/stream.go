package online

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/deadline"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Source reads a stored history, from its beginning every time, as [history.Stream] does.
type Source func(history.Sink) (cut, err error)

const (
	// stateLimit is how many bytes of state one pass over a history may
	// take. More keys than fit are judged in several passes.
	stateLimit = 192 << 20
	maxParts   = 1 << 10
	// loadLimit is how many operations may be loaded at a time, of keys that
	// cannot be judged as a stream.
	loadLimit = 1 << 20
)

// CheckStream judges what [CheckModel] judges, for one of the two models of
// registers, without holding the history in memory. Its verdict is the same,
// except that a history in which values are written again may be decided here
// and be too hard there.
//
// The history is read once, and a second time where something is broken, to
// tell of it. Its state (see [Online]) is what is in flight, some hundred bytes
// a key, and about 200 bytes for every write of unknown outcome that nobody has
// read. Where that is more than 192 MiB, the history is read more often: first
// for the writes of unknown outcome that nobody ever reads, which then take a
// bit each; then, if need be, for a part of the keys at a time. Keys that need a
// search are loaded, about a million operations at a time, and searched within
// the budget. A history that holds is read again if some process has consecutive
// operations with equal timestamps; see ties.go.
//
// Budget.Time bounds all passes together.
//
// Result.Ops are the numbers of operations in the order of the recording. Cut
// says why the history ends early, as History.Cut does. The error is one of
// reading; it is [history.ErrNoStream] for a history that has to be in memory.
func CheckStream(read Source, opts verdict.Options, b verdict.Budget) (res verdict.Result, cut, err error) {
	return checkStream(read, opts, b, limits{state: stateLimit, every: 1024, load: loadLimit})
}

// limits bound the state in bytes, which is looked at after so many events, and
// the operations loaded at a time.
type limits struct{ state, every, load int }

func checkStream(read Source, opts verdict.Options, b verdict.Budget, lim limits) (verdict.Result, error, error) {
	s := streamed{source: read, opts: opts, budget: b, lim: lim, parts: 1}
	s.res = verdict.Result{Claim: verdict.Linearizable, Key: -1}
	m, err := models.ModelFor(&history.History{}, opts)
	if err != nil {
		s.res.Code, s.res.Reason = code.Unsuitable, err.Error()
		return s.res, nil, nil
	}
	if !m.Registers || !m.PerKey {
		s.res.Code, s.res.Reason = code.Unsuitable, fmt.Sprintf("the model %s cannot be checked as a stream", m.Name)
		return s.res, nil, nil
	}
	s.opts.Model = m.Name
	if b.Time > 0 {
		s.deadline = time.Now().Add(b.Time)
	}
	again := s
	if err = s.run(); err != nil || s.res.Verdict != verdict.Held || !s.ties.found {
		return s.res, s.cut, err
	}
	again.source = tightened(read)
	if err = again.run(); err == nil && again.res.Verdict == verdict.Broken {
		err = history.ErrNoStream
	}
	return again.res, again.cut, err
}

// streamed is one check.
type streamed struct {
	source   Source
	opts     verdict.Options
	budget   verdict.Budget
	deadline time.Time
	lim      limits
	parts    int   // passes
	lateness int64 // of calls
	unread   bits  // once they were needed
	sought   bool
	ties     tieFinder
	events   int // of the present pass

	keys, checked, broken int
	lowest                *offence
	open1                 []unjudged // keys that the stream could not judge
	cut                   error
	res                   verdict.Result
}

type unjudged struct {
	key int32
	ops int
	why string
}

var (
	errState  = errors.New("the state exceeded its limit")
	errLate   = errors.New("the time budget ran out")
	errEnough = errors.New("the rest of the history is not needed")
)

func (s *streamed) read(to history.Sink) error {
	// Where values are texts the initial one is a text's index, which nobody knows yet.
	if initial := s.opts.Begins(); initial != history.Nil {
		event, texts := to.Event, false
		to.Text = func(history.Value, string) { texts = true }
		to.Event = func(e *history.Event) error {
			if texts {
				return history.ErrNoStream
			}
			return event(e)
		}
	}
	event := to.Event
	s.events = 0
	to.Event = func(e *history.Event) error {
		if s.events%s.lim.every == 0 && deadline.Passed(s.deadline) {
			return errLate
		}
		s.events++
		return event(e)
	}
	cut, err := s.source(to)
	if err == nil {
		s.cut = cut
	}
	return err
}

// run sets the result. A history that was not read to its end has no verdict, because what follows
// may change the meaning of what came before.
func (s *streamed) run() error {
	err := s.passes()
	if !errors.Is(err, errLate) {
		return err
	}
	s.res = verdict.OutOfTime(verdict.Linearizable)
	s.res.Reason += fmt.Sprintf(" after %s of a pass over the history", textfmt.Plural(s.events, "event"))
	return nil
}

func (s *streamed) passes() error {
	for {
		again, err := s.judge()
		if err != nil {
			return err
		}
		if !again {
			break
		}
		if s.parts > maxParts {
			s.res.Code, s.res.Reason = code.Budget, fmt.Sprintf("the concurrent operations on one key need more than %s of memory", textfmt.Bytes(uint64(s.lim.state)))
			return nil
		}
	}
	if s.keys == 0 {
		s.res.Code, s.res.Reason = code.NoEvidence, "the history has no operations"
		return nil
	}
	if s.broken > 0 {
		return s.tell()
	}
	return s.rest()
}

// judge goes through the history once for every part of the keys. It has to be
// done again where it was too much, or where calls were less in order than was
// thought.
func (s *streamed) judge() (again bool, err error) {
	s.keys, s.checked, s.broken, s.lowest, s.open1 = 0, 0, 0, nil, nil
	for part := range s.parts {
		o := NewOnline(s.opts)
		o.lateness, o.unread = s.lateness, s.unread
		if s.parts > 1 {
			o.mine = func(key int32) bool { return spread(key)%uint32(s.parts) == uint32(part) }
		}
		n := 0
		clear(s.ties.returned)
		err := s.read(history.Sink{Event: func(e *history.Event) error {
			o.See(e)
			s.ties.see(e)
			if n++; n%s.lim.every == 0 && o.size() > s.lim.state {
				return errState
			}
			return nil
		}})
		if errors.Is(err, errState) {
			if s.sought {
				s.parts *= 2
				return true, nil
			}
			s.sought = true
			s.unread, err = s.unreadWrites()
			return true, err
		}
		if err != nil {
			return false, err
		}
		if o.late > s.lateness {
			s.lateness = o.late
			return true, nil
		}
		o.End()
		s.add(o)
	}
	return false, nil
}

func spread(key int32) uint32 { return uint32(key) * 2654435769 >> 7 }

func (s *streamed) add(o *Online) {
	s.keys += o.keys
	s.broken += o.broken
	if f := o.lowest; f != nil && (s.lowest == nil || f.key < s.lowest.key) {
		s.lowest = f
	}
	for _, r := range o.registers {
		switch {
		case r == nil:
		case r.broken || r.why == "":
			s.checked += r.ops
		default:
			s.open1 = append(s.open1, unjudged{r.key, r.ops, r.why})
		}
	}
}

// rest judges what the stream could not, and sums up.
func (s *streamed) rest() error {
	slices.SortFunc(s.open1, func(a, b unjudged) int { return int(a.key) - int(b.key) })
	var failed *verdict.Result
	undecided, broken, searched := 0, 0, 0
	for from := 0; from < len(s.open1); {
		to, ops := from, 0
		for to < len(s.open1) && (to == from || ops+s.open1[to].ops <= s.lim.load) {
			ops += s.open1[to].ops
			to++
		}
		group := s.open1[from:to]
		from = to
		r := verdict.Result{Key: group[0].key, Code: code.Budget, Reason: fmt.Sprintf("%s; a search would need its %s operations in memory", group[0].why, textfmt.Count(ops))}
		if ops <= s.lim.load {
			h, ids, err := s.load(group)
			if err != nil && !errors.Is(err, errLate) {
				return err
			}
			b := s.budget
			if left, ok := linear.Remaining(s.deadline); ok {
				b.Time = left
				r = linear.CheckModel(h, s.opts.Model, s.opts, b)
				r.Key = group[max(0, r.Key)].key
				for i := range r.Ops {
					r.Ops[i] = ids[r.Ops[i]]
				}
			} else {
				r, from = verdict.OutOfTime(verdict.Linearizable), len(s.open1)
			}
		}
		s.checked += r.Checked
		searched++
		switch {
		case r.Verdict == verdict.Held:
			continue
		case r.Verdict == verdict.Broken:
			broken++
		default:
			undecided++
		}
		if failed == nil || failed.Verdict != verdict.Broken && r.Verdict == verdict.Broken {
			failed = &r
		}
	}
	if failed != nil {
		s.res = *failed
		s.res.Claim, s.res.Checked = verdict.Linearizable, s.checked
		return nil
	}
	s.res.Verdict, s.res.Checked = verdict.Held, s.checked
	s.res.Reason = fmt.Sprintf("%s on %s", textfmt.Plural(s.checked, "operation"), textfmt.Plural(s.keys, "key"))
	if searched > 0 {
		s.res.Reason += ", decided by search"
	}
	return nil
}

// load reads the operations of some keys, which become the keys 0, 1, … of a
// history of their own, and gives the numbers of its operations.
func (s *streamed) load(group []unjudged) (*history.History, []int, error) {
	h := &history.History{Keys: make([]string, len(group)), Errors: []string{""}}
	place := make(map[int32]int32, len(group))
	for i, u := range group {
		place[u.key] = int32(i)
	}
	var ids []int
	at := make(map[int]int)
	err := s.read(history.Sink{
		Key: func(k int32, name string) {
			if i, ok := place[k]; ok {
				h.Keys[i] = name
			}
		},
		Text: func(_ history.Value, text string) { h.Texts = append(h.Texts, text) },
		Event: func(e *history.Event) error {
			key, ok := place[e.Op.Key]
			if !ok {
				return nil
			}
			op := e.Op
			op.Key, op.Err = key, 0
			if !e.Done {
				at[e.ID] = len(h.Ops)
				h.Ops, ids = append(h.Ops, op), append(ids, e.ID)
				return nil
			}
			h.Ops[at[e.ID]] = op
			delete(at, e.ID)
			return nil
		},
	})
	if s.lateness > 0 {
		sortByCall(h.Ops, ids)
	}
	return h, ids, err
}

func sortByCall(ops []history.Op, ids []int) {
	order := make([]int, len(ops))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(ops[a].Call, ops[b].Call) })
	sorted, numbers := make([]history.Op, len(ops)), make([]int, len(ops))
	for i, k := range order {
		sorted[i], numbers[i] = ops[k], ids[k]
	}
	copy(ops, sorted)
	copy(ids, numbers)
}

// tell reads the history again for the operations that break the lowest key.
func (s *streamed) tell() error {
	t := teller{f: s.lowest, opts: s.opts, ids: make(map[int]bool)}
	for _, id := range []int{t.f.op, t.f.other, t.f.a.write, t.f.a.first, t.f.a.last, t.f.b.write, t.f.b.first, t.f.b.last} {
		if id != nobody {
			t.ids[id] = true
		}
	}
	name := ""
	err := s.read(history.Sink{
		Event: func(e *history.Event) error {
			if t.see(e); t.hasAll(e, s.lateness) {
				return errEnough
			}
			return nil
		},
		Key: func(k int32, n string) {
			if k == t.f.key {
				name = n
			}
		},
		Text: func(_ history.Value, text string) { t.texts = append(t.texts, text) },
	})
	if err != nil && !errors.Is(err, errEnough) && !errors.Is(err, errLate) {
		return err
	}
	s.res.Verdict, s.res.Violations, s.res.Checked = verdict.Broken, s.broken, s.checked
	s.res.Key = t.f.key
	if errors.Is(err, errLate) {
		s.res.Code, s.res.Reason = code.NotLinearizable, fmt.Sprintf("%s; the time budget ran out before the offending operations could be read again", t.f.rule)
	} else {
		s.res.Code, s.res.Reason, s.res.Ops = t.tell()
	}
	if name != "" {
		s.res.Reason = fmt.Sprintf("key %q: ", name) + s.res.Reason
	} else {
		s.res.Reason = fmt.Sprintf("key %d: ", t.f.key) + s.res.Reason
	}
	if s.broken > 1 {
		s.res.Reason += fmt.Sprintf(" (and %s broken)", textfmt.Counted(s.broken-1, "more key is", "more keys are"))
	}
	return nil
}
