package accepted

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/domain/failure"
)

func TestMistakes(t *testing.T) {
	const valid = "- {failure: x, claims: [converges], reason: r}\n"
	for text, want := range map[string]string{
		"- {failure: x, expires: 2027-01-01}":                           "expires",
		"- {claims: [converges], reason: r}":                            "give failure",
		"- {failure: x, reason: r}":                                     "claims is missing",
		"- {failure: x, claims: [converges]}":                           "reason is missing",
		"- {failure: x, claims: [converge], reason: r}":                 "unknown claim",
		"- {failure: x, claims: [converges], reason: r, until: 1.2.27}": "is not a date",
		"- {failure: x, claims: [converges], reason: r, needs: [kill]}": "no ingredient",
		"- {failure: x, claims: converges, reason: r}":                  "expected a list",
		"- reason: {" + strings.Repeat("a,", 1000) + "}":                "too many keys",
	} {
		_, err := Parse([]byte(valid + text))
		require.ErrorContains(t, err, want)
		require.Regexp(t, `line 2:`, err.Error())
	}
}

func TestLimits(t *testing.T) {
	for want, text := range map[string]string{
		"more than 1 MiB": strings.Repeat("\n", maxSize+1),
		"too many keys":   "[]\n---\n- reason: {" + strings.Repeat("a,", 1000) + "}",
		"expected a list": strings.Repeat("- oops\n", 1000),
	} {
		path := filepath.Join(t.TempDir(), File)
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		_, err := Read(path)
		require.ErrorContains(t, err, want)
		require.Less(t, len(err.Error()), 1000)
	}
}

func FuzzAccepted(f *testing.F) {
	f.Add("\ufeff- failure: x\r\n  claims: [converges]\r\n  reason: r\r\n  until: 2027-01-01\r\n")
	f.Add("-\n- &a {message: m, claims: [no-crash], reason: r}\n- *a\n")
	f.Fuzz(func(t *testing.T, text string) {
		all, _ := Parse([]byte(text))
		for _, e := range all {
			entries, _ := List{e}.Accepting(Failure{Name: e.Failure, Kinds: []failure.Kind{{Detail: e.Message}}}, "")
			require.Empty(t, entries, "a failed run is never accepted")
			require.NotEmpty(t, e.Reason)
			require.Positive(t, e.Line)
		}
	})
}
