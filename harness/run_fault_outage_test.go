package harness

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAnOutageExcusesOnlyARefusalToStart(t *testing.T) {
	for name, tc := range map[string]struct {
		crash   Crash
		excused bool
	}{
		"an exit":              {Crash{Log: "no primary view\n"}, true},
		"an exception":         {Crash{Log: "Traceback (most recent call last):\nConnectionRefusedError\n"}, true},
		"an abort":             {Crash{Signal: 6}, true},
		"a segmentation fault": {Crash{Signal: 11}, false},
		"a panic":              {Crash{Panicked: true}, false},
	} {
		require.Equal(t, tc.excused, mayLackCluster(tc.crash), name)
	}
}
