package quorum

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRules(t *testing.T) {
	sizes := []Sizes{{3, 1, 1}, {3, 1, 2}, {3, 2, 2}, {4, 4, 2}}
	for text, want := range map[string][]bool{
		"r + w > n":                        {false, false, true, true},
		"R+W\n>=\u00a0N":                   {false, true, true, true},
		"w > n / 2":                        {false, true, true, false},
		"w >= quorum":                      {false, true, true, false},
		"r == all || r == one && w != 1":   {false, true, false, true},
		"(r == all || r == one) && w <= 1": {true, false, false, false},
		"n - 2 * w < 0":                    {false, true, true, false},
	} {
		rule, err := ParseRule(text)
		require.NoError(t, err)
		for i, q := range sizes {
			assert.Equal(t, want[i], rule(q), "%s for %s", text, q)
		}
	}
}

var invalidRules = map[string]string{
	"":                        "write a comparison",
	"r + w >":                 "write a comparison",
	"r = n":                   "==",
	"r > 1 and w > 1":         "&&",
	"w >= n // 2":             "write a comparison",
	"r + w":                   `"r + w" is not a comparison`,
	"1 < r < n":               `"1 < r" cannot be used as a whole number`,
	"w > n * 0.5":             `"0.5" cannot be used`,
	"r + w > m":               `unknown name "m"`,
	"n / (r - 1) > 1":         `divides by "(r - 1)"`,
	"n / 0 > 1":               `divides by "0"`,
	"r > n":                   "false for every N, R and W",
	strings.Repeat("(", 1000): "at most 200 characters",
}

func TestInvalidRules(t *testing.T) {
	for text, want := range invalidRules {
		_, err := ParseRule(text)
		assert.ErrorContains(t, err, want, text)
	}
}

// An accepted rule can be evaluated, and none of its text is ignored: an appended alternative takes effect.
func FuzzParseRule(f *testing.F) {
	f.Add("r + w > n && (w >= quorum || n / 2 < r * 3 - 1)")
	for text := range invalidRules {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		rule, err := ParseRule(text)
		if err != nil || len(text) > maxRuleLength/2 {
			return
		}
		wider, err := ParseRule(text + " || n == 5")
		require.NoError(t, err)
		require.True(t, wider(Sizes{5, 1, 1}))
		require.Equal(t, rule(Sizes{3, 2, 1}), wider(Sizes{3, 2, 1}))
	})
}

func FuzzParseDefaults(f *testing.F) {
	for _, text := range []string{"3/2/2", "all/one/quorum", "all/0/9", "quorum/1/1", "3/-2147483648/1"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if d, err := ParseDefaults(text); err == nil {
			require.NoError(t, d.For(Of(d.N, 2)).Check(MaxN))
		}
	})
}
