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
		"an exit":               {Crash{Log: "no primary view\n"}, true},
		"an exception":          {Crash{Log: "Traceback (most recent call last):\nConnectionRefusedError\n"}, true},
		"an abort":              {Crash{Signal: 6}, true},
		"an abort of process 1": {Crash{Signal: 11, Log: "[ERROR] WSREP: failed to reach primary view\n"}, true},
		"a silent abort of it":  {Crash{Signal: 11, Log: "listening on port 80\n"}, true},
		"a bus error":           {Crash{Signal: 7, Log: "[ERROR] no cluster\n"}, false},
		"a panic":               {Crash{Panicked: true}, false},
	} {
		require.Equal(t, tc.excused, mayLackCluster(tc.crash), name)
	}
}
