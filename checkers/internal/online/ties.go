package online

import "github.com/assay-chaos/assay/harness/history"

// Online compares intervals, so it misses a violation that rests on program order between
// operations with equal timestamps. If a stream holds and has such ties, it is judged again with
// the ties broken in the order of the recording, as view.Ties.Tightened does. If that holds too,
// the history does. Otherwise the history has to be decided in memory.

// tieFinder notices whether a process calls an operation in the tick in which it completed one.
type tieFinder struct {
	returned map[int32]int64 // by process, while it is idle
	found    bool
}

func (f *tieFinder) see(e *history.Event) {
	switch {
	case f.found:
	case !e.Done:
		at, idle := f.returned[e.Op.Process]
		f.found = idle && at == e.Op.Call
	case e.Op.Outcome == history.Info:
		if at, idle := f.returned[e.Op.Process]; idle && at < e.Op.Return {
			delete(f.returned, e.Op.Process) // it is usually retired
		}
	default:
		if f.returned == nil {
			f.returned = make(map[int32]int64)
		}
		f.returned[e.Op.Process] = e.Op.Return
	}
}

// tightened returns a source in which every process calls an operation strictly after its previous
// one has returned, and every precedence of the original holds. Reading it fails with
// [history.ErrNoStream] if calls do not ascend.
func tightened(source Source) Source {
	return func(to history.Sink) (cut, err error) {
		t := tightener{
			emit:  to.Event,
			calls: make(map[int]int64),
			held:  completions{Less: returnsEarlier},
			idle:  make(map[int32]history.Event),
		}
		to.Event = t.see
		if cut, err = source(to); err == nil {
			err = t.release(history.Never)
		}
		return cut, err
	}
}

// tightener holds each completion back until its process goes on or its tick is over.
type tightener struct {
	emit  func(*history.Event) error
	tick  int64         // the latest call, on the original clock
	now   int64         // on the new clock, which only counts
	calls map[int]int64 // of the operations in flight, on the new clock
	held  completions
	idle  map[int32]history.Event // by process: its completion, if that is still held
}

func (t *tightener) see(e *history.Event) error {
	op := &e.Op
	switch {
	case e.Done && op.Outcome == history.Info:
		return t.complete(*e)
	case e.Done && op.Return >= t.tick:
		if _, overlaps := t.idle[op.Process]; overlaps {
			return history.ErrNoStream
		}
		t.held.Push(*e)
		t.idle[op.Process] = *e
		return nil
	case e.Done || op.Call < t.tick:
		return history.ErrNoStream
	}
	t.tick = op.Call
	if err := t.release(op.Call); err != nil {
		return err
	}
	if previous, ok := t.idle[op.Process]; ok && previous.Op.Return == op.Call {
		delete(t.idle, op.Process)
		if err := t.complete(previous); err != nil {
			return err
		}
	}
	t.now++
	call := *e
	call.Op.Call, t.calls[e.ID] = t.now, t.now
	return t.emit(&call)
}

// release passes on the completions before a time.
func (t *tightener) release(before int64) error {
	for len(t.held.Items) > 0 && t.held.Items[0].Op.Return < before {
		e := t.held.Pop()
		if held, ok := t.idle[e.Op.Process]; !ok || held.ID != e.ID {
			continue // its process went on
		}
		delete(t.idle, e.Op.Process)
		if err := t.complete(e); err != nil {
			return err
		}
	}
	return nil
}

func (t *tightener) complete(e history.Event) error {
	t.now++
	e.Op.Call, e.Op.Return = t.calls[e.ID], t.now
	delete(t.calls, e.ID)
	return t.emit(&e)
}
