//go:build !wasip1

package realworld

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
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
		require.Equal(t, want, intendedStatus(&harness.Crash{Status: segvStatus, MayBeAbort: true}, []byte(log)), log)
	}

	underInit := &harness.Crash{Status: segvStatus}
	require.Equal(t, segvStatus, intendedStatus(underInit, []byte("got signal 6")))
}

func TestOnlyTheSegmentationFaultOfProcessOneMayBeAnAbort(t *testing.T) {
	require.True(t, mayBeAbort(segvStatus, "/usr/sbin/mariadbd"))
	require.True(t, mayBeAbort(segvStatus, ""), "the program is unknown")

	require.False(t, mayBeAbort(segvStatus, "tini"))
	require.False(t, mayBeAbort(segvStatus, "/usr/bin/tini-static"))
	require.False(t, mayBeAbort(statusKilled, "/usr/sbin/mariadbd"))
}
