package textfmt

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestWordsForNumbers(t *testing.T) {
	for want, n := range map[string]int{"0": 0, "999": 999, "1,000": 1000, "-1,234,567": -1234567, "-100": -100} {
		require.Equal(t, want, Count(n))
	}
	for want, d := range map[string]time.Duration{"0 s": 0, "17 ns": 17, "1.5 µs": 1500, "41 ms": 41 * time.Millisecond, "1.2 s": 1204 * time.Millisecond, "30 s": 30 * time.Second, "120 s": 2 * time.Minute, "90 min": 90 * time.Minute} {
		require.Equal(t, want, Span(d))
	}
	require.Equal(t, "> 99.99 %", Share(999_999, 1_000_000))
	require.Equal(t, "100 %", Share(5, 5))
	require.Equal(t, "< 0.01 %", Share(1, 1_000_000))
	require.Equal(t, "0.00 %", Share(0, 3))
	require.Equal(t, "25.00 %", Share(1, 4))
	for want, n := range map[string]int{"0 runs": 0, "1 run": 1, "2,000 runs": 2000} {
		require.Equal(t, want, Plural(n, "run"))
	}
}

func TestUnknownNames(t *testing.T) {
	known := []string{"one-one", "majority-lww", "abd", "abd-nofsync"}
	for name, meant := range map[string]string{"adb": "abd", "ABD": "abd", "abdd": "abd", "lww": "majority-lww", "one-on": "one-one", "majorty-lww": "majority-lww"} {
		require.EqualError(t, Unknown("setting", name, known), `unknown setting "`+name+`": did you mean `+meant+`? Available: one-one, majority-lww, abd, abd-nofsync`)
	}
	for _, name := range []string{"best", "", "x"} {
		require.EqualError(t, Unknown("setting", name, known), `unknown setting "`+name+`"; available: one-one, majority-lww, abd, abd-nofsync`)
	}
}

func TestNames(t *testing.T) {
	got, err := Names(" a,b ")
	require.NoError(t, err)
	require.Equal(t, []string{"a", "b"}, got)
	for _, list := range []string{"a,,b", ",", "a,"} {
		_, err := Names(list)
		require.ErrorContains(t, err, "empty name")
	}
}

func TestFold(t *testing.T) {
	const text = "short\n  --clients int   operations in flight at most\nwords that are more than fit\n"
	require.Equal(t, "short\n  --clients int   operations in\n                  flight at most\nwords that are more than fit\n", Fold(text, 32))
	require.Equal(t, text, Fold(text, 60))
	require.Equal(t, "a paragraph is\nfilled up again\n\n", Fold("a paragraph is filled\nup again\n\n", 15))
	require.Equal(t, "an error has no\nend of line\n", Fold("an error has no end of line", 15))
}

func TestWrap(t *testing.T) {
	require.Equal(t, "it took\n1.24 ms, or\n5 %\n", Wrap(12, "", "", "it took 1.24 ms, or 5 %"), "a number keeps its unit")
	require.Equal(t, "1. read \"a  5 s\"\n", Wrap(80, "1. ", "   ", `read "a  5 s"`), "values that differ in their spaces look different")
}

func TestColumns(t *testing.T) {
	rows := [][]string{{"  ", "first", "second"}, {"≠ a", "short", "a text that is longer than its room"}, {"  b"}}
	require.Equal(t, "     first  second\n≠ a  short  a text that is longer than its room\n  b\n", Columns(80, rows))
	require.Equal(t, "     first  second\n≠ a  short  a text that is longer\n            than its room\n  b\n", Columns(34, rows))
}

func TestColored(t *testing.T) {
	for _, c := range []struct {
		no, force, term string
		terminal, want  bool
	}{
		{"", "", "xterm", true, true},
		{"", "", "xterm", false, false},
		{"", "", "dumb", true, false},
		{"1", "1", "xterm", true, false},
		{"", "1", "dumb", false, true},
	} {
		t.Setenv("NO_COLOR", c.no)
		t.Setenv("CLICOLOR_FORCE", c.force)
		t.Setenv("TERM", c.term)
		require.Equal(t, c.want, Colored(c.terminal), "%+v", c)
	}
	require.Equal(t, "\x1b[1;31mBROKEN\x1b[0m: x\n\x1b[1;32m  ✓ \x1b[0my BROKEN", Color("BROKEN: x\n  ✓ y BROKEN"))
}
