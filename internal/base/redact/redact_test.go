package redact_test

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/base/redact"
)

func TestText(t *testing.T) {
	for _, c := range []struct{ secrets, text, want string }{
		{"", "nothing", "nothing"},
		{"hunter2", "mysql -phunter2 failed", "mysql -p[redacted] failed"},
		{"a", "a database said: a", "[redacted] database said: [redacted]"},
		{"abcd cdef", "xabcdefx", "x[redacted]x"},
		{"abcd abcdef", "abcdef", "[redacted]"},
		{"dact", "[redacted] dact", "[redacted] [redacted]"},
		{`p@s"s/`, `db://u:p%40s%22s%2F@h "p@s\"s/"`, `db://u:[redacted]@h "[redacted]"`},
	} {
		require.Equal(t, c.want, redact.New(strings.Split(c.secrets, " ")).Text(c.text))
	}
}

func TestErrorKeepsItsCause(t *testing.T) {
	s := redact.New([]string{"hunter2"})
	err := s.Error(fmt.Errorf("password hunter2: %w", io.EOF))
	require.EqualError(t, err, "password [redacted]: EOF")
	require.ErrorIs(t, err, io.EOF)
	require.Same(t, io.EOF, s.Error(io.EOF))
	require.NoError(t, s.Error(nil))
}

func FuzzText(f *testing.F) {
	f.Add("aaaa", "aaaaa [redacted] aaa")
	f.Add("cted", "[redacted]cted")
	f.Fuzz(func(t *testing.T, secret, text string) {
		for part := range strings.SplitSeq(redact.New([]string{secret}).Text(text), redact.Mark) {
			require.False(t, len(secret) >= 4 && strings.Contains(part, secret), part)
		}
	})
}
