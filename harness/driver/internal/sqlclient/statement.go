package sqlclient

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Syntax selects the lexical rules of a dialect, with the server's default settings.
type Syntax int

const (
	// PostgreSQL has the parameters $1, $2 and so on, dollar quotes, E'' strings and nested comments.
	PostgreSQL Syntax = iota
	// MySQL has the parameter ?, backquotes, backslash escapes and # comments.
	MySQL
)

// A statement is SQL with the parameters of the dialect in place of named placeholders.
type statement struct {
	name string
	sql  string
	// params has an entry for each occurrence of a placeholder: an index into placeholders.
	params []int
}

var placeholders = []string{"key", "value", "old"}

// bind returns the parameters for the values of the placeholders, which are in their order.
func (s statement) bind(values []string) []string {
	args := make([]string, len(s.params))
	for i, p := range s.params {
		args[i] = values[p]
	}
	return args
}

// parse replaces the placeholders outside quotes and comments. The text must use exactly those in
// needs, and must be a single statement if it has any.
func (x Syntax) parse(text string, needs []string) (statement, error) {
	var s statement
	var sql strings.Builder
	empty, ended := true, false
	for rest := text; rest != ""; {
		n, kind := x.token(rest)
		token := rest[:n]
		rest = rest[n:]
		switch {
		case kind == unterminated:
			return s, fmt.Errorf("the quote or comment at byte %d is not closed", len(text)-n)
		case kind == space:
		case kind == positional:
			return s, fmt.Errorf("%s is a positional parameter: %s", token, offer(needs))
		case token == ";":
			ended = true
		case ended && needs != nil:
			return s, errors.New("it must be a single statement")
		case kind == placeholder:
			if !slices.Contains(needs, token[1:]) {
				return s, fmt.Errorf("unknown placeholder %s: %s", token, offer(needs))
			}
			s.params = append(s.params, slices.Index(placeholders, token[1:]))
			token = x.parameter(len(s.params))
			if out := sql.String(); out != "" && inWord(out[len(out)-1]) {
				token = " " + token // a$1 would be one identifier
			}
			empty = false
		default:
			empty = false
		}
		sql.WriteString(token)
	}
	if empty {
		return s, errors.New("the statement is empty")
	}
	for _, name := range needs {
		if !slices.Contains(s.params, slices.Index(placeholders, name)) {
			return s, fmt.Errorf("the placeholder :%s is missing (placeholders in quotes are not replaced)", name)
		}
	}
	s.sql = sql.String()
	return s, nil
}

func offer(needs []string) string {
	if needs == nil {
		return "this statement has no placeholders"
	}
	return "use :" + strings.Join(needs, ", :")
}

func (x Syntax) parameter(n int) string {
	if x == MySQL {
		return "?"
	}
	return "$" + strconv.Itoa(n)
}

type tokenKind int

const (
	other tokenKind = iota
	space           // or a comment
	placeholder
	positional
	unterminated // the token extends to the end of the text
)

var dollarQuote = regexp.MustCompile(`^\$([\pL_][\pL\d_]*)?\$`)

// token returns the length and kind of the first token of s, which is not empty.
func (x Syntax) token(s string) (int, tokenKind) {
	c, next := s[0], byte(0)
	if len(s) > 1 {
		next = s[1]
	}
	switch {
	case c <= ' ':
		return 1, space
	case c == '-' && next == '-' && (x == PostgreSQL || len(s) == 2 || s[2] <= ' '), c == '#' && x == MySQL:
		line, _, _ := strings.Cut(s, "\n")
		return len(line), space
	case c == '/' && next == '*':
		return x.comment(s)
	case c == '\'', c == '"', c == '`' && x == MySQL:
		return quoted(s, 0, x == MySQL && c != '`')
	case x == PostgreSQL && (c == 'E' || c == 'e') && next == '\'':
		return quoted(s, 1, true)
	case c == ':' && next == ':':
		return 2, other
	case c == ':' && inWord(next) && !isDigit(next):
		return 1 + wordLength(s[1:]), placeholder
	case c == '?' && x == MySQL:
		return 1, positional
	case c == '$' && x == PostgreSQL && isDigit(next):
		return wordLength(s), positional
	case c == '$' && x == PostgreSQL && dollarQuote.MatchString(s):
		tag := dollarQuote.FindString(s)
		if end := strings.Index(s[len(tag):], tag); end >= 0 {
			return end + 2*len(tag), other
		}
		return len(s), unterminated
	}
	return max(wordLength(s), 1), other
}

func (x Syntax) comment(s string) (int, tokenKind) {
	for i, depth := 2, 1; i+1 < len(s); i++ {
		switch pair := s[i : i+2]; {
		case pair == "*/" && depth == 1:
			return i + 2, space
		case pair == "*/":
			i, depth = i+1, depth-1
		case pair == "/*" && x == PostgreSQL:
			i, depth = i+1, depth+1
		}
	}
	return len(s), unterminated
}

// quoted scans a token whose opening quote is s[open].
func quoted(s string, open int, escapes bool) (int, tokenKind) {
	for i := open + 1; i < len(s); i++ {
		switch {
		case s[i] == '\\' && escapes, s[i] == s[open] && i+1 < len(s) && s[i+1] == s[open]:
			i++
		case s[i] == s[open]:
			return i + 1, other
		}
	}
	return len(s), unterminated
}

func wordLength(s string) (n int) {
	for n < len(s) && inWord(s[n]) {
		n++
	}
	return n
}

func inWord(c byte) bool {
	return c == '_' || c == '$' || c >= 0x80 || isDigit(c) || 'a' <= c|0x20 && c|0x20 <= 'z'
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }
