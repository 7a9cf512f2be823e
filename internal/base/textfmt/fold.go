package textfmt

import (
	"strings"
	"unicode/utf8"
)

// Width is how wide text is that goes to no terminal, in characters.
const Width = 110

// Fold breaks only those lines of a text that are wider than width. What is left of one goes
// into the next line of its paragraph. Where it begins with columns, which have two spaces or
// more between them, it goes on below where the last one begins.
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

// columnsOf is how a line begins: its indent, and all columns but the last, as far as they
// take no more than most characters.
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
