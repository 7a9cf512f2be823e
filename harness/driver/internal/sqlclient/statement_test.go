package sqlclient

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var keyAndValue = []string{"key", "value"}

var parseCases = []struct {
	syntax          Syntax
	text, sql, args string
	err             string
}{
	{syntax: PostgreSQL, text: "f(:value, :key, :value)", sql: "f($1, $2, $3)", args: "V K V"},
	{syntax: MySQL, text: "f(:value, :key, :value);", sql: "f(?, ?, ?);", args: "V K V"},
	{syntax: PostgreSQL, text: ":key::text || :value::key", sql: "$1::text || $2::key", args: "K V"},
	{syntax: PostgreSQL, text: `':a''?' ":b" '\' :key E'\':c' $$:d$$ $t$ $$:e $t$ a[1:2] ? :value`, sql: `':a''?' ":b" '\' $1 E'\':c' $$:d$$ $t$ $$:e $t$ a[1:2] ? $2`, args: "K V"},
	{syntax: PostgreSQL, text: "--:a\n:key /* /* :b */ :c */ # :value; -- end", sql: "--:a\n$1 /* /* :b */ :c */ # $2; -- end", args: "K V"},
	{syntax: MySQL, text: "'\\':a' `:b\\` @v:=:key # :c\n/* /* :d */ 1--:value", sql: "'\\':a' `:b\\` @v:=? # :c\n/* /* :d */ 1--?", args: "K V"},
	{syntax: PostgreSQL, text: "LIMIT:key:value", sql: "LIMIT $1 $2", args: "K V"},
	{syntax: PostgreSQL, text: ":key :vaule", err: "unknown placeholder :vaule: use :key, :value"},
	{syntax: PostgreSQL, text: ":key :value :old", err: "unknown placeholder :old"},
	{syntax: PostgreSQL, text: ":key ':value'", err: "the placeholder :value is missing"},
	{syntax: PostgreSQL, text: ":key $1", err: "$1 is a positional parameter"},
	{syntax: MySQL, text: ":key ?", err: "? is a positional parameter"},
	{syntax: MySQL, text: ":key; :value", err: "single statement"},
	{syntax: MySQL, text: `:key :value '\'`, err: "byte 12 is not closed"},
	{syntax: PostgreSQL, text: ":key :value /* /* */", err: "not closed"},
	{syntax: PostgreSQL, text: ":key :value $a$ $b$", err: "not closed"},
	{syntax: PostgreSQL, text: " ; -- nothing", err: "empty"},
}

func TestParse(t *testing.T) {
	for _, c := range parseCases {
		s, err := c.syntax.parse(c.text, keyAndValue)
		if c.err != "" {
			require.ErrorContains(t, err, c.err, c.text)
			continue
		}
		require.NoError(t, err, c.text)
		require.Equal(t, c.sql, s.sql)
		require.Equal(t, strings.Fields(c.args), s.bind([]string{"K", "V"}), c.text)
	}
}

// FuzzParse checks that an accepted statement has no placeholder left, and one parameter for each
// argument.
func FuzzParse(f *testing.F) {
	for _, c := range parseCases {
		f.Add(c.syntax == MySQL, c.text)
	}
	f.Fuzz(func(t *testing.T, mysql bool, text string) {
		syntax := PostgreSQL
		if mysql {
			syntax = MySQL
		}
		s, err := syntax.parse(text, keyAndValue)
		if err != nil {
			return
		}
		params := 0
		for rest := s.sql; rest != ""; {
			n, kind := syntax.token(rest)
			require.NotContains(t, []tokenKind{placeholder, unterminated}, kind, s.sql)
			if kind == positional {
				params++
				require.Equal(t, syntax.parameter(params), rest[:n], s.sql)
			}
			rest = rest[n:]
		}
		require.Len(t, s.params, params, s.sql)
	})
}
