package foreign

import (
	"maps"
	"slices"
	"strconv"
)

// evidence finds unknown fields whose values, over the whole file, behave like a result or a clock.
type evidence struct {
	fields   map[string]*usage
	answered bool            // some answer has had a value
	written  map[string]bool // the arguments of other operations, until then
	timed    bool            // some event has had a time or an index
}

// usage is how one unknown field has been used so far.
type usage struct {
	*field
	line, events int // the first event that has it, and how many do

	invoked    bool            // an invocation has it
	succeeded  bool            // an ok completion has it
	beside     bool            // an answer that has a value has it
	answerLine int             // of the first answer without a value that has it
	answers    map[string]bool // its values in such answers
	// Sets of Kind: of its values in such answers, and in other completions.
	answerKinds, otherKinds uint32

	noClock  bool
	advances bool // during an operation, or in another order than the lines
	origin   int64
	previous float64
	latest   map[actor]float64
}

type actor struct {
	number int32
	name   string
}

// note takes the next event of a client. Answer says that its value should hold a result.
func (v *evidence) note(r *record, e *Event, answer, unpaired bool) {
	v.timed = v.timed || e.Order.hasTime || e.Order.Timed || e.Order.Indexed
	if v.answered && len(r.unknown) == 0 {
		return
	}
	empty := answer && !hasResult(&e.Value)
	if v.answered = v.answered || answer && !empty; !v.answered && !answer && !e.Value.IsNil() && len(v.written) < maxGroups {
		v.written = with(v.written, e.Value.Canonical())
	}
	for _, s := range r.unknown {
		u := v.usageOf(s, e.Line)
		if u == nil {
			continue
		}
		u.events++
		u.succeeded = u.succeeded || e.Type == "ok"
		if !v.timed && !u.noClock {
			u.tick(s.value, e, unpaired)
		}
		switch {
		case e.Type == "invoke":
			u.invoked = true
		case hasParts(s.value) && !hasResult(s.value): // it only repeats the request
		case !answer:
			u.otherKinds |= 1 << s.value.Kind
		case !empty:
			u.beside = true
		case !hasParts(&e.Value) || hasParts(s.value):
			if u.answerKinds |= 1 << s.value.Kind; u.answerLine == 0 {
				u.answerLine = e.Line
			}
			if !v.answered && len(u.answers) < maxGroups {
				u.answers = with(u.answers, s.value.Canonical())
			}
		}
	}
}

// usageOf returns the usage of a field, or nil if the field is unset or marks final reads, or if maxNames fields are
// already tracked.
func (v *evidence) usageOf(s slot, line int) *usage {
	if s.value.IsNil() || IsFinalMark(s.name) {
		return nil
	}
	u := v.fields[s.name]
	if u == nil && len(v.fields) < maxNames {
		if v.fields == nil {
			v.fields = make(map[string]*usage)
		}
		u = &usage{field: s.field, line: line, latest: make(map[actor]float64)}
		v.fields[s.name] = u
	}
	return u
}

// hasResult reports whether the value of an answer holds anything that was read.
func hasResult(v *Datum) bool {
	if !hasParts(v) {
		return !v.IsNil()
	}
	return slices.ContainsFunc(v.Items, func(part Datum) bool {
		return isRead(part) && len(part.Items) > 1 && !part.Items[len(part.Items)-1].IsNil()
	})
}

// isRead reports whether a part of a transaction is a read or a poll.
func isRead(part Datum) bool {
	if len(part.Items) == 0 {
		return false
	}
	word, _ := part.Items[0].Word()
	return word == "r" || word == "read" || word == "poll"
}

// tick compares a value with the earlier ones. An identifier of the operation also grows, but
// not between an invocation and its completion.
func (u *usage) tick(d *Datum, e *Event, unpaired bool) {
	now, ok := floatOf(d)
	if d.Kind == KindInt { // relative to the first: nanoseconds since 1970 do not fit a float64
		if u.events == 1 {
			u.origin = d.Num
		}
		now = float64(d.Num - u.origin)
	} else {
		now -= float64(u.origin)
	}
	who := actor{e.Process, e.Name}
	before, known := u.latest[who]
	if u.noClock = !ok || known && now < before; u.noClock {
		u.latest = nil
		return
	}
	if unpaired {
		u.advances = u.advances || u.events > 1 && now < u.previous && len(u.latest) < u.events-1 && u.suspect == noRole
	} else {
		u.advances = u.advances || known && e.Type != "invoke" && now > before
	}
	u.latest[who], u.previous = now, now
}

func floatOf(d *Datum) (float64, bool) {
	if d.Kind == KindInt {
		return float64(d.Num), true
	}
	f, err := strconv.ParseFloat(d.Text, 64)
	return f, err == nil
}

// conclude returns an error, and its line, for a field that is probably the result or the time.
func (v *evidence) conclude(events int, how *Reading) (int, error) {
	for _, name := range slices.Sorted(maps.Keys(v.fields)) {
		switch u := v.fields[name]; {
		case v.holdsResult(u):
			return u.answerLine, mayBe(name, roleOutput)
		case !v.timed && !how.Still && how.Order != OrderLines && u.events == events && !u.noClock && u.advances:
			return u.line, mayBe(name, roleTime)
		}
	}
	return 0, nil
}

// holdsResult reports whether a field is set where results are missing. Unless its name says so,
// no answer may have a value, and the field must differ from what other completions have in it, or
// hold only values that were written.
func (v *evidence) holdsResult(u *usage) bool {
	switch {
	case u.answerLine == 0 || u.invoked || u.beside:
		return false
	case u.suspect == roleOutput:
		return !v.answered || u.answerKinds&u.otherKinds == 0
	case v.answered || u.doubt == ifUnpaired:
		return false
	case u.answerKinds&u.otherKinds == 0:
		return true
	}
	for value := range u.answers {
		if !v.written[value] {
			return false
		}
	}
	return u.suspect == noRole
}
