package console

import (
	"errors"
	"regexp"
	"strings"
)

// firstWord matches a word and the spaces after it. Quotes only count around a whole word, and there are no escapes,
// so that a value such as a JSON document needs none.
var firstWord = regexp.MustCompile(`^("[^"]*"|'[^']*'|[^"'\pZ\s][^\pZ\s]*)([\pZ\s]+|$)`)

var errOpenQuote = errors.New(`a quote is not closed at the end of a word, as in: get n0 "my key"`)

// splitWords returns the words of a line without their quotes. If most is positive, the last of so many words is the
// rest of the line, with its spaces.
func splitWords(line string, most int) (words []string, err error) {
	for rest := strings.TrimSpace(line); rest != ""; {
		if len(words) == most-1 {
			if isQuote(rest[0]) && strings.IndexByte(rest[1:], rest[0]) < 0 {
				return nil, errOpenQuote
			}
			return append(words, unquote(rest)), nil
		}

		match := firstWord.FindStringSubmatch(rest)
		if match == nil {
			return nil, errOpenQuote
		}

		word := unquote(match[1])
		if word == "" {
			return nil, errors.New("a word is empty")
		}
		words = append(words, word)
		rest = rest[len(match[0]):]
	}
	return words, nil
}

func unquote(text string) string {
	if len(text) >= 2 && isQuote(text[0]) && text[0] == text[len(text)-1] {
		return text[1 : len(text)-1]
	}
	return text
}

func isQuote(b byte) bool { return b == '"' || b == '\'' }
