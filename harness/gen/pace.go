package gen

import "time"

// Rate offers the operations of g at perSecond a second on average, at random
// (exponentially distributed) intervals: a Poisson process, as of many
// independent users. A rate that is not positive means as fast as possible.
//
// Operations that were missed because all workers were busy are not issued later, so a recovering cluster receives no
// burst.
func Rate(perSecond float64, g Generator) Generator {
	if perSecond <= 0 {
		return g
	}
	return &pace{g: g, interval: float64(time.Second) / perSecond, random: true}
}

// Delay offers the operations of g at a fixed interval. Like [Rate], it does not catch up after a delay.
func Delay(d time.Duration, g Generator) Generator {
	if d <= 0 {
		return g
	}
	return &pace{g: g, interval: float64(d)}
}

// slack is how late an operation may be without delaying those after it. It
// makes up for timers that are coarser than the interval, so that high rates
// are kept.
const slack = int64(10 * time.Millisecond)

type pace struct {
	g        Generator
	interval float64 // nanoseconds, mean
	random   bool
	started  bool
	last     int64 // when the previous one was due, once started
	next     int64 // when the next one is due, outside a burst
}

func (p *pace) Next(c Context) (Op, State, Generator) {
	due := p.next
	if !p.started {
		// The first operation is due at once. Drawing a delay from now
		// would postpone it at every call.
		due = c.Time
	} else if c.Burst > 1 {
		due = p.last + int64(float64(p.next-p.last)/c.Burst)
	}
	due = max(due, c.Time-slack)

	// Ask the part for its operation at the due time.
	part := c.Fork(streamPace)
	part.Time = max(c.Time, due)
	op, st, g := p.g.Next(part)
	if st != Ready {
		return Op{}, st, p
	}
	if op.Time > part.Time {
		due = op.Time
	}

	d := p.interval
	if p.random {
		r := c.Rand(streamPace)
		d *= r.Exp()
	}
	return op, Ready, &pace{g, p.interval, p.random, true, due, due + int64(d)}
}

// Due returns a lower bound on the time of g's next operation, or 0 if it is unknown. No completion lowers the bound,
// so the caller need not call Next before then. It does not apply during a [Context.Burst].
func Due(g Generator) int64 {
	switch g := g.(type) {
	case *pace:
		return g.next
	case *limit:
		return Due(g.g)
	}
	return 0
}

func (p *pace) Update(c Context, d Completion) Generator {
	g := p.g.Update(c, d)
	if same(g, p.g) {
		return p
	}
	return &pace{g, p.interval, p.random, p.started, p.last, p.next}
}
