package machine

import (
	"encoding/binary"

	"github.com/assay-chaos/assay/harness/internal/random"
)

// Reseed replaces Config.Seed, and restarts every random stream from it.
func (c *Cluster) Reseed(seed uint64) {
	c.cfg.Seed = seed
	for _, m := range c.machines {
		m.probeRand = random.Stream(seed, forProbe, uint64(m.index), 0)
		m.seedDisk()
		if m.process != nil {
			m.process.rand.Seed(m.processSeed())
		}
	}
	for i := range c.links {
		l := &c.links[i]
		from, to := uint64(l.from.index), uint64(l.to.index)
		l.rand = random.Stream(seed, forLink, from, to)
		l.bad.Reseed(random.Stream(seed, forImpair, from<<16|to, uint64(c.clock.Now())))
	}
}

// seedDisk starts the random streams of the machine's present disk.
func (m *Machine) seedDisk() {
	d, seed, id, n := m.disk, m.c.cfg.Seed, uint64(m.index), uint64(m.disks-1)
	d.power = random.Stream(seed, forPower, id, n)
	d.trial = random.Stream(seed, forTrial, id, n)
	d.rot = random.Stream(seed, forRot, id, n)
	d.sync = random.Stream(seed, forSync, id, n)
	d.probe = random.Stream(seed, forDisk, id, n)
}

// processSeed returns the seed of the random bytes that the machine's latest process reads.
func (m *Machine) processSeed() (seed [32]byte) {
	r := random.Stream(m.c.cfg.Seed, forProcess, uint64(m.index), uint64(m.starts))
	for i := 0; i < len(seed); i += 8 {
		binary.LittleEndian.PutUint64(seed[i:], r.Uint64())
	}
	return seed
}
