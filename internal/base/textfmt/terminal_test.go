package textfmt

import (
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
)

var terminalCases = map[string]string{
	"plain\n\ttext ✓ [::1]:80 a::b\n": "plain\n\ttext ✓ [::1]:80 a::b\n",
	"a\x1b[2Jb\x00c\u009bd\xffe":      "a\uFFFD[2Jb\uFFFDc\uFFFDd\uFFFDe",
	"log\r\nline\rover":               "log\nline over",
	"::error::x\n  ::add-mask::y":     "\\::error::x\n  \\::add-mask::y",
	"x\n\u00a0\r::error::y":           "x\n  \\::error::y",
	"x ##[error]y ###[group]":         `x ##\[error]y ###\[group]`,
	"##vso[task.complete]":            `##vso\[task.complete]`,
	"##teamcity[buildStop]":           `##teamcity\[buildStop]`,
	"right\u202eleft":                 "right\uFFFDleft",
}

func TestTerminal(t *testing.T) {
	for text, want := range terminalCases {
		require.Equal(t, want, Terminal(text), "%q", text)
	}
}

func TestWrapKeepsForeignTextInItsParagraph(t *testing.T) {
	require.Equal(t, "  key a HELD\n", Wrap(80, "  ", "  ", "key a\nHELD"))
}

func FuzzTerminal(f *testing.F) {
	for text := range terminalCases {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		safe := Terminal(text)
		require.True(t, utf8.ValidString(safe))
		require.Equal(t, safe, Terminal(safe))
		require.NotContains(t, safe, "##[")
		for line := range strings.SplitSeq(safe, "\n") {
			require.False(t, strings.HasPrefix(strings.TrimSpace(line), "::"), "%q", line)
			require.False(t, strings.ContainsFunc(line, func(r rune) bool { return r != '\t' && unicode.IsControl(r) }), "%q", line)
		}
	})
}
