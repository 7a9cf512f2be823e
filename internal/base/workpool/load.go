package workpool

import (
	"fmt"
	"os"
	"runtime"
	"strings"
)

const (
	// mostBusy is the share of the processors above which no job is added. The next job is not included, because
	// on two processors the restarts of one cluster would then exclude a second.
	mostBusy = 0.85
	// decay is the weight that the earlier measurements keep at each new one.
	decay = 0.9
	// memoryReserve is how many times the memory of an average job must be available to start another.
	memoryReserve = 3
)

// usage is a reading of the machine's counters. It is zero if they are not available.
type usage struct {
	busy, total float64 // processor time since boot, in ticks; waiting for a disk counts as busy
	processors  int
	available   float64 // memory, in KiB
}

func readUsage() usage {
	stat, _ := os.ReadFile("/proc/stat")
	memory, _ := os.ReadFile("/proc/meminfo")
	return parseUsage(string(stat), string(memory))
}

func parseUsage(stat, memory string) usage {
	var user, nice, system, idle, disk, irq, softIRQ, stolen, available uint64
	_, statErr := fmt.Sscanf(stat, "cpu %d %d %d %d %d %d %d %d",
		&user, &nice, &system, &idle, &disk, &irq, &softIRQ, &stolen)
	_, line, _ := strings.Cut(memory, "MemAvailable:")
	_, memoryErr := fmt.Sscan(line, &available)
	if statErr != nil || memoryErr != nil {
		return usage{}
	}
	busy := float64(user + nice + system + disk + irq + softIRQ + stolen)
	return usage{
		busy: busy, total: busy + float64(idle),
		processors: strings.Count(stat, "\ncpu"), available: float64(available),
	}
}

// loadMeter attributes all load of the machine to the running jobs, which errs towards fewer of them.
type loadMeter struct {
	read            func() usage
	capacity        float64 // processors that this process may use
	first, previous usage
	// Weighted sums of the measurements. Their ratio is the average load of a job, which a quiet second understates.
	load, jobs float64
}

// ByLoad returns a meter that admits jobs while the machine has processors and memory to spare. Outside Linux it
// admits none, so that jobs run one at a time. In a container, the jobs must also fit its limits.
func ByLoad() Meter {
	return byLoad(readUsage, cgroup{os.DirFS("/sys/fs/cgroup")}, runtime.GOMAXPROCS(0), runtime.NumCPU())
}

func byLoad(read func() usage, group cgroup, maxProcs, processors int) Meter {
	host := loadMeter{read: read, capacity: float64(maxProcs), first: read()}
	container := host
	container.read = func() usage { return group.usage(read()) }
	container.first = container.read()
	if quota := group.quota(); quota > 0 { // GOMAXPROCS then follows the quota, which does not limit the host
		host.capacity = float64(processors)
		container.capacity = min(container.capacity, quota)
	}
	return &machineMeter{host, container}
}

// machineMeter watches the host as well as the container, because a job may start containers beside this one.
type machineMeter struct{ host, container loadMeter }

func (g *machineMeter) Reset() {
	g.host.Reset()
	g.container.Reset()
}

func (g *machineMeter) Admits(running int) bool {
	fitsHost := g.host.Admits(running)
	fitsContainer := g.container.Admits(running)
	return fitsHost && fitsContainer
}

func (g *loadMeter) Reset() { g.previous = g.read() }

func (g *loadMeter) Admits(running int) bool {
	before, now, jobs := g.previous, g.read(), float64(running)
	g.previous = now
	if now.total <= before.total {
		return false
	}
	load := (now.busy - before.busy) / (now.total - before.total) * float64(now.processors)
	g.load = decay*g.load + load
	g.jobs = decay*g.jobs + jobs
	average := g.load / g.jobs
	expected := max(load, jobs*average)
	memoryPerJob := (g.first.available - now.available) / jobs
	return expected <= mostBusy*g.capacity && now.available >= memoryReserve*memoryPerJob
}
