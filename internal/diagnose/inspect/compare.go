package inspect

import (
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// firstDifference returns the earliest time at which the operations or faults of two histories differ.
// If it finds none, it returns 0: the difference is then of unknown time.
func firstDifference(a, b *history.History) int64 {
	first := history.Never
	for i := range max(len(a.Ops), len(b.Ops)) {
		first = min(first, opEvent(a, i).differsFrom(opEvent(b, i)))
	}
	for i := range max(len(a.Faults), len(b.Faults)) {
		first = min(first, faultEvent(a, i).differsFrom(faultEvent(b, i)))
	}
	if first == history.Never {
		return 0
	}
	return first
}

// event is an operation or a fault: what is known when it begins, and what is known when it ends.
type event struct {
	begin, end      int64
	request, result any
}

var noEvent = event{begin: history.Never, end: history.Never}

func (e event) differsFrom(other event) int64 {
	switch {
	case e.begin != other.begin || e.request != other.request:
		return min(e.begin, other.begin)
	case e.end != other.end || e.result != other.result:
		return min(e.end, other.end)
	}
	return history.Never
}

func opEvent(h *history.History, i int) event {
	if i >= len(h.Ops) {
		return noEvent
	}
	o := &h.Ops[i]
	return event{o.Call, o.Return, [4]any{o.Process, o.F, o.Key, o.Node}, optext.Did(h, o)}
}

func faultEvent(h *history.History, i int) event {
	if i >= len(h.Faults) {
		return noEvent
	}
	f := &h.Faults[i]
	return event{f.Start, f.End, optext.FaultName(f), nil}
}
