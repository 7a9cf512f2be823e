package textfmt

import (
	"strings"
	"unicode/utf8"
)

// Width is the line width, in characters, of output that does not go to a terminal.
const Width = 110

// Fold wraps only the lines that are wider than width. The overflow joins the next line of the paragraph. If a line has
// columns, separated by two or more spaces, it continues under the last column.
func Fold(text string, width int) string {
	var b strings.Builder
	rest := ""
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, " \n")
		if rest != "" && (line == "" || line[0] == ' ') {
			b.WriteString(rest + "\n")
			rest = ""
		}
		if rest != "" {
			line, rest = rest+" "+line, ""
		}
		if utf8.RuneCountInString(line) <= width {
			b.WriteString(line + "\n")
			continue
		}
		head := columnsOf(line, 2*width/3)
		folded := strings.TrimSuffix(Wrap(width, head, Spaces(utf8.RuneCountInString(head)), line[len(head):]), "\n")
		if last := strings.LastIndexByte(folded, '\n') + 1; head == "" {
			folded, rest = folded[:last], folded[last:]
		} else {
			folded += "\n"
		}
		b.WriteString(folded)
	}
	if rest != "" {
		b.WriteString(rest + "\n")
	}
	return b.String()
}

// columnsOf returns a line's indentation and all its columns but the last, as far as they fit in most characters.
func columnsOf(line string, most int) string {
	head := line[:len(line)-len(strings.TrimLeft(line, " "))]
	for at := len(head); ; {
		gap := strings.Index(line[at:], "  ")
		if gap < 0 {
			return head
		}
		at += gap + len(line[at+gap:]) - len(strings.TrimLeft(line[at+gap:], " "))
		if utf8.RuneCountInString(line[:at]) > most {
			return head
		}
		head = line[:at]
	}
}
