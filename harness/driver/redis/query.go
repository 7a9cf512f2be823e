package redis

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
)

// Query implements [driver.Querier]. The request is one command. An argument with spaces stands in
// single quotes, or in double quotes with backslash escapes.
func (d Driver) Query(ctx context.Context, c driver.Cluster, node int, request string) (string, error) {
	words, err := split(request)
	if err != nil {
		return "", kvdriver.Permanent(fmt.Errorf("redis driver: %w", err))
	}
	q := cmd(words[0])
	for _, word := range words[1:] {
		q.args = append(q.args, word)
	}
	reply, err := d.ask(ctx, c, node, q)
	return strings.TrimSpace(strings.ReplaceAll(format(reply), "\r\n", "\n")), d.markNotLeader(err, c, node)
}

// split returns the words of a command, of which the first is not empty.
func split(request string) (words []string, err error) {
	for rest := strings.TrimSpace(request); rest != ""; rest = strings.TrimSpace(rest) {
		word, closed := "", true
		switch rest[0] {
		case '\'':
			word, rest, closed = strings.Cut(rest[1:], "'")
		case '"':
			quoted, err := strconv.QuotedPrefix(rest)
			word, _ = strconv.Unquote(quoted)
			rest, closed = rest[len(quoted):], err == nil
		default:
			end := strings.IndexFunc(rest+" ", unicode.IsSpace)
			word, rest = rest[:end], rest[end:]
		}
		if !closed {
			return nil, fmt.Errorf("word %d of the command has no closing quote, or an invalid escape", len(words)+1)
		}
		words = append(words, word)
	}
	if len(words) == 0 || words[0] == "" {
		return nil, errors.New("the command is empty")
	}
	return words, nil
}

// format writes a reply with one line per element, and tabs between the elements of nested arrays.
func format(reply any) string { return join(reply, "\n") }

func join(reply any, separator string) string {
	switch r := reply.(type) {
	case nil:
		return ""
	case []byte:
		return string(r)
	case []any:
		parts := make([]string, len(r))
		for i := range r {
			parts[i] = join(r[i], "\t")
		}
		return strings.Join(parts, separator)
	}
	return fmt.Sprint(reply)
}
