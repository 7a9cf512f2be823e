package build

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/modproxy"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

func TestVersions(t *testing.T) {
	testsize.Long(t)
	p := Program{Package: ".", Dir: modproxy.Program(t)}
	contains := func(want string) (checked bool) {
		built.Clear() // as in another process
		announced.Clear()
		file, _, err := Build(t.Context(), p, func(string) { checked = true })
		require.NoError(t, err)
		program, err := os.ReadFile(file)
		require.NoError(t, err)
		require.True(t, strings.Contains(string(program), want), "the program lacks %q", want)
		return checked
	}
	contains("lib v1.1.0 with base v0.2.0")
	p.Versions = []string{"example.org/lib@v1.0.0"}
	contains("lib v1.0.0 with base v0.1.0")
	require.False(t, contains("lib v1.0.0 with base v0.1.0"), "the program is cached")

	file, _ := FindSources(t.Context(), p).Locate("example.org/lib@v1.1.0/code.go")
	require.Contains(t, file, "lib@v1.0.0")

	p.Fixes = []Fix{{Module: "example.org/lib@v1.0.", Add: map[string]string{"fix.go": `package lib; func init() { print("fixed " + Text) }`}}}
	contains("fixed lib v1.0.0 with base v0.1.0")
}
