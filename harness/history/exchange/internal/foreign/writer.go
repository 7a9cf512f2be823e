package foreign

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Append appends a datum in JSON or EDN. JSON has strings for keywords.
func (n Notation) Append(b []byte, d Datum) []byte {
	edn := n == EDN
	switch {
	case d.Kind == KindInt:
		return strconv.AppendInt(b, d.Num, 10)
	case d.Kind == KindBool || d.Kind == KindNumber:
		return append(b, d.Text...)
	case d.Kind == KindNil && edn:
		return append(b, "nil"...)
	case d.Kind == KindNil:
		return append(b, "null"...)
	case d.Kind == KindKeyword && edn:
		return append(append(b, ':'), d.Text...)
	case d.Kind == KindText && edn:
		return appendEDNText(b, d.Text)
	case d.Kind == KindText || d.Kind == KindKeyword:
		// Marshal of a string has no error.
		text, _ := json.Marshal(d.Text)
		return append(b, text...)
	}
	pairs, brackets, between, colon := d.Kind == KindMap, "[]", ",", ":"
	if pairs {
		brackets = "{}"
	}
	if edn {
		between, colon = " ", " "
		if pairs {
			between = ", "
		}
	}
	b = append(b, brackets[0])
	for i, item := range d.Items {
		switch {
		case i == 0:
		case pairs && i%2 == 1:
			b = append(b, colon...)
		default:
			b = append(b, between...)
		}
		b = n.Append(b, item)
	}
	return append(b, brackets[1])
}

func appendEDNText(b []byte, s string) []byte {
	b = append(b, '"')
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			b = append(b, '\\', byte(r))
		case r == '\n':
			b = append(b, `\n`...)
		case r < ' ':
			b = fmt.Appendf(b, `\u%04x`, r)
		default:
			b = utf8.AppendRune(b, r)
		}
	}
	return append(b, '"')
}

// Keyword makes a word that can stand in an EDN keyword.
func Keyword(s string) string {
	return strings.Map(func(r rune) rune {
		if r < utf8.RuneSelf && (delimiter(byte(r)) || badControl(byte(r))) {
			return '-'
		}
		return r
	}, strings.ToValidUTF8(s, "-"))
}
