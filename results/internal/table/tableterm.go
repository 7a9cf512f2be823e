package table

import (
	"io"
	"os"
	"strings"
	"unicode"

	"golang.org/x/term"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// TableOptions describe the terminal and the level of detail. The zero value is plain Unicode text of 80 columns,
// which suits files.
type TableOptions struct {
	Color bool
	ASCII bool
	Width int // in characters; 0: 80
	// Verbose adds the rates, the reasons, the prices and all counterexamples.
	Verbose bool
}

// OptionsFor looks at where the table goes. Colour is for terminals only, and
// not if NO_COLOR is set (https://no-color.org).
func OptionsFor(f *os.File) TableOptions {
	terminal := term.IsTerminal(int(f.Fd()))
	o := TableOptions{Color: textfmt.Colored(terminal)}
	if !terminal {
		return o
	}
	if w, _, err := term.GetSize(int(f.Fd())); err == nil {
		o.Width = w
	}
	// The locale counts in this order (POSIX, section 8.2).
	for _, name := range []string{"LC_ALL", "LC_CTYPE", "LANG"} {
		if v := os.Getenv(name); v != "" {
			v = strings.ToLower(v)
			o.ASCII = !strings.Contains(v, "utf-8") && !strings.Contains(v, "utf8")
			break
		}
	}
	return o
}

// Table prints the matrix for a terminal, all at once: see [Grid].
func (m *Matrix) Table(w io.Writer, o TableOptions) error {
	return m.Grid(w, o).End("")
}

// mark is how a kind of cell is shown.
type mark struct {
	unicode, meaning         string // on pages
	sign, ascii, word, color string // in the overview
}

// marks are those of cells that are not as expected.
var marks = map[State]*mark{
	Surprise:  alarmMark,
	RunFailed: {"E", "a run failed", "E", "E", "a run failed", "1;33"},
	Undecided: {"?", "undecided", "?", "?", "unknown", "1;33"},
	Silent:    {"!", "SILENT: most runs used to break it, and now none does", "?!", "?!", "NO LONGER BROKEN", "1;33"},
	NotSeen:   {"○", "not promised, and no counterexample was found", "○", "~", "not promised, not caught", "36"},
	NotTried:  {"-", "not run", "-", "-", "not run", "2"},
}

var (
	heldMark   = &mark{sign: "✓", ascii: "+", word: "held", color: "32"}
	brokenMark = &mark{sign: "✗", ascii: "X", word: "broken, not promised", color: "31"}
	alarmMark  = &mark{"✗", "BROKEN, although promised", "✗!", "X!", "broken promise", "1;97;41"}
)

// mark is what the cell looks like in the grid.
func (c Cell) mark() *mark {
	switch s := c.State(); {
	case s != AsExpected && s != Noted:
		return marks[s]
	case c.Broken > 0:
		return brokenMark
	}
	return heldMark
}

func (o TableOptions) paint(color, s string) string {
	if !o.Color || color == "" || s == "" {
		return s
	}
	return "\x1b[" + color + "m" + s + "\x1b[0m"
}

// clean makes text that came from elsewhere safe to print on one line.
func (o TableOptions) clean(s string) string {
	// The table is coloured as it is written, so its parts are escaped. Any word may start a line.
	s = strings.ReplaceAll(textfmt.Terminal(textfmt.Printable(s)), " ::", ` \::`)
	if !o.ASCII {
		return s
	}
	return strings.Map(func(r rune) rune {
		switch {
		case r == '–', r == '—':
			return '-'
		case r == '·':
			return '/'
		case r > unicode.MaxASCII:
			return '?'
		}
		return r
	}, s)
}

// headings are over the cells that need a look.
var headings = map[State]string{
	Surprise:  "Broken promises",
	RunFailed: "Runs that failed",
	Undecided: "Undecided",
	Silent:    "Canaries that are no longer broken, so the test has lost its power",
}
