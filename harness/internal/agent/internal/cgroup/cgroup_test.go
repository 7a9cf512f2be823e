package cgroup

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// An engine has one version of control groups. Here both are plain files, of the forms that the
// kernel documents.
func TestVersions(t *testing.T) {
	type files map[string]string
	const hybrid, unified = "4:memory:/n\n2:cpu,cpuacct:/n\n0::/other\n", "0::/n\n"
	cpu, memory := harness.Limit{Of: harness.CPU, Share: 0.05}, harness.Limit{Of: harness.Memory, Share: 0.5}
	throttled, killed := harness.Pressure{Hits: 3, Throttled: time.Millisecond}, harness.Pressure{Hits: 3, OOMKills: 1, Bytes: 1 << 20}
	for name, c := range map[string]struct {
		membership, dir string
		limit           harness.Limit
		before, later   files
		set             string
		want            harness.Pressure
	}{
		"cpu 1, with a lower quota of its own": {hybrid, "cpu/n", cpu,
			files{"cpu.cfs_quota_us": "2000", "cpu.cfs_period_us": "100000", "cpu.stat": "nr_throttled 1\nthrottled_time 0"},
			files{"cpu.stat": "nr_throttled 4\nthrottled_time 1000000"}, "2000", throttled},
		"cpu 2": {unified, "n", cpu,
			files{"cpu.max": "max 50000", "cpu.stat": "usage_usec 9\nnr_throttled 1\nthrottled_usec 0"},
			files{"cpu.stat": "usage_usec 9\nnr_throttled 4\nthrottled_usec 1000"}, "2500 50000", throttled},
		"memory 1": {hybrid, "memory/n", memory,
			files{"memory.limit_in_bytes": "9223372036854771712", "memory.usage_in_bytes": "2097200", "memory.failcnt": "1", "memory.oom_control": "oom_kill_disable 0\noom_kill 0"},
			files{"memory.failcnt": "4", "memory.oom_control": "oom_kill_disable 0\noom_kill 1"}, "1048576", killed},
		"memory 2": {unified, "n", memory,
			files{"memory.max": "max", "memory.current": "2097200", "memory.events": "high 0\nmax 1\noom 0\noom_kill 0"},
			files{"memory.events": "high 0\nmax 4\noom 2\noom_kill 1"}, "1048576", killed},
	} {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			put := func(dir string, all files) {
				require.NoError(t, os.MkdirAll(filepath.Join(root, dir), 0o755))
				for name, text := range all {
					require.NoError(t, os.WriteFile(filepath.Join(root, dir, name), []byte(text+"\n"), 0o644))
				}
			}
			put("", files{"cgroup": c.membership})
			g, err := Of(root, filepath.Join(root, "cgroup"), c.limit.Of)
			require.NoError(t, err)
			require.Error(t, g.Try(), "the controller is not enabled")
			put(c.dir, c.before)
			require.NoError(t, g.Try())

			l, err := g.Limit(c.limit)
			require.NoError(t, err)
			require.NoError(t, g.check(c.set))
			put(c.dir, c.later)
			got, err := l.Pressure()
			require.NoError(t, err)
			require.Equal(t, c.want, got)

			put(c.dir, files{g.limit: "7"})
			_, err = l.Pressure()
			require.ErrorContains(t, err, "is 7, but was set to")
			require.NoError(t, l.Lift())
			require.NoError(t, g.check(c.before[g.limit]))
		})
	}
}
