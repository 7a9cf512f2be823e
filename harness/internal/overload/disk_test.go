package overload

import (
	"io"
	"os"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// slowLog takes the given times for its first syncs, and none for the others.
type slowLog struct {
	io.Writer

	syncs  []time.Duration
	closed atomic.Bool
}

func (l *slowLog) Sync() error {
	if len(l.syncs) > 0 {
		time.Sleep(l.syncs[0])
		l.syncs = l.syncs[1:]
	}
	return nil
}

func (l *slowLog) Close() error {
	l.closed.Store(true)
	return nil
}

func TestWatchMeasuresSlowSyncs(t *testing.T) {
	const ms = time.Millisecond

	// The first sync starts after 50 ms, and the meter looks at it every 20 ms.
	for name, c := range map[string]struct {
		syncs []time.Duration
		want  []harness.Overload
	}{
		"rotating disk": {[]time.Duration{45 * ms, 85 * ms, 65 * ms, 85 * ms}, nil},
		"one stall":     {[]time.Duration{415 * ms}, []harness.Overload{{To: 1e9, DiskStall: 410 * ms}}},
		"two stalls":    {[]time.Duration{155 * ms, 210 * ms}, []harness.Overload{{To: 1e9, DiskStall: 355 * ms}}},
		"outlasts the run": {[]time.Duration{time.Minute}, []harness.Overload{
			{To: 1e9, DiskStall: 950 * ms},
			{From: 1e9, To: 1510e6, DiskStall: 510 * ms},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				start := time.Now()
				log := &slowLog{Writer: io.Discard, syncs: c.syncs}
				stop := Watch(func() int64 { return int64(time.Since(start)) }, func() CPU { return CPU{} }, log)

				time.Sleep(1510 * ms)
				require.Equal(t, c.want, stop())

				time.Sleep(time.Minute)
				require.True(t, log.closed.Load())
			})
		})
	}
}

func TestLogLeavesNoFile(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the disk is measured only on Linux")
	}
	dir := t.TempDir()

	log := OpenLog(dir)
	require.NotNil(t, log)
	defer log.Close()
	require.NoError(t, new(diskProbe).sync(log, 0))

	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, left)

	require.Nil(t, OpenLog(filepath.Join(dir, "absent")))
}
