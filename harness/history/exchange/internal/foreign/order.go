package foreign

import (
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Order selects how the events of a foreign history are ordered.
type Order string

// The orders; package exchange documents them.
const (
	OrderLines Order = "lines"
	OrderTime  Order = "time"
)

// Valid returns an error for an unknown order.
func (o Order) Valid() error {
	switch o {
	case "", OrderLines, OrderTime:
		return nil
	}
	return textfmt.Unknown("order", string(o), []string{string(OrderLines), string(OrderTime)})
}

// maxTime leaves room for the ticks that break ties.
const maxTime = 1 << 62

// Clock gives events their instants.
type Clock struct {
	order Order
	// ties is set where times are to be taken as they are. Otherwise every event
	// gets an instant of its own, in the order of the lines.
	ties   bool
	sorted bool            // the events were already sorted
	shift  int64           // added to times that are taken as they are: none may be below 0
	events int             // of operations
	first  Stamp           // of the first event
	moves  bool            // some event's time differs from the first
	last   int64           // the greatest instant so far
	index  int64           // of the event before
	latest []latest        // by key, from -1
	own    map[int32]int64 // time of each process's last event, where times are taken as they are
}

// latest are the greatest times of a key's events, and their lines.
type latest struct{ call, end stampedLine }

type stampedLine struct {
	time int64
	line int
}

// NewClock returns the clock of one reading. With ties times are taken as they are.
func NewClock(how Reading, ties bool) Clock {
	return Clock{order: how.Order, ties: ties || how.Order == OrderTime, sorted: how.Sorted, shift: how.Shift, last: -1, index: -1,
		own: make(map[int32]int64)}
}

var (
	// ErrUnsorted is returned where the events must be sorted before they can be read.
	ErrUnsorted = errors.New("the events are out of order")
	// ErrEarly is returned for a time below 0: all must be shifted.
	ErrEarly = errors.New("the times begin below 0 and span more than 146 years")
)

// At returns the instant of an event. Nemesis events affect no verdict, so one without a time is placed by its line.
func (c *Clock) At(s Stamp, nemesis bool) (int64, error) {
	indexed := s.Indexed && c.order == ""
	if !nemesis && indexed && !c.sorted {
		if s.index <= c.index {
			return 0, ErrUnsorted
		}
		c.index = s.index
	}
	ties := c.ties && !indexed && c.order != OrderLines
	if ties && !nemesis {
		if c.events == 0 {
			c.first = s
		}
		if s.Timed != c.first.Timed {
			return 0, fmt.Errorf("some events have a time and some have none%s: record it for all or for none, "+
				"or use --order lines", s.origin()+c.first.origin())
		}
		c.moves = c.moves || s.Time != c.first.Time
		c.events++
	}
	switch {
	case ties && s.Timed:
		t := s.Time + c.shift
		if t < 0 {
			return 0, ErrEarly
		}
		c.last = max(c.last, t)
		return t, nil
	case ties && nemesis:
		return max(0, c.last), nil
	case s.Timed:
		c.last = max(s.Time, c.last+1)
	default:
		c.last++
	}
	return c.last, nil
}

// Exact reports whether the times of operations are taken as they are.
func (c *Clock) Exact() bool { return c.first.Timed }

// Tick returns an instant between the events so far and those to come. A clock that is exact
// has none.
func (c *Clock) Tick() int64 {
	c.last++
	return c.last
}

// Still reports whether all events had the same time, which suggests that it was never set.
func (c *Clock) Still() bool {
	return c.events > 2 && c.first.Timed && !c.moves && c.order == ""
}

// Agrees returns an error if the times and the line order disagree on whether one operation on a key ended before
// another began. It ignores a completion that implies no ordering, for which binds is false.
func (c *Clock) Agrees(e *Event, key int32, call, binds bool) error {
	if c.order != "" || c.sorted || e.Order.Indexed || !e.Order.Timed {
		return nil
	}
	t := stampedLine{e.Order.Time, e.Line}
	if c.ties {
		if own, known := c.own[e.Process]; known && t.time < own {
			return contradiction(e.Order, stampedLine{own, 0})
		}
		c.own[e.Process] = t.time
	}
	for len(c.latest) <= int(key)+1 {
		c.latest = append(c.latest, latest{})
	}
	l := &c.latest[key+1]
	mine, other := &l.call, &l.end
	if !call {
		mine, other = other, mine
	}
	if !call && !binds {
		return nil
	}
	if other.line > 0 && other.time > t.time {
		return contradiction(e.Order, *other)
	}
	if mine.line == 0 || t.time > mine.time {
		*mine = t
	}
	return nil
}

func contradiction(s Stamp, other stampedLine) error {
	of := "an earlier event"
	if other.line > 0 {
		of = fmt.Sprintf("line %d", other.line)
	}
	return fmt.Errorf("time %s is before that of %s, %s, so line order and time order disagree%s: "+
		"choose one with --order lines or --order time",
		s.format(s.Time), of, s.format(other.time), s.origin())
}

// Reading holds the options of one pass over a file. Later content can require another pass with different options; see
// [Again].
type Reading struct {
	// Model is the user's model of the operations, unless the file names one.
	Model       string
	Order       Order
	Independent bool
	Collections bool
	Integers    bool  // the model has no other values
	Sorted      bool  // sort by order, or without one by :index
	Texts       bool  // numbers are texts
	Accounts    bool  // accounts have names, also where these are numbers
	Unindexed   bool  // no :index counts
	Still       bool  // no :time counts
	Named       bool  // processes have names
	Shift       int64 // nanoseconds to add to all times
	Fields      *Fields
	Unit        time.Duration // of times whose field names none; 0 until one has a fraction
	Spans       bool          // each event is a whole operation, with its start and its end
	AllClients  bool          // every process that invokes or completes something is a client
	Lists       bool          // every read is one of all values, and what is no collection is garbage
	Opaque      bool          // a collection that a read returns is one value
	Numeric     bool          // values are numbers, and anything else that is read is garbage
	Ignored     *[]string     // see exchange.Importer

	// DeletesElements means that a delete removes its argument from a set.
	DeletesElements bool
}

// Again is the error that restarts an import with different options.
type Again struct{ How Reading }

func isAgain(err error) bool { return err != nil && errors.As(err, new(Again)) }

func (Again) Error() string { return "the history must be read in a different mode" }
