//go:build !wasip1

package realworld

import (
	"sync/atomic"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// compose connects the parts of a world. It starts nothing, and creates no resources.
func compose(name, run string, cfg Config, runtime backend.Runtime) *World {
	w := &World{RealExecutor: harness.NewRealExecutor(), unwatch: func() bool { return false }}
	daemon, _ := runtime.(backend.Daemon)
	adopter, _ := runtime.(backend.Adopter)
	w.cluster = cluster{
		cfg: cfg, name: name, exec: w.RealExecutor, runtime: runtime, daemon: daemon, traits: runtime.Traits(),
		adopter: adopter, run: run, prefix: cfg.Name + "-" + run, shared: cfg.Name + "-" + run,
		closed: make(chan struct{}),
	}
	cl, size := &w.cluster, cfg.Nodes+cfg.Spares

	w.losses = losses{now: w.Now, closed: &w.closing}
	w.agents = agents{cluster: cl, losses: &w.losses}
	w.reaper = reaper{cluster: cl, agents: &w.agents, losses: &w.losses, rtoMax: w.traits.RTOMax}
	w.watcher = watcher{cluster: cl, losses: &w.losses, byNode: map[int]*asked{}}
	w.images = images{cluster: cl}
	w.logs = logs{cluster: cl, losses: &w.losses, past: make([][]byte, size)}
	w.assertions = assertions{cluster: cl, logs: &w.logs, lost: make([]atomic.Pointer[error], size)}
	w.readiness = readiness{cluster: cl, logs: &w.logs, world: w}
	w.network = network{
		cluster: cl, agents: &w.agents,
		cuts: cuts{byID: map[string]cut{}}, silent: make([]bool, size),
		links:    linkAgents{byNode: make([]linkAgent, size)},
		wideArea: wideArea{receiver: w.network.lastingReceiver, address: w.network.endAddr},
	}
	w.clocks = clocks{cluster: cl, agents: &w.agents, losses: &w.losses, perNode: make(perNode[clock], size)}
	w.disks = disks{cluster: cl, agents: &w.agents, images: &w.images, losses: &w.losses}
	w.containers = containers{
		cluster: cl, assertions: &w.assertions, disks: &w.disks, images: &w.images, logs: &w.logs,
		hasDisk: make([]bool, size), failed: make(chan struct{}),
	}
	w.processAgents = processAgents{cluster: cl, agents: &w.agents}
	w.processes = processes{
		cluster: cl, agents: &w.agents, assertions: &w.assertions, clocks: &w.clocks, containers: &w.containers,
		diskFaults: &w.diskFaults, disks: &w.disks, limits: &w.limits, logs: &w.logs, network: &w.network,
		processAgents: &w.processAgents, watcher: &w.watcher,
		perNode: make(perNode[processLeases], size),
	}
	w.limits = limits{
		cluster: cl, processAgents: &w.processAgents, processes: &w.processes,
		perNode: make(perNode[limit], size),
	}
	w.diskFaults = diskFaults{
		cluster: cl, disks: &w.disks, network: &w.network, processes: &w.processes,
		perNode: seededDisks(cfg.Seed, size),
	}
	w.files = files{cluster: cl, diskFaults: &w.diskFaults, disks: &w.disks, logs: &w.logs}
	w.events = events{
		cluster: cl, diskFaults: &w.diskFaults, limits: &w.limits, losses: &w.losses, watcher: &w.watcher,
	}
	if adopter != nil {
		w.startup = &adoption{
			cluster: cl, agents: &w.agents, losses: &w.losses, network: &w.network, readiness: &w.readiness,
			reaper: &w.reaper, watcher: &w.watcher,
		}
		return w
	}
	w.startup = &startup{
		cluster: cl, agents: &w.agents, assertions: &w.assertions, containers: &w.containers, disks: &w.disks,
		images: &w.images, network: &w.network, processes: &w.processes, readiness: &w.readiness, reaper: &w.reaper,
	}
	return w
}
