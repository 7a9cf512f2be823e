package foreign

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
)

// placed is an event and its place among the others.
type placed struct {
	at, start int64
	client    bool
	invokes   bool  // it stands for the invocation of a whole operation
	number    int32 // of a whole operation
	*Datum
}

func (s *Events) nextSorted() (*Event, error) {
	if !s.drained {
		var err error
		if s.sorted, err = s.sort(); err != nil {
			return nil, err
		}
		s.drained = true
	}
	if len(s.sorted) == 0 {
		return nil, io.EOF
	}
	p, e := s.sorted[0], &s.event
	s.datum, s.sorted[0].Datum, s.sorted = *p.Datum, nil, s.sorted[1:]
	_, err := s.decode(false)
	if s.how.Spans && e.Anonymous {
		e.Process = p.number
	}
	if p.invokes {
		e.Type, e.Order, e.Value = "invoke", s.start, *s.record.value(roleValue)
		e.Copied = !s.record.has(roleOutput)
	}
	return e, err
}

// sort reads all events, and sorts them by time or by :index. A non-client event without a position stays after the
// event on the previous line.
func (s *Events) sort() (events []placed, err error) {
	byTime, timed := s.how.Order == OrderTime, true
	at := int64(math.MinInt64)
	for {
		e, err := s.nextInFile()
		if err == io.EOF {
			break
		} else if err != nil {
			return nil, err
		}
		client := !e.Own && !e.Nemesis
		switch {
		case byTime && e.Order.Timed:
			at = e.Order.Time
		case !byTime && e.Order.Indexed:
			at = e.Order.index
		case e.Own && e.Whole.Get("type").Text == "end":
			at = math.MaxInt64
		case client && byTime:
			return nil, fmt.Errorf("an event has no :%v, which determines the order", roleTime)
		case client:
			return nil, fmt.Errorf("an event has no :%v, which determines the order", roleIndex)
		}
		kept := e.Whole
		kept.Items = slices.Clone(kept.Items)
		p := placed{at: at, start: at, client: client, number: int32(s.count - 1), Datum: &kept}
		if client && s.how.Spans {
			p.start = s.start.Time
		}
		events, timed = append(events, p), timed && (!client || e.Order.hasTime)
	}
	if s.how.Spans {
		events = withInvocations(events)
	}
	slices.SortStableFunc(events, func(a, b placed) int { return cmp.Compare(a.at, b.at) })
	if byTime {
		return events, nil
	}
	return events, s.unique(events, timed)
}

// withInvocations puts an invocation before each whole operation. It orders them so that a stable
// sort by time lets a process complete one operation before it invokes the next at the same time.
func withInvocations(whole []placed) (events []placed) {
	slices.SortStableFunc(whole, func(a, b placed) int { return cmp.Or(cmp.Compare(a.start, b.start), cmp.Compare(a.at, b.at)) })
	for _, p := range whole {
		if p.client {
			invocation := p
			invocation.at, invocation.invokes = p.start, true
			events = append(events, invocation)
		}
		events = append(events, p)
	}
	return events
}

// unique checks for a duplicate index, as when each process counts separately. It then falls back to the times, if all
// events have one.
func (s *Events) unique(events []placed, timed bool) error {
	var before *placed
	for i := range events {
		switch e := &events[i]; {
		case !e.client:
		case before == nil || before.at != e.at:
			before = e
		case timed:
			s.how.Sorted, s.how.Unindexed = false, true
			return Again{*s.how}
		default:
			s.line = e.Line
			return fmt.Errorf(":index %d also appears on line %d, so it does not determine the order: "+
				"use --order lines or --order time", e.at, before.Line)
		}
	}
	return nil
}
