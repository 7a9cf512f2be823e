package textfmt

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/assay-chaos/assay/internal/base/xslices"
)

// longestName is the maximum length of a name in bytes. Several must fit in a file name.
const longestName = 60

// CheckName validates the name of a setting, workload, fault or the like, which must be usable in lists and file names.
// The error describes it by what, such as "a workload".
func CheckName(what, name string) error {
	plain := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	odd := func(r rune) bool { return !plain(r) && !strings.ContainsRune("-_.", r) }
	if name == "" || strings.IndexFunc(name, plain) != 0 || strings.ContainsFunc(name, odd) {
		return fmt.Errorf("%q is not a valid name for %s: use one word of letters, digits and hyphens", name, what)
	}
	if len(name) > longestName {
		return fmt.Errorf("%q is too long a name for %s: it has %d bytes, and the limit is %d",
			Clip(name, 20), what, len(name), longestName)
	}
	return nil
}

// List joins words as in "a, b and c".
func List(words []string) string {
	switch n := len(words); n {
	case 0:
		return ""
	case 1:
		return words[0]
	default:
		return strings.Join(words[:n-1], ", ") + " and " + words[n-1]
	}
}

// Clip truncates s to the given number of runes, and appends an ellipsis if it was longer.
func Clip(s string, runes int) string {
	n := 0
	for i := range s {
		if n == runes {
			return s[:i] + "…"
		}
		n++
	}
	return s
}

// Printable replaces whatever could move the cursor or hide text: control
// characters, escapes, and marks of writing direction.
func Printable(s string) string { return strings.Map(printable, s) }

func printable(r rune) rune {
	switch {
	case unicode.IsPrint(r):
		return r
	case unicode.IsSpace(r):
		return ' '
	}
	return '\uFFFD'
}

// Spaces returns n spaces, or "" if n is negative.
func Spaces(n int) string { return strings.Repeat(" ", max(0, n)) }

// Columns formats rows as aligned columns, two spaces apart. If they exceed width, the widest cells are wrapped at word
// boundaries.
func Columns(width int, rows [][]string) string {
	wide, all := []int{}, -2
	for _, r := range rows {
		for i, text := range r {
			if i == len(wide) {
				wide = append(wide, 0)
			}
			wide[i] = max(wide[i], utf8.RuneCountInString(text))
		}
	}
	for _, w := range wide {
		all += w + 2
	}
	for widest := slices.Max(wide); all > width && widest > narrowest; widest = slices.Max(wide) {
		wide[slices.Index(wide, widest)]--
		all--
	}
	var b strings.Builder
	for _, r := range rows {
		var lines []string
		at := 0 // where the cell begins
		for i, text := range r {
			if utf8.RuneCountInString(text) > wide[i] {
				text = strings.TrimSuffix(Wrap(wide[i], "", "", text), "\n")
			}
			for k, part := range strings.Split(text, "\n") {
				if k == len(lines) {
					lines = append(lines, "")
				}
				lines[k] += Spaces(at-utf8.RuneCountInString(lines[k])) + part
			}
			at += wide[i] + 2
		}
		for _, line := range lines {
			b.WriteString(strings.TrimRight(line, " ") + "\n")
		}
	}
	return b.String()
}

// narrowest is the width below which Columns does not shrink a column.
const narrowest = 16

// See precedes the command or path that ends a text. [Wrap] gives that a line of its own, so that it can be copied.
const See = " See: "

// Wrap breaks text at spaces into lines of at most width characters, each ending in a newline. The first line begins
// with head, and the others with indent. It never splits a word, or a number from its unit. The text is made
// [Printable], so it cannot start a line itself.
func Wrap(width int, head, indent, text string) string {
	if prose, where, found := strings.Cut(text, See); found {
		where = strings.TrimSuffix(Printable(where), ".") // A caller may have ended the sentence.
		return Wrap(width, head, indent, prose) + indent + strings.TrimSpace(See) + " " + where + "\n"
	}

	var b strings.Builder
	line, used, fresh := head, utf8.RuneCountInString(head), true
	for _, word := range together(strings.Split(strings.TrimSpace(Printable(text)), " ")) {
		n := utf8.RuneCountInString(word)
		if !fresh && used+1+n > width {
			b.WriteString(line + "\n")
			line, used, fresh = indent, utf8.RuneCountInString(indent), true
		}
		if !fresh {
			line += " "
			used++
		}
		line += word
		used += n
		fresh = false
	}
	return b.String() + strings.TrimRight(line, " ") + "\n"
}

// together puts a number and its unit into one word.
func together(fields []string) []string {
	var out []string
	for i, f := range fields {
		if i > 0 && unit(strings.TrimRight(f, ").,;:")) && endsInDigit(fields[i-1]) {
			out[len(out)-1] += " " + f
			continue
		}
		out = append(out, f)
	}
	return out
}

func endsInDigit(word string) bool {
	return word != "" && '0' <= word[len(word)-1] && word[len(word)-1] <= '9'
}

// unit reports whether a word is one of those that [Span] and [Share] write after a number.
func unit(word string) bool {
	return slices.Contains([]string{"ns", "µs", "ms", "s", "min", "%"}, word)
}

// Command writes a command, quoted for a shell.
func Command(args []string) string {
	return strings.Join(xslices.Map(args, shellQuote), " ")
}

// shellQuote leaves plain words alone and puts others between single quotes.
func shellQuote(s string) string {
	plain := s != ""
	for _, r := range s {
		if (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && !strings.ContainsRune("-_=+,./:@%", r) {
			plain = false
		}
	}
	if plain {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
