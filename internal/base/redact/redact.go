// Package redact removes secrets, such as passwords, from foreign text.
//
// Apply it to a text before the text is shortened, encoded or hashed, and never to an encoded file:
// a secret may also be a digit or the name of a field.
package redact

import (
	"cmp"
	"encoding/json"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Mark replaces a secret.
const Mark = "[redacted]"

// shortSecret is the length in bytes below which a secret is replaced only as a whole word. Such a
// secret occurs in many words by chance.
const shortSecret = 4

// Secrets are the texts to remove. The zero value removes nothing.
type Secrets struct{ forms []string }

// New returns the secrets, each also as it appears in a URL, in JSON and in a quoted Go string.
// Empty ones are ignored.
func New(secrets []string) Secrets {
	var forms []string
	for _, s := range secrets {
		if s == "" {
			continue
		}
		quoted := strconv.Quote(s)
		encoded, _ := json.Marshal(s) // encoding a string cannot fail
		forms = append(forms, s, url.QueryEscape(s), url.PathEscape(s), url.User(s).String(),
			quoted[1:len(quoted)-1], string(encoded[1:len(encoded)-1]))
	}
	slices.Sort(forms)
	return Secrets{slices.Compact(forms)}
}

type span struct{ from, to int }

// Text returns text with each secret replaced by [Mark]. Overlapping secrets become one mark, and
// existing marks stay as they are.
func (s Secrets) Text(text string) string { return s.replace(text, false) }

// Lines is like [Secrets.Bytes], but keeps the number of lines: the newlines of a secret follow its
// mark.
func (s Secrets) Lines(text []byte) []byte { return []byte(s.replace(string(text), true)) }

func (s Secrets) replace(text string, keepNewlines bool) string {
	var spans []span
	for _, form := range s.forms {
		spans = appendSpans(spans, text, form)
	}
	if spans == nil {
		return text
	}
	spans = appendSpans(spans, text, Mark)
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	var b strings.Builder
	done := 0
	for _, x := range spans {
		if x.from >= done {
			b.WriteString(text[done:x.from])
			b.WriteString(Mark)
		}
		if keepNewlines && x.to > done {
			b.WriteString(strings.Repeat("\n", strings.Count(text[max(done, x.from):x.to], "\n")))
		}
		done = max(done, x.to)
	}
	b.WriteString(text[done:])
	return b.String()
}

func appendSpans(spans []span, text, part string) []span {
	for from := 0; ; from++ {
		i := strings.Index(text[from:], part)
		if i < 0 {
			return spans
		}
		from += i
		before, _ := utf8.DecodeLastRuneInString(text[:from])
		after, _ := utf8.DecodeRuneInString(text[from+len(part):])
		if len(part) >= shortSecret || !inWord(before) && !inWord(after) {
			spans = append(spans, span{from, from + len(part)})
		}
	}
}

func inWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

// Bytes is like [Secrets.Text]. It does not modify text.
func (s Secrets) Bytes(text []byte) []byte {
	if s.forms == nil {
		return text
	}
	return []byte(s.Text(string(text)))
}

// Error returns an error that wraps err and has no secret in its text. It returns err itself if
// that has none.
func (s Secrets) Error(err error) error {
	if err == nil || s.forms == nil {
		return err
	}
	if text := s.Text(err.Error()); text != err.Error() {
		return &redacted{text, err}
	}
	return err
}

type redacted struct {
	text string
	err  error
}

func (r *redacted) Error() string { return r.text }
func (r *redacted) Unwrap() error { return r.err }
