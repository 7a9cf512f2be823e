package cli

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// columns returns the width of the terminal. It reports false for a dumb terminal or any other writer.
func columns(w io.Writer) (int, bool) {
	f, ok := w.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) || os.Getenv("TERM") == "dumb" {
		return textfmt.Width, false
	}
	width, _, err := term.GetSize(int(f.Fd()))
	if err != nil || width < narrowest {
		return textfmt.Width, true
	}
	return width, true
}

// lineWidth returns the width at which to wrap sentences. Only terminals wrap them, so that logs can be
// searched.
func lineWidth(w io.Writer) int {
	if width, terminal := columns(w); terminal {
		return width
	}
	return math.MaxInt32
}

// narrowest is the least width to which text is fitted. A terminal of unknown size reports 0 columns.
const narrowest = 20

// clearLine erases the cursor's line.
const clearLine = "\r\x1b[K"

// complain prints an error or a warning.
func complain(err error) {
	text := "assay: " + err.Error()
	if width, terminal := columns(os.Stderr); terminal {
		fmt.Fprint(os.Stderr, clearLine+textfmt.Terminal(textfmt.Fold(text, width)))
		return
	}
	fmt.Fprintln(os.Stderr, textfmt.Terminal(text))
}

// hint is a line below an answer: where to look, or what to type next.
type hint struct{ label, text string }

// answer is the final output of a command: an optional summary sentence, and hints. Hints are never wrapped, so
// that they can be copied.
func answer(w io.Writer, sentence string, hints ...hint) error {
	var b strings.Builder
	if sentence != "" {
		b.WriteString(textfmt.Wrap(lineWidth(w), "", "  ", sentence))
	}
	for _, h := range hints {
		fmt.Fprintf(&b, "%-15s %s\n", h.label+":", textfmt.Printable(h.text))
	}
	return show(w, b.String())
}

// show prints text, in colour if w supports it.
func show(w io.Writer, text string) error {
	text = textfmt.Terminal(text)
	if _, terminal := columns(w); textfmt.Colored(terminal) {
		text = textfmt.Color(text)
	}
	_, err := io.WriteString(w, text)
	return err
}

// colorFlag is --color. It sets environment variables, which all printing code consults.
type colorFlag struct{ when string }

func (c *colorFlag) String() string { return c.when }
func (*colorFlag) Type() string     { return "auto|always|never" }

func (c *colorFlag) Set(when string) error {
	c.when = when
	switch when {
	case "auto":
		return nil
	case "always":
		return errors.Join(os.Unsetenv("NO_COLOR"), os.Setenv("CLICOLOR_FORCE", "1"))
	case "never":
		return os.Setenv("NO_COLOR", "1")
	}
	return textfmt.Unknown("choice", when, strings.Split(c.Type(), "|"))
}
