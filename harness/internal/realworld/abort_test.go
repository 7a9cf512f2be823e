//go:build !wasip1

package realworld

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAbortOfProcessOneIsNoSegmentationFault(t *testing.T) {
	for log, want := range map[string]int{
		"mariadbd got signal 6 ;\nFatal signal 11 while backtracing": abortStatus,
		"Redis 7.0.15 crashed by signal: 6, si_code: -6":             abortStatus,
		"*** SIGABRT received by PID 1":                              abortStatus,
		"mariadbd got signal 11 ;":                                   segvStatus,
		"handler for signal 64 installed":                            segvStatus,
		"":                                                           segvStatus,
	} {
		require.Equal(t, want, intendedStatus(segvStatus, []byte(log)), log)
	}

	const killed = 137
	require.Equal(t, killed, intendedStatus(killed, []byte("got signal 6")))
}

func TestWhichSegmentationFaultsMayBeAborts(t *testing.T) {
	require.True(t, mayBeAbort(segvStatus, "/usr/sbin/mariadbd", nil))
	require.True(t, mayBeAbort(segvStatus, "", nil), "the program is unknown")
	require.True(t, mayBeAbort(segvStatus, "tini", []byte("got signal 6 ;\nFatal signal 11 while backtracing")))

	require.False(t, mayBeAbort(segvStatus, "tini", nil))
	require.False(t, mayBeAbort(segvStatus, "/usr/bin/tini-static", []byte("got signal 11 ;")))
	require.False(t, mayBeAbort(statusKilled, "/usr/sbin/mariadbd", nil))
}
