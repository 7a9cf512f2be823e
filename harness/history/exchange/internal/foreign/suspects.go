package foreign

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
)

// suspects finds unknown fields that could change the verdict if they were ignored.
type suspects struct {
	keyed  bool                       // an event has had a key
	groups map[string]map[string]bool // by field: its values so far
	pairs  map[[3]string]string       // by field, direction and a value: the value that came with it
}

// maxGroups bounds the values that are kept of a field, which may identify each operation.
const maxGroups = 1 << 12

// check returns an error for the first unknown field of an event that may have a role.
func (s *suspects) check(r *record, e *Event, how *Reading, unpaired bool) error {
	timeCounts := how.Order == OrderTime || how.Order == "" && !e.Order.Indexed
	for _, u := range r.unknown {
		var reported bool
		suspect := u.suspect
		switch {
		case u.value.IsNil():
		case u.doubt == ifUnpaired:
			if unpaired && how.Order != OrderLines && !how.Spans && isNumeric(u.value) {
				return fmt.Errorf("field %q may be a duration, from which assay does not derive a start time: "+
					"record a start and an end for each operation, or use --ignore-field %s",
					Short(u.name), shellWord(u.name))
			}
		case (suspect == roleStart || suspect == roleEnd) && isNumeric(u.value):
			reported = timeCounts && !e.Order.Timed && !how.Still ||
				suspect == roleStart && unpaired && !how.Spans && how.Order != OrderLines
		case timeCounts && !e.Order.Timed && !how.Still &&
			(isDate(u.value) || (suspect == roleTime || suspect == roleIndex) && isNumeric(u.value)):
			if reported = true; suspect != roleIndex {
				suspect = roleTime
			}
		case suspect == roleKey:
			reported = s.mayBeKey(u, e, how, unpaired)
		case suspect == roleProcess && r.has(roleProcess):
			reported = u.doubt == ifDividing &&
				(s.divides(u.name, "of", r.value(roleProcess), u.value) || s.divides(u.name, "by", u.value, r.value(roleProcess)))
		case suspect == roleProcess || suspect == roleType || suspect == roleValue:
			reported = r.slots[suspect].value == nil
		case suspect == roleSeen || suspect == roleRefused:
			reported = e.Type == "fail" && e.F == "cas" && !r.has(roleSeen) && !r.has(roleRefused)
		case suspect == roleError: // it may say that a removal found nothing
			reported = e.Type == "fail" && (e.F == "dequeue" || e.F == "pop") && !r.has(roleError)
		case suspect == roleOutput:
			reported = e.Type == "ok" && !r.has(roleOutput) && contradicts(u, e)
		}
		if reported {
			return mayBe(u.name, suspect)
		}
	}
	return nil
}

// contradicts reports whether a field that is named like a result disagrees with a completion that
// is ok: it denies a conditional operation, or it is called output and differs from what was read.
func contradicts(u slot, e *Event) bool {
	switch e.F {
	case "cas", "acquire":
		return u.value.Kind == KindBool && u.value.Text == "false"
	case "read", "get", "r", "dequeue", "pop":
		return strings.EqualFold(u.name, roleOutput.String()) &&
			(e.Value.IsNil() || e.Value.Kind == u.value.Kind) && !u.value.Equal(e.Value)
	}
	return false
}

func (s *suspects) mayBeKey(u slot, e *Event, how *Reading, unpaired bool) bool {
	keyed := !e.Key.IsNil() || how.Independent || e.Value.Tuple
	switch {
	case u.value.Kind == KindBool:
		return false
	case e.Type != "invoke" && !unpaired: // clients add all sorts of things to a completion
		return u.doubt == ifMisspelt && !s.keyed && !keyed
	case hasParts(&e.Value):
		return (u.doubt == ifPresent || u.doubt == ifDividing) && s.divides(u.name, "of", &absent, u.value)
	case u.doubt == ifPresent:
		return true
	case keyed && u.doubt == ifDividing:
		key := &e.Key
		if key.IsNil() && len(e.Value.Items) > 0 {
			key = &e.Value.Items[0]
		}
		return s.divides(u.name, "of", key, u.value)
	case keyed:
		return false
	}
	return u.doubt != ifGrouping || s.grouping(u)
}

// hasParts reports whether a value is a list like [[:r 1 nil]], whose parts name their own keys.
func hasParts(v *Datum) bool {
	if v.Kind != KindList || len(v.Items) == 0 || len(v.Items[0].Items) == 0 {
		return false
	}
	_, ok := v.Items[0].Items[0].Word()
	return ok
}

// grouping notes the value of a field in one operation, and reports whether the field has had
// several values, one of them in several operations.
func (s *suspects) grouping(u slot) bool {
	if s.groups == nil {
		s.groups = make(map[string]map[string]bool)
	}
	seen := s.groups[u.name]
	if seen == nil {
		seen = make(map[string]bool)
		s.groups[u.name] = seen
	}
	value := u.value.Canonical()
	if _, again := seen[value]; again {
		seen[value] = true
		return len(seen) > 1
	}
	for _, repeated := range seen { // a repeated value is the only one so far
		if repeated {
			return true
		}
		break
	}
	if len(seen) < maxGroups {
		seen[value] = false
	}
	return false
}

// divides notes that two values occur together, and reports whether the first has occurred with another.
func (s *suspects) divides(name, direction string, first, second *Datum) bool {
	if s.pairs == nil {
		s.pairs = make(map[[3]string]string)
	}
	id, value := [3]string{name, direction, first.Canonical()}, second.Canonical()
	before, known := s.pairs[id]
	s.pairs[id] = value
	return known && before != value
}

func mayBe(name string, r role) error {
	return fmt.Errorf("unknown field %q may be the %v: use --field %s if it is, or else --ignore-field %s",
		Short(name), r, shellWord(name+"="+r.String()), shellWord(name))
}

// shellWord quotes a word that is not plain.
func shellWord(word string) string {
	if strings.ContainsFunc(word, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("_-=./@", r)
	}) {
		return strconv.Quote(word)
	}
	return word
}
