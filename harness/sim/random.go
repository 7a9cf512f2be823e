package sim

import "github.com/assay-chaos/assay/harness/internal/random"

// purpose separates the streams of random numbers. Each thing that is drawn
// has its own stream, so that one more fault, or one more message on another
// link, does not shift the draws of the rest.
type purpose uint64

const (
	forLink   purpose = iota + 1 // delays and loss from one node to another
	forClient                    // delays between clients and a node
	forProbe                     // World.Probe
	forSync                      // how long syncs take
	forPower                     // what a loss of power leaves on a disk
	forBoot                      // how long a restart takes
	forNode                      // Host.Rand
	forRot                       // what a bad disk spoils
	forDisk                      // World.ProbeDisk
	forTrial                     // what it leaves of Disk.trial
	forImpair                    // what a bad link does
)

// seedStreams starts every random stream from Config.Seed.
func (w *World) seedStreams() {
	seed, nodes := w.cfg.Seed, w.cfg.Nodes
	w.probeRand = random.Stream(seed, forProbe, 0, 0)
	for from := range w.machines {
		for to := range w.machines {
			name := uint64(from*nodes + to)
			if max(from, to) >= nodes { // spares do not shift the draws of the others
				name = uint64(1)<<32 | uint64(from)<<16 | uint64(to)
			}
			w.links[w.linkIndex(from, to)].rand = random.Stream(seed, forLink, name, 0)
		}
	}
	for i := range w.links {
		w.links[i].bad.Reseed(random.Stream(seed, forImpair, uint64(i), uint64(w.Now())))
	}
	for i := range w.machines {
		m, d, id := &w.machines[i], &w.machines[i].disk, uint64(i)
		m.bootRand = random.Stream(seed, forBoot, id, 0)
		m.toRand = random.Stream(seed, forClient, id, 0)
		m.fromRand = random.Stream(seed, forClient, id, 1)
		m.seedNode()
		d.syncRand = random.Stream(seed, forSync, id, 0)
		d.rand = random.Stream(seed, forPower, id, 0)
		d.rotRand = random.Stream(seed, forRot, id, 0)
		d.probeRand = random.Stream(seed, forDisk, id, 0)
		d.trialRand = random.Stream(seed, forTrial, id, 0)
	}
}

// seedNode starts the stream behind Host.Rand for the present incarnation.
func (m *machine) seedNode() {
	m.nodeRand = random.Stream(m.w.cfg.Seed, forNode, uint64(m.id), uint64(m.inc))
}
