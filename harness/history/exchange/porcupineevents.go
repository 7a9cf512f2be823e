package exchange

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// Porcupine's events are {ClientId, Kind, Value, Id}. A call and its return share an Id, and the
// position of an event in the file is its time.

// eventKind reports whether an object has the Kind of a call or that of a return.
func eventKind(d foreign.Datum) (isCall, isReturn bool) {
	kind := strings.ToLower(field(d, "kind").Text)
	return kind == "false" || kind == "call", kind == "true" || kind == "return"
}

// isPorcupineEvent distinguishes Porcupine's events from its operations and from Jepsen's events.
func isPorcupineEvent(d foreign.Datum) bool {
	isCall, isReturn := eventKind(d)
	return (isCall || isReturn) && !field(d, "id").IsNil() && field(d, "process", "type", "f", "input").IsNil()
}

// ofPorcupineEvents reports whether a JSON file starts with a Porcupine event.
func ofPorcupineEvents(head []byte) bool {
	first, err := foreign.Open(foreign.JSON, bufio.NewReader(bytes.NewReader(head)), nil).Next()
	return err == nil && isPorcupineEvent(first)
}

// pairedEvents turns a source of Porcupine's events into one of its operations. If the first
// object is not an event, all objects pass unchanged.
type pairedEvents struct {
	foreign.Source
	position   int64
	events     bool                // the source has events
	open       map[int64]callEvent // by Id
	ended      bool
	unreturned []int64 // the Ids that remain after the source has ended
}

// callEvent is a call that waits for its return.
type callEvent struct {
	event    foreign.Datum
	position int64
}

func (s *pairedEvents) Next() (foreign.Datum, error) {
	for !s.ended {
		d, err := s.Source.Next()
		if err == io.EOF {
			s.ended, s.unreturned = true, slices.Sorted(maps.Keys(s.open))
			break
		}
		s.position++
		if s.position == 1 {
			s.events = isPorcupineEvent(d)
		}
		if err != nil || !s.events {
			return d, err
		}
		operation, err := s.pair(d)
		if err != nil || !operation.IsNil() {
			return operation, err
		}
	}
	if len(s.unreturned) == 0 {
		return foreign.Datum{}, io.EOF
	}
	c := s.open[s.unreturned[0]]
	s.unreturned = s.unreturned[1:]
	return c.operation(foreign.Datum{}, -1), nil
}

// pair returns the operation that an event completes, or an absent datum for a call.
func (s *pairedEvents) pair(d foreign.Datum) (operation foreign.Datum, err error) {
	id := field(d, "id")
	isCall, isReturn := eventKind(d)
	c, isOpen := s.open[id.Num]
	switch {
	case id.Kind != foreign.KindInt, !isCall && !isReturn:
		err = errors.New("a Porcupine event needs an integer Id, and a Kind: false for a call, true for a return")
	case isCall && field(d, "value").Kind == foreign.KindAbsent:
		err = fmt.Errorf("the call with the Id %v has no Value", id)
	case isCall && isOpen:
		err = fmt.Errorf("two calls in progress have the Id %v: give each operation its own", id)
	case isCall:
		d.Items = slices.Clone(d.Items) // the source reuses them
		s.open[id.Num] = callEvent{d, s.position}
	case !isOpen:
		err = fmt.Errorf("the return with the Id %v follows no call: list events in the order of time", id)
	default:
		delete(s.open, id.Num)
		operation = c.operation(field(d, "value"), s.position)
	}
	return operation, err
}

// operation adds the fields of a Porcupine operation to those of the call.
func (c callEvent) operation(output foreign.Datum, end int64) foreign.Datum {
	d := c.event
	d.Items = append([]foreign.Datum{
		text("Input"), field(d, "value"), text("Call"), number(c.position),
		text("Output"), output, text("Return"), number(end),
	}, d.Items...)
	return d
}
