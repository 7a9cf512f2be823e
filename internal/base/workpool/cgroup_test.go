package workpool

import (
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

// limitedGroup returns the files of a group with 2 processors and 1000 MiB.
func limitedGroup(version, milliseconds, usedMiB, cacheMiB int) fstest.MapFS {
	file := func(words ...any) *fstest.MapFile { return &fstest.MapFile{Data: fmt.Appendln(nil, words...)} }
	if version == 2 {
		return fstest.MapFS{
			"cpu.max":        file(200000, 100000),
			"cpu.stat":       file("usage_usec", milliseconds*1000),
			"memory.max":     file(1000 << 20),
			"memory.current": file(usedMiB << 20),
			"memory.stat":    file("anon 1\ninactive_file", cacheMiB<<20),
		}
	}
	return fstest.MapFS{
		"cpu/cpu.cfs_quota_us":         file(200000),
		"cpu/cpu.cfs_period_us":        file(100000),
		"cpuacct/cpuacct.usage":        file(int64(milliseconds) * 1e6),
		"memory/memory.limit_in_bytes": file(1000 << 20),
		"memory/memory.usage_in_bytes": file(usedMiB << 20),
		"memory/memory.stat":           file("inactive_file 0\ntotal_inactive_file", cacheMiB<<20),
	}
}

func TestLoadInAContainer(t *testing.T) {
	for name, c := range map[string]struct {
		hostLoad                  float64 // of 16 processors
		milliseconds, used, cache int
		want                      bool
	}{
		"other work on the host": {4, 300, 100, 0, true},
		"a busy host":            {14, 300, 100, 0, false},
		"a busy container":       {4, 1800, 100, 0, false},
		"little memory":          {4, 300, 600, 0, false},
		"reclaimable memory":     {4, 300, 600, 500, true},
	} {
		for _, version := range []int{1, 2} {
			host := usage{processors: 16, available: 64 << 20}
			files := limitedGroup(version, 1, 0, 0)
			gate := byLoad(func() usage { return host }, cgroup{&files}, 2, 16)
			gate.Reset()
			host.busy, host.total = c.hostLoad*ticksPerSecond, 16*ticksPerSecond
			files = limitedGroup(version, c.milliseconds, c.used, c.cache)
			require.Equal(t, c.want, gate.Admits(1), "%s, version %d", name, version)
		}
	}
}

func FuzzCgroup(f *testing.F) {
	group := func(limit, stat string) cgroup {
		l, s := &fstest.MapFile{Data: []byte(limit)}, &fstest.MapFile{Data: []byte(stat)}
		return cgroup{fstest.MapFS{"cpu.max": l, "memory.max": l, "cpu.stat": s, "memory.stat": s, "memory.current": s}}
	}
	host := usage{busy: 1, total: 2, processors: 3, available: 4}
	for _, unlimited := range []string{"", "max 100000", "-1 100000"} {
		require.Equal(f, host, group(unlimited, "usage_usec 7").usage(host))
	}
	f.Add("50000 100000", "usage_usec 7\ninactive_file")
	f.Fuzz(func(t *testing.T, limit, stat string) {
		c := group(limit, stat)
		require.Positive(t, c.memoryLimit("0::/"+stat))
		u := c.usage(host)
		require.GreaterOrEqual(t, min(c.quota(), u.busy, u.available), 0.0)
	})
}
