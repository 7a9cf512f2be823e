package foreign

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Stamp is the place of an event among the others, as far as the file has it.
type Stamp struct {
	Time, index    int64 // nanoseconds; place in the history
	Timed, Indexed bool
	// hasTime is set where the event has a time, even one that is not used.
	hasTime bool
	unit    time.Duration // of the number in the file; 0 for a date
	bare    bool          // it is a number, and its field names no unit
	alias   *field        // of the time, unless that is called "time"
}

// format writes a time as the file does.
func (s Stamp) format(t int64) string {
	if s.unit == 0 {
		return time.Unix(0, t).UTC().Format(time.RFC3339Nano)
	}
	return plainest(fmt.Sprintf("%de-%d", t, len(strconv.Itoa(int(s.unit)))-1))
}

// UnitGuessed reports whether the unit of a file's first time is uncertain, given how long its typical operation and
// the whole history take in that unit. Integers are nanoseconds by convention, unless they look like those of a coarser
// clock.
func (s Stamp) UnitGuessed(latency, length time.Duration) bool {
	const year2001, year2100 = 1e18, 4.1e18
	isDate := func(ns float64) bool { return year2001 < ns && ns < year2100 }
	if !s.bare || isDate(float64(s.Time)) {
		return false
	}
	conventional := s.alias == nil && length >= time.Second // as in the histories of Jepsen and of assay
	tooFast := latency < 100*time.Microsecond || (latency < time.Millisecond && !conventional)
	return s.unit != time.Nanosecond || tooFast || isDate(1e3*float64(s.Time))
}

// Scaled reports whether the file has the time in a larger unit than nanoseconds.
func (s Stamp) Scaled() bool { return s.unit > time.Nanosecond }

// origin names the field of the time for a message, if it has another name than "time".
func (s Stamp) origin() string {
	if s.alias == nil {
		return ""
	}
	return fmt.Sprintf(" (times are read from the field %q)", Short(s.alias.name))
}

// timeForm is a way to write a time. Times of different forms cannot be compared.
type timeForm string

const (
	formNumber timeForm = "a number"
	formZoned  timeForm = "a date with a time zone"
	formLocal  timeForm = "a date without a time zone"
)

// times converts the times of one file to nanoseconds.
type times struct {
	how  *Reading
	form timeForm // of the times so far
}

var errRange = errors.New("out of range")

// read returns the time in a field, and its unit. A number is in the unit that the field's name
// has, or else in nanoseconds. A fraction shows that it is not: then the numbers of the file are
// in the largest unit in which they fit, seconds at most.
func (ts *times) read(from slot) (ns int64, unit time.Duration, err error) {
	d, form := *from.value, formNumber
	if d.Kind == KindText && !isDate(&d) {
		d.setNumber(strings.TrimSpace(d.Text))
	}
	switch d.Kind {
	case KindInt, KindNumber:
		ns, unit, err = ts.number(&d, from.unit)
	default:
		ns, form, err = parseDate(d.Text)
	}
	switch {
	case err == errRange:
		return 0, 0, fmt.Errorf("time %v is %w", d, err)
	case isAgain(err):
		return 0, 0, err
	case err != nil:
		return 0, 0, fmt.Errorf("the time in %q must be a number or a date like 2026-02-03T08:15:00.01Z, not %v: "+
			"if the lines are in order, use --order lines", Short(from.name), d)
	case ts.form != "" && ts.form != form:
		return 0, 0, fmt.Errorf("time %v is %s, but an earlier one is %s: use one form for all times, "+
			"or use --order lines", d, form, ts.form)
	}
	ts.form = form
	return ns, unit, nil
}

func (ts *times) number(d *Datum, named time.Duration) (ns int64, unit time.Duration, err error) {
	if unit = max(named, time.Nanosecond); named != 0 || d.Kind == KindInt && ts.how.Unit == 0 {
		ns, err = scale(d, unit)
		return ns, unit, err
	}
	if unit = ts.how.Unit; unit == 0 {
		unit = time.Second
	}
	for ns, err = scale(d, unit); err == errRange && unit > time.Nanosecond; ns, err = scale(d, unit) {
		unit /= 1000
	}
	if err == nil && unit != ts.how.Unit {
		if ts.how.Unit = unit; ts.form != "" {
			err = Again{*ts.how}
		}
	}
	return ns, unit, err
}

// scale returns the nanoseconds of a number of units. A decimal fraction is exact to a nanosecond.
func scale(d *Datum, unit time.Duration) (int64, error) {
	units, part := d.Num, int64(0)
	if d.Kind == KindNumber {
		whole, fraction, _ := strings.Cut(d.Text, ".")
		var err error
		if units, err = strconv.ParseInt(whole, 10, 64); err != nil || strings.ContainsAny(fraction, "eE") {
			return scaleRoughly(d.Text, unit)
		}
		for i, place := 0, int64(unit)/10; i < len(fraction) && place > 0; i, place = i+1, place/10 {
			part += int64(fraction[i]-'0') * place
		}
		if whole[0] == '-' {
			part = -part
		}
	}
	if limit := maxTime / int64(unit); units > limit || units < -limit {
		return 0, errRange
	}
	return units*int64(unit) + part, nil
}

// scaleRoughly is scale for a ratio, or a number with an exponent.
func scaleRoughly(number string, unit time.Duration) (int64, error) {
	over, under, isRatio := strings.Cut(number, "/")
	f, err := strconv.ParseFloat(over, 64)
	if denominator, _ := strconv.ParseFloat(under, 64); isRatio {
		f /= denominator
	}
	if f *= float64(unit); err != nil || !(math.Abs(f) <= maxTime) {
		return 0, errRange
	}
	return int64(math.Round(f)), nil
}

// looseDate matches RFC 3339 and its variants in SQL, Python and Go. It captures the day, the time
// of day and the zone.
var looseDate = regexp.MustCompile(`^(\d{4}-\d\d-\d\d)[Tt ](\d\d:\d\d:\d\d(?:[.,]\d+)?) ?([Zz]|UTC|GMT|[-+]\d\d(?::?\d\d)?)?(?: [A-Z]+|\[[\w/+-]+\])?(?: m=[-+.\d]+)?$`)

func parseDate(text string) (ns int64, form timeForm, err error) {
	form = formZoned
	t, err := time.Parse(time.RFC3339Nano, text)
	if err != nil {
		m := looseDate.FindStringSubmatch(text)
		if m == nil || m[3] == "" && len(text) > len(m[1])+1+len(m[2]) { // a zone that only has a name
			return 0, form, err
		}
		offset := "+0000"
		if m[3] == "" {
			form = formLocal
		} else if m[3][0] == '+' || m[3][0] == '-' {
			offset = (strings.Replace(m[3], ":", "", 1) + "00")[:5]
		}
		if t, err = time.Parse("2006-01-02 15:04:05 -0700", m[1]+" "+m[2]+" "+offset); err != nil {
			return 0, form, err
		}
	}
	if limit := maxTime / int64(time.Second); t.Unix() >= limit || t.Unix() <= -limit {
		return 0, form, errRange
	}
	return t.UnixNano(), form, nil
}

// isDate reports whether a datum begins like a date with a time of day.
func isDate(d *Datum) bool {
	t := d.Text
	return d.Kind == KindText && len(t) >= 16 && t[4] == '-' && t[7] == '-' && t[13] == ':' && t[0]-'0' <= 9
}

// isNumeric reports whether a datum is a number, or a text that begins with a digit, as a time
// of any form does.
func isNumeric(d *Datum) bool {
	return d.Kind == KindInt || d.Kind == KindNumber || d.Kind == KindText && d.Text != "" && d.Text[0]-'0' <= 9
}
