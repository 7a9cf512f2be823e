package valueform

import (
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
)

func TestOnlyBinaryValuesAreInvalidText(t *testing.T) {
	require.True(t, utf8.ValidString(Prefix("k"+Control.Suffix())))
	require.Contains(t, Prefix("k"+Control.Suffix()), "\n")
	require.False(t, utf8.ValidString(Prefix("k"+Binary.Suffix())))
}

func FuzzParse(f *testing.F) {
	f.Add("empty, binary", "12")
	f.Add("emtpy", "")
	f.Fuzz(func(t *testing.T, list, number string) {
		forms, err := Parse(list)
		if err != nil {
			require.Empty(t, forms)
		}

		for _, form := range forms {
			key := "k" + form.Suffix()
			require.True(t, form.Has(key))
			require.Equal(t, "1"+number, Plain(key, Prefix(key)+"1"+number))
		}
	})
}
