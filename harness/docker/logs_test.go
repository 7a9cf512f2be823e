//go:build !wasip1

package docker

import (
	"bytes"
	"testing"
	"time"

	"github.com/docker/docker/pkg/stdcopy"
	"github.com/stretchr/testify/require"
)

func TestEngineLog(t *testing.T) {
	var stream bytes.Buffer
	for _, message := range []string{
		"1970-01-01T00:00:05.000000001Z a long ",
		"1970-01-01T00:00:05.000000001Z line\n",
		"1970-01-01T01:00:07.5+01:00 \n",
		"1970-01-01T00:00:06Z from the other output\n",
		"no time",
	} {
		_, err := stdcopy.NewStdWriter(&stream, stdcopy.Stdout).Write([]byte(message))
		require.NoError(t, err)
	}
	var log engineLog
	_, err := stdcopy.StdCopy(&log, &log, &stream)
	require.NoError(t, err)
	require.Equal(t, "5.000000001 a long line\n7.500000000 \n7.500000000 from the other output\n7.500000000 no time",
		string(log.text))
}

func TestLeadOfARemoteEngine(t *testing.T) {
	asked := time.Unix(100, 0)
	answered := asked.Add(2 * time.Second)
	require.Zero(t, leadOf(asked.Add(time.Millisecond), asked, answered))
	require.Equal(t, 9*time.Second, leadOf(time.Unix(110, 0), asked, answered))
	require.Equal(t, -11*time.Second, leadOf(time.Unix(90, 0), asked, answered))
}
