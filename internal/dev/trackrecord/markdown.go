package trackrecord

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

func oneLine(s string) string { return textfmt.Printable(strings.Join(strings.Fields(s), " ")) }

// markup matches what Markdown or HTML could interpret within a line. An underscore inside a word is
// plain, and the first character could begin a list or a heading.
var markup = regexp.MustCompile("[<>&`*\\[\\]|\\\\~$]|\\b_+|_+\\b|^[#+=-]")

// literal returns a line that Markdown shows as it is, also in a table.
func literal(s string) string { return escape(oneLine(s)) }

func escape(s string) string {
	return markup.ReplaceAllStringFunc(s, func(special string) string {
		return strings.Repeat(fmt.Sprintf("&#%d;", special[0]), len(special))
	})
}

// prose is [literal] for the sentences of a row, whose code spans remain.
func prose(s string) string {
	parts := strings.Split(oneLine(s), "`")
	if len(parts)%2 == 0 {
		return literal(s)
	}
	for i, part := range parts {
		if i%2 == 0 {
			parts[i] = escape(part)
		} else if part == "" || strings.Contains(part, "|") { // a table would end the cell
			parts[i] = "<code>" + escape(part) + "</code>"
		} else {
			parts[i] = "`" + part + "`"
		}
	}
	return strings.Join(parts, "")
}

// markdown builds a page from blocks.
type markdown struct{ strings.Builder }

func (b *markdown) block(format string, args ...any) {
	if b.Len() > 0 {
		b.WriteByte('\n')
	}
	fmt.Fprintf(b, format+"\n", args...)
}

func (b *markdown) table(header []string, rows []*Row, cells func(*Row) []string) {
	lines := []string{"| " + strings.Join(header, " | ") + " |", strings.Repeat("|---", len(header)) + "|"}
	for _, r := range rows {
		lines = append(lines, "| "+strings.Join(cells(r), " | ")+" |")
	}
	b.block("%s", strings.Join(lines, "\n"))
}
