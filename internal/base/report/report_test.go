package report

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEveryWriterShowsEveryStringAsText(t *testing.T) {
	const s = "<script>\x1b[2J\n::error::word"
	r := Report{Body: []Block{Titled(s,
		Paragraph{Label: s, Text: s},
		List{Intro: s, Items: []Item{{Title: s, Text: s, Facts: []string{s}}}},
		Table{Caption: s, Rows: [][]string{{s}, {s}}},
		Titled("vacant", List{Intro: "vacant"}, Table{Caption: "vacant"}, Command{Label: "vacant"}),
	)}}
	var page strings.Builder
	require.NoError(t, r.HTML(&page))
	for _, out := range []string{r.Text(20), r.Markdown(), page.String()} {
		require.Equal(t, 10, strings.Count(out, "::word"))
		require.NotRegexp(t, `\x1b|\n *::|vacant`, out)
	}
	require.NotContains(t, r.Markdown()+page.String(), "<script>")
}

func TestCommandsCanBeCopied(t *testing.T) {
	r := Report{Body: []Block{Command{"Run", "echo '`a_b`' c"}}}
	require.Equal(t, "Run: echo '`a_b`' c\n", r.Text(5))
	require.Equal(t, "Run: `` echo '`a_b`' c ``\n", r.Markdown())
}

func TestTextDoesNotBecomeGitHubMarkup(t *testing.T) {
	for text, want := range map[string]string{
		"~~a~~":                       `\~\~a\~\~`,
		"at http://a.invalid/b_c|d":   "at `http://a.invalid/b_c`\\|d",
		"`www.a.invalid`":             "\\``www.a.invalid`\\`",
		"a@b.invalid @a :smile: $x$":  "`a@b.invalid` `@a` `:smile:` `$x$`",
		"link:reset:100% at 12:30:00": "link:reset:100% at 12:30:00",
	} {
		require.Equal(t, want, MarkdownText(text))
	}
}
