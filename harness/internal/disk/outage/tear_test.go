package outage

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestATearPrecedesTheLastChange(t *testing.T) {
	const written = "abcdefghij"
	e := Extent{Offset: 2, Length: len(written), Sector: 4}
	for old, want := range map[string]int{"": 6, "abcdefg": 6, "abcdef-hij": 6, "abcde-ghij": 2, "-bcdefghij": 0} {
		require.Equal(t, want, e.BeforeLastChange([]byte(old), []byte(written)), old)
	}
}
