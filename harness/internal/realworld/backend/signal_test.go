package backend

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestStopSignal(t *testing.T) {
	for text, want := range map[string]Signal{"": 15, "SIGINT": 2, "quit": 3, "15": 15, "SIGWINCH": 28, "SIGSYS": 31, "SIGRTMIN+3": 37, "RTMAX-1": 63, "0": 0, "32": 0, "SIGNONE": 0} {
		got, err := ParseStopSignal(text)
		require.Equal(t, want, got, text)
		require.Equal(t, want == 0, err != nil, text)
	}
}
