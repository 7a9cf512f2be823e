package foreign

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Fields says what the fields of a file mean; package exchange documents it.
type Fields struct {
	Roles  map[string]string
	Ignore []string
}

// role is what a field of an event stands for.
type role uint8

const (
	noRole role = iota
	roleProcess
	roleType
	roleF
	roleKey
	roleValue
	roleTime
	roleIndex
	roleError
	roleSeen
	roleRefused
	roleNode
	roleServer
	roleStart // the roles from here on are not those of fields with the same name
	roleEnd
	roleOutput
	roles
)

var roleNames = [roles]string{
	"", "process", "type", "f", "key", "value", "time", "index",
	"error", "seen", "refused", "node", "server", "start", "end", "output",
}

func (r role) String() string { return roleNames[r] }

// Roles returns the names of the roles that a field can have.
func Roles() []string { return slices.Clone(roleNames[1:]) }

func roleNamed(name string) role { return role(max(0, slices.Index(roleNames[:], name))) }

// Valid returns an error for an unknown role, and for a field that is given two meanings.
func (fs *Fields) Valid() error {
	if fs == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(fs.Roles)) {
		if roleNamed(fs.Roles[name]) == noRole {
			return fmt.Errorf("field %q: %w", name, textfmt.Unknown("role", fs.Roles[name], Roles()))
		}
		if fs.Ignores(name) {
			return fmt.Errorf("field %q is both mapped and ignored", name)
		}
	}
	return nil
}

// Ignores reports whether the user has excluded a field.
func (fs *Fields) Ignores(name string) bool {
	return fs != nil && slices.ContainsFunc(fs.Ignore, func(n string) bool { return sameName(n, name) })
}

// Role returns the role that the user has given to a field, or "".
func (fs *Fields) Role(name string) string { return fs.roleOf(name).String() }

func (fs *Fields) roleOf(name string) role {
	if fs == nil {
		return noRole
	}
	for _, n := range slices.Sorted(maps.Keys(fs.Roles)) {
		if sameName(n, name) {
			return roleNamed(fs.Roles[n])
		}
	}
	return noRole
}

func sameName(given, name string) bool {
	return strings.EqualFold(strings.TrimPrefix(given, ":"), name)
}

// field is what is known of a field from its name.
type field struct {
	name    string
	role    role
	rank    rank
	unit    time.Duration // of its times; 0 if the name has none
	ignored bool
	suspect role // the role that an unknown field may have
	doubt   doubt
}

// rank decides between fields of one event that have the same role.
type rank uint8

const (
	byAlias rank = iota // the name is a common one for the role
	byName              // the name is that of the role
	byUser
)

// doubt says when an unknown field is reported as one that may have a role.
type doubt uint8

const (
	ifMissing  doubt = iota // the event has no field with that role
	ifMisspelt              // the same, and the name is nearly that of the role
	ifGrouping              // the same, and operations share some of its values but not all
	ifDividing              // ifMissing, or it divides operations that the field with that role does not
	ifUnpaired              // the event is a completion without an invocation
	ifPresent
)

// describe returns the meaning of a name. In a file that assay wrote the names of roles cannot
// be given another meaning, so that the options of the original file do no harm.
func (fs *Fields) describe(name string, own bool) field {
	f := field{name: name}
	named := roleNamed(strings.ToLower(name))
	if named >= roleStart {
		named = noRole
	}
	parts := wordsOf(name)
	if n := len(parts) - 1; n >= 0 {
		f.unit = units[parts[n]]
	}
	switch mapped := fs.roleOf(name); {
	case named != noRole && (own || mapped == noRole && !fs.Ignores(name)):
		f.role, f.rank = named, byName
	case mapped != noRole:
		f.role, f.rank = mapped, byUser
	case fs.Ignores(name):
		f.ignored = true
	default:
		f.role = alias(parts)
		f.suspect, f.doubt = suspicion(strings.ToLower(name), parts)
	}
	return f
}

// wordsOf splits start_time, start-time, startTime and "Start time" into lower-case words.
func wordsOf(name string) []string {
	var spaced strings.Builder
	before := ' '
	for _, r := range name {
		if unicode.IsUpper(r) && unicode.IsLower(before) {
			spaced.WriteByte(' ')
		}
		spaced.WriteRune(unicode.ToLower(r))
		before = r
	}
	return strings.FieldsFunc(spaced.String(), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

var units = map[string]time.Duration{
	"ns": time.Nanosecond, "nano": time.Nanosecond, "nanos": time.Nanosecond, "nanoseconds": time.Nanosecond,
	"us": time.Microsecond, "µs": time.Microsecond, "micro": time.Microsecond, "micros": time.Microsecond, "microseconds": time.Microsecond,
	"ms": time.Millisecond, "milli": time.Millisecond, "millis": time.Millisecond, "milliseconds": time.Millisecond,
	"s": time.Second, "sec": time.Second, "secs": time.Second, "seconds": time.Second,
}

// vocabulary is a set of words.
type vocabulary []string

func (v vocabulary) has(word string) bool { return slices.Contains(v, word) }

func (v vocabulary) hasAny(words []string) bool { return slices.ContainsFunc(words, v.has) }

func vocabularyOf(list string) vocabulary { return strings.Fields(list) }

var (
	timeWords  = vocabularyOf("time timestamp stamp ts datetime unix epoch utc")
	startWords = vocabularyOf("start started begin began call called invoke invoked invocation")
	endWords   = vocabularyOf("end ended finish finished stop return returned complete completed completion")

	clockWords    = vocabularyOf("t t0 t1 t2 at when date clock tick instant wall now elapsed hlc lamport created logged sent received")
	durationWords = vocabularyOf("latency duration dur took rtt")
	limitWords    = vocabularyOf("timeout ttl delay wait sleep poll interval backoff deadline expires expiry")
	indexWords    = vocabularyOf("seq seqno sequence idx order")

	processWords = vocabularyOf("client clientid thread threadid worker proc process pid tid conn connection actor " +
		"goroutine caller consumer producer user")
	sessionWords = vocabularyOf("session sessionid sess sid")

	keyWords   = vocabularyOf("k key register reg object obj resource lock mutex row entity variable var document doc")
	logWords   = vocabularyOf("topic queue stream channel")
	scopeWords = vocabularyOf("table bucket namespace keyspace collection database db tenant partition shard subject")
	nameWords  = vocabularyOf("id name item target account cell slot addr address location loc column record path " +
		"file url uri group counter set log")

	resultWords = vocabularyOf("output out result res response resp reply answer ret retval return returned value val observed got")

	identifierWords = vocabularyOf("id name no num number")
)

// alias returns the role of a common name of a time, such as ts, time_ms or startedAt.
func alias(parts []string) role {
	rest := slices.DeleteFunc(slices.Clone(parts), func(w string) bool { return timeWords.has(w) || units[w] != 0 || w == "at" })
	switch {
	case len(rest) == 0 && timeWords.hasAny(parts):
		return roleTime
	case len(rest) == 1 && startWords.has(rest[0]):
		return roleStart
	case len(rest) == 1 && endWords.has(rest[0]):
		return roleEnd
	}
	return noRole
}

// suspicion returns the role that a field of an unknown name may have, and when to say so.
func suspicion(name string, parts []string) (role, doubt) {
	for _, r := range []role{roleProcess, roleType, roleValue, roleKey, roleTime, roleIndex} {
		if misspelt(name, r.String()) && name != "keys" { // Jepsen's Kafka tests have :keys
			return r, ifMisspelt
		}
	}
	if r, when := suggested(name, parts); r != noRole {
		return r, when
	}
	return nearly(parts), ifMisspelt
}

// nearly returns the role that a name would have if one typo in one of its words were corrected.
func nearly(parts []string) role {
	joined := strings.Join(parts, "")
	for _, r := range []role{roleSeen, roleRefused, roleError, roleOutput} {
		if misspelt(joined, r.String()) {
			return r
		}
	}
	const shortest = 3 // shorter words match too many typos
	for _, meant := range slices.Concat(timeWords, startWords, endWords) {
		for i, word := range parts {
			if len(meant) < shortest || !misspelt(word, meant) {
				continue
			}
			if r := alias(slices.Replace(slices.Clone(parts), i, i+1, meant)); r != noRole {
				return r
			}
		}
	}
	return noRole
}

// suggested returns the role that the words of a name suggest.
func suggested(name string, parts []string) (role, doubt) {
	if len(parts) == 0 {
		return noRole, ifMissing
	}
	noun := parts[len(parts)-1] // what client_id or table_name identifies
	if len(parts) > 1 && identifierWords.has(noun) {
		noun = parts[len(parts)-2]
	}
	switch {
	case limitWords.hasAny(parts):
	case durationWords.hasAny(parts):
		return roleTime, ifUnpaired
	case timeWords.hasAny(parts), clockWords.hasAny(parts), units[noun] != 0,
		strings.HasSuffix(name, "time"), strings.HasSuffix(name, "stamp"):
		return roleTime, ifMissing
	case indexWords.has(noun):
		return roleIndex, ifMissing
	case sessionWords.has(noun):
		return roleProcess, ifDividing
	case processWords.has(noun):
		return roleProcess, ifMissing
	case logWords.has(noun):
		return roleKey, ifPresent
	case scopeWords.has(noun):
		return roleKey, ifDividing
	case keyWords.has(noun) && (len(parts) == 1 || keyWords.has(parts[0])):
		return roleKey, ifMissing
	case keyWords.has(noun), nameWords.has(noun):
		return roleKey, ifGrouping
	case resultWords.has(noun):
		return roleOutput, ifMissing
	}
	return noRole, ifMissing
}

// misspelt reports whether a word differs from another by one letter, or by a transposition.
func misspelt(word, meant string) bool {
	// The first test spares the computation for a very long word.
	return len(word) <= len(meant)+1 && textfmt.Distance(word, meant) == 1
}
