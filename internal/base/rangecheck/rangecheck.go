// Package rangecheck validates numeric inputs. Its errors have one form, which names the flag or field and the allowed
// range. Each package defines its own ranges.
package rangecheck

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"
)

// Longest is the maximum duration that a command accepts. It leaves ample room to add durations without overflow.
const Longest = 30 * 24 * time.Hour

// Range is the inclusive range of valid values for one input.
type Range[T cmp.Ordered] struct {
	Flag        string // without dashes; "" if there is none
	Field       string // in JSON; "" if there is none
	Least, Most T
	// Or optionally explains a special value, such as "0 for no bound".
	Or string
}

// Check returns an [Error] if v is outside the range. A NaN is in no range.
func (r Range[T]) Check(v T) error {
	if v >= r.Least && v <= r.Most {
		return nil
	}
	allowed := fmt.Sprintf("%s to %s", Text(r.Least), Text(r.Most))
	if r.Or != "" {
		allowed += " (" + r.Or + ")"
	}
	return &Error{Flag: r.Flag, Field: r.Field, Value: Text(v), Allowed: allowed}
}

// Text prints a number as a user would write it: 1000000, not 1e+06, and 1h, not 1h0m0s.
func Text(v any) string {
	switch v := v.(type) {
	case float64:
		if v == float64(int64(v)) {
			return fmt.Sprint(int64(v))
		}
	case time.Duration:
		s := v.String()
		if strings.HasSuffix(s, "m0s") {
			s = strings.TrimSuffix(s, "0s")
		}
		if strings.HasSuffix(s, "h0m") {
			s = strings.TrimSuffix(s, "0m")
		}
		return s
	}
	return fmt.Sprint(v)
}

// Error is a number that is out of its range.
type Error struct {
	Flag, Field string
	Value       string
	Allowed     string
}

// Error names the flag.
func (e *Error) Error() string {
	if e.Flag == "" {
		return e.inFile()
	}
	return fmt.Sprintf("--%s %s is out of range: use %s", e.Flag, e.Value, e.Allowed)
}

func (e *Error) inFile() string {
	return fmt.Sprintf("%q is %s, which is out of range: use %s", e.Field, e.Value, e.Allowed)
}

// InFile prefixes err with the path of a file. An [Error] then names its field instead of its flag.
func InFile(path string, err error) error {
	if err == nil {
		return nil
	}
	var e *Error
	if errors.As(err, &e) && e.Flag != "" && e.Field != "" {
		return fmt.Errorf("%s: %s", path, e.inFile())
	}
	return fmt.Errorf("%s: %w", path, err)
}

// First returns the first error of several checks.
func First(errs ...error) error {
	return cmp.Or(errs...)
}
