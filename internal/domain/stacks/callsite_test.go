package stacks

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCallSite(t *testing.T) {
	origins := map[string]Origin{"os": Standard, "main": Own}
	for stack, want := range map[string]string{
		"os.Write main.write main.put":                             "main.write main.put",
		"os.Write db.Write db.flush db.Save db.Put db.Do main.put": "db.Save db.Put main.put",
		"os.Exit zap.Write zap.Fatal main.load":                    "main.load",
		"":                                                         "",
	} {
		var s Stack
		for _, function := range strings.Fields(stack) {
			pkg, _, _ := strings.Cut(function, ".")
			s = append(s, Frame{Function: function, Origin: origins[pkg]})
		}
		var got []string
		for _, f := range s.CallSite() {
			got = append(got, f.Function)
		}
		require.Equal(t, want, strings.Join(got, " "))
	}
}
