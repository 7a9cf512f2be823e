package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/sources"
)

func TestProgram(t *testing.T) {
	for _, c := range []struct{ file, pkg, want string }{
		{"assay", "example.org/cmd/assay", "assay"},
		{"/usr/local/bin/kv", "example.org/kv", "kv"},
		{"/tmp/go-build1234/b001/exe/kv", "example.org/kv", "go run example.org/kv"},
		{"/tmp/go-build1234/b001/exe/kv", "", "kv"},
		{"/tmp/go-build1234/b001/results.test", "example.org/results.test", "assay"},
		{"/cache/ab/" + strings.Repeat("ab", 32) + "-d/kv", "example.org/kv", "go run example.org/kv"},
		{"", "", "assay"},
	} {
		require.Equal(t, c.want, strings.Join(programOf(filepath.FromSlash(c.file), sources.Program{Package: c.pkg}), " "), "%+v", c)
	}
	tagged := sources.Program{Package: "example.org/kv", Tags: []string{"a", "b"}}
	require.Equal(t, "go run -tags a,b example.org/kv", strings.Join(programOf("/tmp/go-build1234/b001/exe/kv", tagged), " "))
	require.Equal(t, []string{"assay"}, Program(), "this is a test binary")
}

func TestExitStatus(t *testing.T) {
	fail := os.ErrClosed
	require.Equal(t, ExitHeld, ExitStatus(checkers.Held, nil))
	require.Equal(t, ExitBroken, ExitStatus(checkers.Broken, nil))
	require.Equal(t, ExitUnknown, ExitStatus(checkers.Unknown, nil))
	require.Equal(t, ExitFailed, ExitStatus(checkers.Held, fail))
	require.Equal(t, ExitFailed, ExitStatus(checkers.Unknown, fail))
	require.Equal(t, ExitBroken, ExitStatus(checkers.Broken, fail), "a counterexample is never masked")

	require.Equal(t, checkers.Unknown, checkers.Overall(nil))
	require.Equal(t, checkers.Held, checkers.Overall([]checkers.Result{{Verdict: checkers.Held}}))
	require.Equal(t, checkers.Broken, checkers.Overall([]checkers.Result{{Verdict: checkers.Broken}, {Verdict: checkers.Unknown}}))
}
