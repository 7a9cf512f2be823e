package debian

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const database = `installed;kv-2;kv 2.0;no;;libc:any (>= 2),kv-tools (= 2.0), absent | jre, removed
 /.
 /kv
installed;kv-tools;kv 2.0;no;;,kv-2
 /tools
installed;libc;libc 1;no;;,
 /libc
installed;jdk;jdk 1;no;jre (= 17), other;,libgl1
 /jdk
installed;libgl1;gl 1;no;;,
 /gl
config-files;removed;removed 1;no;;,
 /removed
installed;sed;sed 1;yes;;,
 /sed
installed;app;app 1;no;;,kv-2
 /app
`

func TestDependencies(t *testing.T) {
	in, err := divide(parseEntries(database), []string{"kv-*"})
	require.NoError(t, err)
	require.Equal(t, Installation{
		Named: []string{"/kv"}, Siblings: []string{"kv-tools"}, SiblingFiles: []string{"/tools"},
		Needed: []string{"/libc", "/jdk", "/sed"}, Unrelated: []string{"/gl", "/app"},
	}, in)

	_, err = divide(parseEntries(database), []string{"kv-2", "removed"})
	require.ErrorContains(t, err, "the package removed is not installed")
}

func FuzzParseEntries(f *testing.F) {
	f.Add(database)
	f.Fuzz(func(t *testing.T, text string) {
		all := parseEntries(text)
		for e := range dependencies(all, all) {
			require.NoError(t, CheckNames([]string{e.name}))
			require.NotContains(t, e.depends, "")
			for _, name := range e.files {
				require.True(t, strings.HasPrefix(name, "/"))
			}
		}
	})
}
