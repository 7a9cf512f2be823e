package timeline

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Display returns the text of an entry for people. Colours are removed, and other control
// characters, invisible marks and invalid UTF-8 are replaced as by [textfmt.Terminal]. A
// caller that writes to a terminal must put something before each line, as [Timeline.Line] does.
func Display(text string) string {
	for i := range len(text) {
		// Most lines need no change, which is much cheaper to check than to establish by replacing.
		if c := text[i]; c > '~' || c < ' ' && c != '\t' && c != '\n' || c == '#' && strings.HasPrefix(text[i:], "##") {
			return textfmt.Terminal(textfmt.Uncolored(text))
		}
	}
	return text
}

// Source names where an entry comes from: "n1" for a log, and otherwise its kind.
func (e *Entry) Source() string {
	if e.Kind == Log || e.Kind == Gap {
		return "n" + strconv.Itoa(e.Node)
	}
	return string(e.Kind)
}

// Time formats a time as the failure report does, in seconds without a unit.
func (t *Timeline) Time(at int64) string {
	if at == Untimed {
		return "?"
	}
	return textfmt.Seconds(at, t.Decimals)
}

// Line formats an entry for a terminal, without a final newline.
func (t *Timeline) Line(e Entry) string { return string(t.AppendLine(nil, e)) }

// AppendLine is like [Timeline.Line]. Every line of a log has its node and a bar before it, so a
// node cannot imitate an event.
func (t *Timeline) AppendLine(b []byte, e Entry) []byte {
	const sourceWidth = len(Restart)
	when, source, bar := t.Time(e.At), e.Source(), " * "
	if e.Kind == Log {
		bar = " | "
	}
	for text, more := Display(e.Text), true; more; when = "" {
		var line string
		line, text, more = strings.Cut(text, "\n")
		b = append(b, textfmt.Spaces(t.Decimals+len("-000.")-len(when))...)
		b = append(append(append(b, when...), ' '), source...)
		b = append(b, textfmt.Spaces(sourceWidth-len(source))...)
		if b = append(append(b, bar...), line...); more {
			b = append(b, '\n')
		}
	}
	return b
}

// AppendJSON appends an entry as one JSON object. The text is exact, except for invalid UTF-8.
// Characters that are not printable are escaped, so the result is safe for a terminal.
func AppendJSON(b []byte, e Entry) []byte {
	j := struct {
		At    *int64         `json:"at_ns"`
		Kind  Kind           `json:"kind"`
		Node  *int           `json:"node,omitempty"`
		Nodes []int          `json:"nodes,omitempty"`
		Claim checkers.Claim `json:"claim,omitempty"`
		Step  int            `json:"step,omitempty"`
		Call  *CallSite      `json:"call,omitempty"`
		Text  string         `json:"text"`
	}{Kind: e.Kind, Nodes: e.Nodes, Claim: e.Claim, Step: e.Step, Call: e.Call, Text: e.Text}
	if e.At != Untimed {
		j.At = &e.At
	}
	if e.Node >= 0 {
		j.Node = &e.Node
	}
	text, _ := json.Marshal(&j) // these types have no errors
	previous := rune(0)
	for _, r := range string(text) {
		switch {
		case r == '#' && previous == '#': // ##[ is a command for CI runners
			b = append(b, `\u0023`...)
		case r <= '~':
			b = append(b, byte(r))
		case unicode.IsPrint(r):
			b = append(b, string(r)...)
		default:
			for _, unit := range utf16.AppendRune(nil, r) {
				b = fmt.Appendf(b, `\u%04x`, unit)
			}
		}
		previous = r
	}
	return b
}

// String describes a window, as in "1.200 s to the end".
func (w Window) String() string {
	if w == All {
		return "the whole run"
	}
	from, to := "boot", "the end"
	if w.From != Beginning {
		from = Seconds(w.From) + " s"
	}
	if w.To != End {
		to = Seconds(w.To) + " s"
	}
	return from + " to " + to
}

// Seconds formats a bound of a window exactly, with at least three decimals.
func Seconds(at int64) string {
	text := textfmt.Seconds(at, 9)
	return text[:len(text)-6] + strings.TrimRight(text[len(text)-6:], "0")
}
