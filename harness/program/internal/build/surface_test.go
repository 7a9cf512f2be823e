package build

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// portOf returns the port of a program, and the result of all that precedes the compiler.
func portOf(t *testing.T, p Program) (*port, error) {
	c, err := openCache()
	require.NoError(t, err)
	env := &goEnv{dir: p.Dir, tmp: t.TempDir()}
	require.NoError(t, env.load(t.Context(), c))
	port := newPort(env, c, p, nil)
	return port, port.build(t.Context(), func(string) (string, error) { return "", nil })
}

// requireGuestCompiles type-checks the packages that the overlay changes, with the bodies of their functions.
func requireGuestCompiles(t *testing.T, p Program, paths ...string) {
	port, err := portOf(t, p)
	require.NoError(t, err)
	over, _, err := port.overlay()
	require.NoError(t, err)
	var c checker
	c.begin(port, over)
	for _, path := range paths {
		require.Empty(t, c.typesOf(c.byPath[path], true).errors, path)
	}
}

func TestSurfaceCompiles(t *testing.T) {
	testsize.Long(t)
	here, err := os.Getwd()
	require.NoError(t, err)
	requireGuestCompiles(t, Program{Package: "./testdata/surface", Dir: here}, "syscall", "os", "net", unixPackage)
}

func FuzzSurface(f *testing.F) {
	f.Add("package p\nconst (A = iota; B; E = Errno(1))\ntype T struct{ next *T; x [A]other.X }\nfunc F(a, b int, c ...T) (n int, err error)")
	f.Fuzz(func(t *testing.T, text string) {
		s := &surface{linux: scope{}, present: scope{}, emitted: map[string]bool{}}
		s.linux.read([]byte(text))
		s.generate()
		require.Contains(t, s.code.String(), "package syscall")
	})
}
