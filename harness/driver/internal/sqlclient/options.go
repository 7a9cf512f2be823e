package sqlclient

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Options has the fields of postgres.Driver and mysql.Driver, which document them.
type Options struct {
	User          string
	Password      string
	Database      string
	Params        map[string]string
	Isolation     string
	ReadIsolation string
	Autocommit    bool
	Session       []string
	Writes        string
	Reads         string
	SQL           Statements
}

// Statements replaces the driver's SQL. An empty field keeps the default. The placeholders :key,
// :value and :old become bound parameters.
type Statements struct {
	// Schema is the SQL that creates the tables, once, on the primary. The default creates assay_kv with
	// the text columns k (the primary key) and v.
	Schema []string `yaml:"schema"`
	// Read is the SQL that selects the value of :key as one column: a number, or a list such as [1,2] or
	// {1,2}. No row or NULL means that the key is absent.
	Read string `yaml:"read"`
	// Write is the SQL that sets :key to :value, whether or not the key exists.
	Write string `yaml:"write"`
	// Delete is the SQL that removes :key.
	Delete string `yaml:"delete"`
	// Insert is the SQL that sets :key to :value if the key is absent. Otherwise it must affect no row, or
	// fail with a duplicate key.
	Insert string `yaml:"insert"`
	// Swap is the SQL that sets :key to :value if its value is :old. Otherwise it must match no row.
	Swap string `yaml:"swap"`
	// Append is the SQL that adds :value to the end of the list :key, which may be absent.
	Append string `yaml:"append"`
	// Increment is the SQL that adds :value to the counter :key, which may be absent.
	Increment string `yaml:"increment"`
	// Scan is the SQL that selects all keys and their values, as two columns. It reads the final state of
	// each node.
	Scan string `yaml:"scan"`
	// Begin is the SQL that starts a transaction.
	Begin string `yaml:"begin"`
	// Commit is the SQL that commits a transaction.
	Commit string `yaml:"commit"`
	// Rollback is the SQL that aborts a transaction.
	Rollback string `yaml:"rollback"`
	// Primary is the SQL that selects true or 1 on a node that accepts writes.
	Primary string `yaml:"primary"`
	// Upstream is the SQL that selects the host name or address of the node that a replica follows.
	Upstream string `yaml:"upstream"`
}

// The values of the options Writes and Reads.
const (
	ownNode    = "own"
	primary    = "primary"
	withWrites = "with-writes"
)

var levels = []string{"read-uncommitted", "read-committed", "repeatable-read", "serializable"}

// complete returns the options with defaults, and with the levels spelled as in levels.
func (o Options) complete(defaults Options) (Options, error) {
	o.User = cmp.Or(o.User, defaults.User)
	o.Database = cmp.Or(o.Database, defaults.Database)
	o.Writes = cmp.Or(o.Writes, defaults.Writes)
	o.Reads = cmp.Or(o.Reads, withWrites)
	o.Isolation = hyphenated(cmp.Or(o.Isolation, "serializable"))
	o.ReadIsolation = hyphenated(cmp.Or(o.ReadIsolation, o.Isolation))
	if slices.ContainsFunc(o.Session, blank) {
		return o, errors.New("session has an empty statement")
	}
	if slices.ContainsFunc(o.SQL.Schema, blank) {
		return o, errors.New("sql.schema has an empty statement")
	}
	if len(o.SQL.Schema) == 0 {
		o.SQL.Schema = defaults.SQL.Schema
	}
	return o, cmp.Or(
		oneOf("isolation", o.Isolation, levels...),
		oneOf("read-isolation", o.ReadIsolation, levels...),
		oneOf("writes", o.Writes, ownNode, primary),
		oneOf("reads", o.Reads, withWrites, ownNode))
}

func blank(s string) bool { return strings.TrimSpace(s) == "" }

func hyphenated(level string) string {
	return strings.Join(strings.Fields(strings.ToLower(level)), "-")
}

// inSQL returns a level as SQL spells it.
func inSQL(level string) string { return strings.ToUpper(strings.ReplaceAll(level, "-", " ")) }

func oneOf(option, value string, allowed ...string) error {
	if slices.Contains(allowed, value) {
		return nil
	}
	return textfmt.Unknown("value of "+option, value, allowed)
}

// statements holds the parsed [Statements] of operations.
type statements struct {
	read, write, delete, insert, swap, append, increment statement
	scan, begin, commit, rollback, primary               statement
	// overridden lists those with placeholders that the options replace.
	overridden []statement
}

// parse parses the given statements, or their defaults.
func (s *statements) parse(syntax Syntax, given, defaults Statements) error {
	for _, e := range []struct {
		to             *statement
		name           string
		given, missing string
		needs          []string
	}{
		{&s.read, "read", given.Read, defaults.Read, []string{"key"}},
		{&s.write, "write", given.Write, defaults.Write, []string{"key", "value"}},
		{&s.delete, "delete", given.Delete, defaults.Delete, []string{"key"}},
		{&s.insert, "insert", given.Insert, defaults.Insert, []string{"key", "value"}},
		{&s.swap, "swap", given.Swap, defaults.Swap, []string{"key", "value", "old"}},
		{&s.append, "append", given.Append, defaults.Append, []string{"key", "value"}},
		{&s.increment, "increment", given.Increment, defaults.Increment, []string{"key", "value"}},
		{&s.scan, "scan", given.Scan, defaults.Scan, nil},
		{&s.begin, "begin", given.Begin, "", nil},
		{&s.commit, "commit", given.Commit, "COMMIT", nil},
		{&s.rollback, "rollback", given.Rollback, "ROLLBACK", nil},
		{&s.primary, "primary", given.Primary, defaults.Primary, nil},
		{new(statement), "upstream", given.Upstream, "", nil},
	} {
		text := cmp.Or(e.given, e.missing)
		if text == "" {
			continue
		}
		parsed, err := syntax.parse(text, e.needs)
		if err != nil {
			return fmt.Errorf("sql.%s: %w", e.name, err)
		}
		parsed.name = e.name
		*e.to = parsed
		if e.given != "" && e.needs != nil {
			s.overridden = append(s.overridden, parsed)
		}
	}
	return nil
}
