package pictures

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAPictureReportsOnlyTheMarksThatItHas(t *testing.T) {
	e := &Excerpt{Bars: []bar{{Class: "write fail"}}, Cells: []cell{{Class: "d-info d3"}}}
	for class, want := range map[string]bool{"write": true, "fail": true, "d-info": true, "read": false, "info": false} {
		require.Equal(t, want, e.Draws(class), class)
	}

	s := &Strips{Rows: []strip{{}, {Bars: []stripBar{{Class: "cut"}}}}}
	require.True(t, s.Draws("cut"))
	require.False(t, s.Draws("half"))
}
