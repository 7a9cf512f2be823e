package nightly

import (
	"fmt"
	"io"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// mostMinor bounds the items that the terminal shows of a section that does not affect the verdict.
const mostMinor = 8

// Text writes the findings and the stages for a terminal of a width. It follows the [Summary.Headline].
func (s *Summary) Text(w io.Writer, width int) error {
	var major, minor strings.Builder
	for _, x := range s.sections() {
		if x.Minor {
			x.text(&minor, width)
		} else {
			x.text(&major, width)
		}
	}
	if grid := s.evidence().GridText(width); grid != "" {
		major.WriteString("\n" + grid)
	}
	_, err := io.WriteString(w, textfmt.Terminal(major.String()+s.stagesText(width)+minor.String()))
	return err
}

func (s *Summary) stagesText(width int) string {
	var rows [][]string
	for _, st := range s.Stages {
		if runs := st.total().Runs; runs > 0 {
			name := "  " + looks[st.word()].Mark + " " + st.Name
			rows = append(rows, []string{name, st.word(), textfmt.Plural(runs, "run"), textfmt.Printable(st.about())})
		}
	}
	if rows == nil {
		return ""
	}
	text := "\n" + textfmt.Columns(width, rows)
	if sentence := s.crossChecked(); sentence != "" {
		text += textfmt.Wrap(width, "  ", "  ", sentence)
	}
	return text
}

func (x *section) text(b *strings.Builder, width int) {
	const indent = "    "
	fmt.Fprintf(b, "\n%s\n", x.Title)
	mark := "  " + x.Mark + " "
	for i, it := range x.Items {
		switch {
		case x.Minor && i == mostMinor:
			fmt.Fprintf(b, "%sand %d more in %s\n", indent, len(x.Items)-i, markdownFile)
			return
		case it.Where == "":
			b.WriteString(textfmt.Wrap(width, mark, indent, it.Text))
		case x.Minor:
			text := strings.TrimSuffix(it.Facts, ".") + ": " + textfmt.Clip(it.Text, 200)
			b.WriteString(textfmt.Wrap(width, mark, indent, text))
		default:
			b.WriteString(textfmt.Wrap(width, mark, indent, it.Where))
			b.WriteString(textfmt.Wrap(width, indent, indent, textfmt.Clip(it.Text, 600)))
			b.WriteString(textfmt.Wrap(width, indent, indent, it.Facts))
			if it.Path != "" && !strings.Contains(it.Command, it.Path) {
				b.WriteString(indent + textfmt.Printable(it.Path) + "\n")
			}
			if it.Command != "" {
				b.WriteString(indent + textfmt.Printable(it.Command) + "\n")
			}
		}
	}
}
