package workpool

import (
	"cmp"
	"io/fs"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"
)

// ticksPerSecond is the unit of /proc/stat.
const ticksPerSecond = 100

// cgroup reads the root of a cgroup file system, which in a container is the container's own group.
// It tries the files of version 2, and then those of version 1.
type cgroup struct{ files fs.FS }

// quota returns how many processors the group may use, or 0 if it has no limit.
func (c cgroup) quota() float64 {
	allowed := cmp.Or(c.field("cpu.max", 0), c.field("cpu/cpu.cfs_quota_us", 0))
	period := cmp.Or(c.field("cpu.max", 1), c.field("cpu/cpu.cfs_period_us", 0))
	if period == 0 {
		return 0
	}
	return allowed / period
}

// usage returns the host's usage, with the group's own counters for each resource that the group limits.
func (c cgroup) usage(host usage) usage {
	u := host
	seconds := cmp.Or(c.named("cpu.stat", "usage_usec")/1e6, c.field("cpuacct/cpuacct.usage", 0)/1e9)
	if seconds > 0 && c.quota() > 0 {
		u.busy = seconds * ticksPerSecond
	}
	limit := c.memoryLimitOf(".")
	if limit > 0 {
		used := cmp.Or(c.field("memory.current", 0), c.field("memory/memory.usage_in_bytes", 0))
		cache := cmp.Or(c.named("memory.stat", "inactive_file"), c.named("memory/memory.stat", "total_inactive_file"))
		u.available = max(0, limit-used+cache) / 1024
	}
	return u
}

// memoryLimit returns the lowest limit in bytes of a process's group and its ancestors, or infinity. The membership has
// the form of /proc/self/cgroup.
func (c cgroup) memoryLimit(membership string) float64 {
	lowest := math.Inf(1)
	for line := range strings.Lines(membership) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(fields) < 3 || (fields[1] != "" && fields[1] != "memory") {
			continue
		}

		dir := "."
		for name := range strings.SplitSeq(fields[2], "/") { // The first name is empty, and stands for the root.
			dir = path.Join(dir, name)
			lowest = min(lowest, cmp.Or(c.memoryLimitOf(dir), lowest))
		}
	}
	return lowest
}

// memoryLimitOf returns the limit of one group in bytes, or 0.
func (c cgroup) memoryLimitOf(dir string) float64 {
	return cmp.Or(c.field(path.Join(dir, "memory.max"), 0), c.field(path.Join("memory", dir, "memory.limit_in_bytes"), 0))
}

// field returns the number at a position in a file.
func (c cgroup) field(file string, i int) float64 { return numberAt(c.words(file), i) }

// named returns the number that follows a name in a file.
func (c cgroup) named(file, name string) float64 {
	words := c.words(file)
	i := slices.Index(words, name)
	if i < 0 {
		return 0
	}
	return numberAt(words, i+1)
}

func (c cgroup) words(file string) []string {
	text, _ := fs.ReadFile(c.files, file) // the files of the other version are missing
	return strings.Fields(string(text))
}

// numberAt returns 0 for a missing word, and for "max" and "-1", which mean that there is no limit.
func numberAt(words []string, i int) float64 {
	if i >= len(words) {
		return 0
	}
	n, _ := strconv.ParseUint(words[i], 10, 64)
	return float64(n)
}
