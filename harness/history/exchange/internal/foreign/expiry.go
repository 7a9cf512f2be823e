package foreign

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// An expiryName says under which condition a field of that name makes a value expire.
type expiryName uint8

const (
	noExpiry    expiryName = iota
	certain                // ttl, expires-at
	abbreviated            // ex, px: only with a number, because ex is also an exception
	leased                 // not on a read, where a lease is usually that of a leader
)

var (
	expiryPrefixes = vocabularyOf("ttl expir pexpir exptime timetolive lifetime lifespan maxage " +
		"validuntil validfor retention evictafter evictat deleteafter deleteat ephemeral")
	expiryAbbreviations = vocabularyOf("ex px exp exat pxat")
	quantityWords       = vocabularyOf("id at in after until for duration length period end deadline timeout")
)

func classifyExpiry(name string) expiryName {
	words := wordsOf(name)
	for i := range words {
		rest := strings.Join(words[i:], "")
		begins := func(prefix string) bool { return strings.HasPrefix(rest, prefix) }
		if slices.ContainsFunc(expiryPrefixes, begins) || strings.HasSuffix(words[i], "ttl") {
			return certain
		}
	}

	words = slices.DeleteFunc(words, func(w string) bool { return units[w] != 0 || timeWords.has(w) || quantityWords.has(w) })
	switch rest := strings.Join(words, ""); {
	case expiryAbbreviations.has(rest):
		return abbreviated
	case rest == "lease" || rest == "leaseid":
		return leased
	}
	return noExpiry
}

// ExpiryFinder finds the fields that make values expire.
type ExpiryFinder struct {
	// Fields may exclude names, at any depth.
	Fields *Fields

	names   map[string]expiryName
	applied map[string]bool // the fields of events that have set an expiry
}

// Sets reports whether a field sets an expiry, or shows one, in an operation with the function f.
func (x *ExpiryFinder) Sets(name string, value *Datum, f string) bool {
	switch x.classify(name) {
	case certain:
		return !meansNever(value)
	case abbreviated:
		expected := f == "cas" && strings.EqualFold(name, "exp")
		return isNumeric(value) && !meansNever(value) && !expected
	case leased:
		return f != "read" && f != "get" && !meansNever(value)
	}
	return false
}

// IsExpiry reports whether a field of this name can set an expiry.
func (x *ExpiryFinder) IsExpiry(name string) bool { return x.classify(name) != noExpiry }

func (x *ExpiryFinder) classify(name string) expiryName {
	class, known := x.names[name]
	if known {
		return class
	}
	if !x.Fields.Ignores(name) {
		class = classifyExpiry(name)
	}

	if x.names == nil {
		x.names = make(map[string]expiryName)
	}
	if len(x.names) < maxNames {
		x.names[name] = class
	}
	return class
}

// meansNever reports whether the value of an expiry says that there is none. Redis answers -1 for a key without an
// expiry, and -2 for an absent key.
func meansNever(value *Datum) bool {
	text, scalar := value.Scalar()
	if !scalar {
		return len(value.Items) == 0
	}
	if n, err := strconv.ParseFloat(text, 64); err == nil {
		return n == 0 || n == -1 || n == -2
	}
	if d, err := time.ParseDuration(text); err == nil {
		return d == 0
	}
	return slices.Contains([]string{"", "false", "no", "none", "never", "0001-01-01t00:00:00z"}, strings.ToLower(text))
}

// Within returns the name of an entry that sets an expiry, in the maps at any depth of a datum, or "".
func (x *ExpiryFinder) Within(d *Datum, f string) string {
	for i := range d.Items {
		item := &d.Items[i]
		if d.Kind == KindMap && i%2 == 1 {
			if name, ok := d.Items[i-1].Word(); ok && x.Sets(name, item, f) {
				return name
			}
		}
		if len(item.Items) == 0 {
			continue
		}
		if name := x.Within(item, f); name != "" {
			return name
		}
	}
	return ""
}

// amongArguments finds an option in a list like ["k" "v" "EX" 10].
func (x *ExpiryFinder) amongArguments(d *Datum, f string) string {
	if d.Kind != KindList {
		return ""
	}
	for i := 1; i < len(d.Items); i++ {
		if name, ok := d.Items[i-1].Word(); ok && isNumeric(&d.Items[i]) && x.Sets(name, &d.Items[i], f) {
			return name
		}
	}
	return ""
}

// InHeader returns the field of a history line that sets an expiry for the whole file, or "".
func (x *ExpiryFinder) InHeader(d Datum) string {
	for i := 0; i+1 < len(d.Items); i += 2 {
		entry := Datum{Kind: KindMap, Items: d.Items[i : i+2]}
		if name := x.Within(&entry, ""); name != "" && d.Items[i].Text != "expiring" {
			return name
		}
	}
	return ""
}

// amongFields returns the unknown field of an event, or the entry in one, that sets an expiry, or "".
func (x *ExpiryFinder) amongFields(r *record, e *Event) string {
	for _, u := range r.unknown {
		// An exception may describe an expired session or certificate.
		if u.name == "exception" || strings.HasPrefix(u.name, "assay/") {
			continue
		}
		if x.Sets(u.name, u.value, e.F) {
			x.applied = with(x.applied, u.name)
			return u.name
		}
		if name := cmp.Or(x.Within(u.value, e.F), x.amongArguments(u.value, e.F)); name != "" {
			x.applied = with(x.applied, u.name)
			return name
		}
	}
	return ""
}

// inValue returns the entry in the value or the output of an event that sets an expiry, or "".
func (x *ExpiryFinder) inValue(r *record, e *Event) string {
	value := r.value(roleValue)
	if name := cmp.Or(x.Within(value, e.F), x.Within(r.value(roleOutput), e.F)); name != "" {
		return name
	}
	if len(value.Items) <= 2 || e.F == "read" { // It may be a key and its value, or the elements of a set.
		return ""
	}
	return x.amongArguments(value, e.F)
}
