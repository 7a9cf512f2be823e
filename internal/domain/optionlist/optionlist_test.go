package optionlist

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestParse(t *testing.T) {
	list, err := Parse("collect, snapshots = 10,empty=")
	require.NoError(t, err)
	require.Equal(t, List{{Name: "collect"}, {"snapshots", "10", true}, {"empty", "", true}}, list)
	_, err = Parse("a,,b")
	require.ErrorContains(t, err, "extra comma")
}

func FuzzParse(f *testing.F) {
	f.Add("collect, snapshots = 10,empty=")
	f.Fuzz(func(t *testing.T, text string) {
		if list, err := Parse(text); err == nil {
			again, err := Parse(list.String())
			require.NoError(t, err)
			require.Equal(t, list, again)
		}
	})
}
