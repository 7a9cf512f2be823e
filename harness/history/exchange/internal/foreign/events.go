package foreign

import (
	"errors"
	"fmt"
	"io"
	"slices"
)

// Events returns the events of clients and of the nemesis from a source, in the order that counts.
type Events struct {
	from     Source
	how      *Reading
	known    func(*Event) bool
	answers  func(*Event) bool
	evidence evidence
	record   record
	times    times
	suspects suspects
	clients  clients
	expiries ExpiryFinder
	sorted   []placed // the events that are left, if they are sorted
	drained  bool     // the source has been read into them
	line     int
	count    int  // events of clients so far
	invoked  bool // one of them was an invocation
	started  bool // an invocation had its time in a field like "start"

	datum Datum
	event Event
	start Stamp // of an event that is a whole operation
}

// NewEvents returns the events of a source. It may change the reading. Known reports whether an
// event has the function of an operation, and answers whether that function returns a value.
func NewEvents(from Source, how *Reading, known, answers func(*Event) bool) *Events {
	return &Events{from: from, how: how, known: known, answers: answers,
		record: record{fields: how.Fields}, times: times{how: how}, expiries: ExpiryFinder{Fields: how.Fields}}
}

// Line returns the line of the latest event or error.
func (s *Events) Line() int { return s.line }

// UnknownFields returns the sorted names of the fields of ok completions that have no role and
// that the user has not excluded. It omits those that have set an expiry.
func (s *Events) UnknownFields() (names []string) {
	for name, u := range s.evidence.fields {
		if u.succeeded && !s.expiries.applied[name] {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// Next returns an event that is valid until the next call, and io.EOF after the last one.
func (s *Events) Next() (*Event, error) {
	if s.how.Sorted {
		return s.nextSorted()
	}
	return s.nextInFile()
}

func (s *Events) nextInFile() (*Event, error) {
	for {
		var err error
		if s.datum, err = s.from.Next(); err != nil {
			if s.line = s.from.Line(); err == io.EOF {
				err = s.end()
			}
			return nil, err
		}
		if skip, err := s.decode(true); err != nil || !skip {
			return &s.event, err
		}
	}
}

// end returns io.EOF, or an error that only the whole file shows.
func (s *Events) end() error {
	switch c := &s.clients; {
	case len(c.doubtful) > 0 && !c.numbered:
		return s.allClients()
	case s.count == 0 && c.firstSkipped > 0:
		s.line = c.firstSkipped
		return errors.New("no client event found: a client event has a process, a type like :invoke and a function like :read")
	case s.count > 0:
		if err := s.record.unused(); err != nil {
			s.line = 1
			return err
		}
		if line, err := s.evidence.conclude(s.count, s.how); err != nil {
			s.line = line
			return err
		}
	}
	return io.EOF
}

// decode makes the event of the datum. Fresh is false for a datum that has been decoded before.
func (s *Events) decode(fresh bool) (skip bool, err error) {
	d, r, e := &s.datum, &s.record, &s.event
	s.line = d.Line
	err = r.load(d)
	if (r.slots[roleProcess].value == nil || r.fields != nil) && ownLine(*d) {
		if d.Get("type").Text == "history" {
			r.own, r.names = true, nil
		}
		*e = Event{Own: true, Line: d.Line, Whole: *d}
		return false, nil
	} else if err != nil {
		return false, err
	}
	e.fill(d, r)
	process := r.compound(roleProcess)
	if process.Kind != KindInt && ofNemesis(process) {
		e.Nemesis, e.Fault = true, *r.value(roleF)
		if err := s.stamp(); isAgain(err) {
			return false, err
		}
		return false, nil // the time of a nemesis decides nothing
	}
	anonymous := e.who(process)
	e.Expiry = s.expiries.amongFields(r, e)
	e.ExpiryInValue = s.expiries.inValue(r, e)
	if !fresh {
		return false, s.stamp()
	}
	if skip, err := s.noClient(process, anonymous); skip || err != nil {
		return skip, err
	}
	timeless := s.stamp()
	s.count++
	s.invoked = s.invoked || e.Type == "invoke"
	if len(r.unknown) > 0 && timeless == nil {
		if err := s.suspects.check(r, e, s.how, !s.invoked); err != nil {
			return false, err
		}
	}
	if !r.own {
		s.evidence.note(r, e, s.isAnswer(e), !s.invoked)
	}
	s.suspects.keyed = s.suspects.keyed || e.Key.Kind != KindAbsent
	if anonymous != nil {
		return false, anonymous
	} else if err := wellFormed(r); err != nil {
		return false, err
	}
	return false, timeless
}

// isAnswer reports whether the value of an event should hold a result.
func (s *Events) isAnswer(e *Event) bool {
	return e.Type == "ok" && (s.answers(e) || hasParts(&e.Value) && slices.ContainsFunc(e.Value.Items, isRead))
}

// stamp sets the event's place in the order. The error is about a time that is needed and
// cannot be read.
func (s *Events) stamp() error {
	r, e, how := &s.record, &s.event, s.how
	if index := r.value(roleIndex); !how.Unindexed {
		index = index.whole()
		e.Order.index, e.Order.Indexed = index.Num, index.Kind == KindInt
	}
	if how.Still {
		return nil
	}
	if how.Spans && !e.Nemesis {
		return s.stampSpan()
	}
	if s.count == 0 && !e.Nemesis && how.Order != OrderLines && e.Type != "invoke" && r.has(roleStart) {
		how.Spans, how.Sorted, how.Order = true, true, OrderTime
		return Again{*how}
	}
	needed := how.Order == OrderTime || how.Order == "" && !e.Order.Indexed
	from := roleTime
	switch {
	case r.has(roleTime):
	case r.has(roleStart) && (e.Type == "invoke" || e.Nemesis):
		from, s.started = roleStart, s.started || !e.Nemesis
	case r.has(roleEnd) && (s.started || how.Sorted):
		from = roleEnd
	case needed && r.has(roleStart):
		return mayBe(r.slots[roleStart].name, roleTime)
	case needed && r.has(roleEnd) && e.Type != "invoke" && !s.invoked:
		name := r.slots[roleEnd].name
		return fmt.Errorf("the operation has an end in %q, but no start time: "+
			"name the start with --field NAME=start, or use --ignore-field %s", Short(name), shellWord(name))
	case needed && r.has(roleEnd):
		return mayBe(r.slots[roleEnd].name, roleTime)
	default:
		return nil
	}
	if e.Order.hasTime = true; !needed && r.slots[from].rank == byAlias {
		return nil // it may be a time of the system under test
	}
	if err := s.read(from, &e.Order); err != nil && (needed || isAgain(err)) {
		return err
	}
	return nil
}

// stampSpan reads the start and the end of a whole operation. One of unknown outcome needs no end.
func (s *Events) stampSpan() error {
	r, e := &s.record, &s.event
	switch {
	case e.Type == "invoke":
		return errors.New("found an invocation, but the first event is a complete operation with a start time: use one form for all events")
	case !r.has(roleStart):
		return errors.New("the operation has no start time, but the first operation has one: record it for all operations")
	}
	if err := s.read(roleStart, &s.start); err != nil {
		return err
	}
	var err error
	switch {
	case r.has(roleEnd):
		err = s.read(roleEnd, &e.Order)
	case r.has(roleTime) && !ofDatabase(r.slots[roleStart].field):
		err = s.read(roleTime, &e.Order)
	default:
		name := r.slots[roleStart].name
		err = fmt.Errorf("the operation has a start in %q, but no end: name the end with --field NAME=end, "+
			"or use --ignore-field %s", Short(name), shellWord(name))
	}
	switch early := e.Order.Time < s.start.Time; {
	case e.Type == "info" && (early || err != nil) && !isAgain(err): // 0, -1 or a huge number stands for no end
		e.Order, err = s.start, nil
	case err == nil && early:
		err = fmt.Errorf("the operation ends at %s, before its start at %s", e.Order.format(e.Order.Time), s.start.format(s.start.Time))
	}
	return err
}

// ofDatabase reports whether a field, such as start_ts, may hold a timestamp of the system under
// test, which cannot be compared with the client's time.
func ofDatabase(f *field) bool { return f.rank == byAlias && slices.Contains(wordsOf(f.name), "ts") }

// read sets the time of a stamp from the field that has a role.
func (s *Events) read(from role, to *Stamp) (err error) {
	slot := s.record.slots[from]
	if other, ok := s.record.rival(from); ok {
		return fmt.Errorf("the fields %q and %q could both be the %v: choose one with --field %s",
			Short(slot.name), Short(other.name), from, shellWord(slot.name+"="+from.String()))
	}
	if to.Time, to.unit, err = s.times.read(slot); slot.rank != byName {
		to.alias = slot.field
	}
	to.Timed = err == nil
	to.bare = slot.unit == 0 && to.unit != 0
	return err
}

// clients distinguishes the processes that are clients from those that only report something, as Jepsen's monitors and
// membership changes do. A process with a number is always a client.
type clients struct {
	numbered     bool            // one has been seen
	named        map[string]bool // have invoked an operation
	doubtful     map[string]bool // were skipped, though their events look like halves of operations
	firstSkipped int             // line
}

// noClient reports whether the event belongs to no client. Anonymous is the error of a process
// that has neither a number nor a name.
func (s *Events) noClient(process *Datum, anonymous error) (bool, error) {
	c, e := &s.clients, &s.event
	if anonymous == nil && e.Name == "" && !e.Anonymous {
		c.numbered = true
		return false, nil
	}
	if c.named[e.Name] {
		return false, nil
	}
	paired := e.Type == "invoke" || e.Type == "ok" || e.Type == "fail"
	known := s.known(e) || s.record.own && paired
	whole := hasParts(&e.Value) || s.record.has(roleStart)
	switch {
	case process.Kind == KindAbsent && (known || paired || e.Type == ""):
		return false, nil
	case known && (e.Type != "info" || whole), (known || paired) && s.how.AllClients:
		if c.doubtful[e.Name] {
			return false, s.allClients()
		} else if e.Name != "" {
			c.named = with(c.named, e.Name)
		}
		return false, nil
	case known || paired:
		c.doubtful = with(c.doubtful, e.Name)
	}
	if c.firstSkipped == 0 {
		c.firstSkipped = e.Line
	}
	return true, nil
}

// allClients restarts the import without skipping doubtful events.
func (s *Events) allClients() error {
	s.how.AllClients = true
	return Again{*s.how}
}

func with(set map[string]bool, name string) map[string]bool {
	if set == nil {
		set = make(map[string]bool)
	}
	set[name] = true
	return set
}
