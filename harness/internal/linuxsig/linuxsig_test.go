package linuxsig

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestStopSignal(t *testing.T) {
	for text, want := range map[string]Signal{"": 15, "SIGINT": 2, "quit": 3, "15": 15, "SIGWINCH": 28, "SIGSYS": 31, "SIGRTMIN+3": 37, "RTMAX-1": 63, "0": 0, "32": 0, "SIGNONE": 0} {
		got, err := ParseStop(text)
		require.Equal(t, want, got, text)
		require.Equal(t, want == 0, err != nil, text)
	}
}

func TestCrashed(t *testing.T) {
	const quit Signal = 3
	for _, c := range []struct {
		sent   Signal
		status int
		log    string
		want   bool
	}{
		{quit, 2, "serving\nSIGQUIT: quit\nPC=0x1 m=0\n\ngoroutine 1 [select]:\n", false},
		{quit, 2, "SIGQUIT: stopping\npanic: close of closed channel\n", true},
		{quit, 2, "SIGABRT: abort\n", true},
		{Term, 2, "SIGQUIT: quit\n", true},
		{Term, 2, "SIGTERM: stopping\n", false},
		{Term, 1, "panic: recovered\n", false},
	} {
		require.Equal(t, c.want, c.sent.Crashed(c.status, c.log), c.log)
	}
}
