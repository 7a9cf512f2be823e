package harness

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAnOutageExcusesOnlyARefusalToStart(t *testing.T) {
	const stacks = "\nPC=0x1 m=0 sigcode=0\n\ngoroutine 1 [running]:\n"

	for name, tc := range map[string]struct {
		crash   Crash
		excused bool
	}{
		"an exit":                        {Crash{Log: "no primary view\n"}, true},
		"an exception":                   {Crash{Log: "Traceback (most recent call last):\nConnectionRefusedError\n"}, true},
		"an abort":                       {Crash{Signal: 6}, true},
		"an abort of process 1":          {Crash{Signal: 11, MayBeAbort: true}, true},
		"an abort of process 1 on arm64": {Crash{Signal: 5}, true},
		"an abort in a Go program":       {Crash{Status: 2, Log: "SIGABRT: abort" + stacks}, true},
		"a kill by the action":           {Crash{Signal: 9}, true},
		"a segmentation fault":           {Crash{Signal: 11}, false},
		"the same in a Go program":       {Crash{Status: 2, Log: "SIGSEGV: segmentation violation" + stacks}, false},
		"a bus error":                    {Crash{Signal: 7, Log: "[ERROR] no cluster\n"}, false},
		"a panic":                        {Crash{Panicked: true}, false},
	} {
		require.Equal(t, tc.excused, mayLackCluster(tc.crash), name)
	}
}
