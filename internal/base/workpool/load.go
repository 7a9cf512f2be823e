package workpool

import (
	"fmt"
	"os"
	"runtime"
	"strings"
)

const (
	// mostBusy is the share of the processors that jobs may use on average. The rest is for their peaks.
	mostBusy = 0.7
	// memoryReserve is how many times the memory of an average job must be available to start another.
	memoryReserve = 3
)

// usage is a reading of the machine's counters. It is zero if they are not available.
type usage struct {
	busy, total float64 // processor time since boot; waiting for a disk counts as busy
	processors  int
	available   float64 // memory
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

// loadGate attributes all load of the machine to the running jobs, which errs towards fewer of them.
type loadGate struct {
	read            func() usage
	capacity        float64 // processors that this process may use
	first, previous usage
	// Sums over all measurements. Their ratio is the average load of a job, which a quiet second understates.
	load, jobs float64
}

// ByLoad returns a gate that admits jobs while the machine has processors and memory to spare. Outside Linux it
// admits none, so that jobs run one at a time.
func ByLoad() Gate {
	return &loadGate{read: readUsage, capacity: float64(runtime.GOMAXPROCS(0)), first: readUsage()}
}

func (g *loadGate) Reset() { g.previous = g.read() }

func (g *loadGate) Admits(running int) bool {
	before, now, jobs := g.previous, g.read(), float64(running)
	g.previous = now
	if now.total <= before.total {
		return false
	}
	load := (now.busy - before.busy) / (now.total - before.total) * float64(now.processors)
	g.load += load
	g.jobs += jobs
	average := g.load / g.jobs
	expected := max(load, jobs*average) + average
	memoryPerJob := (g.first.available - now.available) / jobs
	return expected <= mostBusy*g.capacity && now.available >= memoryReserve*memoryPerJob
}
