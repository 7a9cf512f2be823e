package sim

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/journal"
	"github.com/assay-chaos/assay/harness/internal/disk/outage"
)

// PowerOff implements [lifecycle.Machine]. It takes from the disk what was not synced, and notes
// what has become of it: of what the node had written, and of a trial, since a node that
// syncs everything has hardly ever something to lose.
func (m *machine) PowerOff(loss harness.PowerLoss) {
	m.off = true
	m.end()
	own, trial := m.disk.unsynced(), m.disk.trial()
	names := make([]string, len(own))
	for i, c := range own {
		names[i] = c.file.name
	}
	m.disk.ledger.LosePower()
	m.disk.losePower(loss)
	m.felt.Unsynced += uint64(len(own))
	m.felt.Lost += gone(own)
	for i, c := range own {
		missing := c.missing()
		m.felt.LostBytes += missing
		m.disk.ledger.Lose(names[i], missing)
	}
	if len(trial) > 0 && gone(trial) == 0 {
		m.spared++
	}
	m.w.trace(Event{Kind: EventPower, Node: m.id, Peer: -1, ID: uint64(m.inc)})
}

// unsynced returns the appends that a loss of power could take away now.
func (d *Disk) unsynced() []change {
	d.writeBack()
	return appendsOf(d.journal.Pending())
}

// appendsOf returns the changes that added bytes to a file.
func appendsOf(entries []journal.Entry[change]) (appends []change) {
	for _, e := range entries {
		if len(e.Change.added) > 0 {
			appends = append(appends, e.Change)
		}
	}
	return appends
}

// gone counts the appends that are no longer readable. It inspects the files, so it is evidence of the loss.
func gone(appends []change) (n uint64) {
	for _, c := range appends {
		if c.missing() > 0 {
			n++
		}
	}
	return n
}

// missing counts the bytes of an append that cannot be read any more.
func (c change) missing() uint64 {
	from, now := c.prev.size(), c.file.data
	return outage.Missing(c.added, now.part(min(from, now.size()), min(from+len(c.added), now.size())))
}

// Extent implements [journal.Write]. The disk has no sectors: it can be torn anywhere.
func (c change) Extent() outage.Extent { return outage.Extent{Length: len(c.added), Sector: 1} }

// Needs implements [journal.NameChange]: the changes of one name keep their order.
func (c change) Needs(earlier change) bool {
	return slices.ContainsFunc(c.names, func(b binding) bool {
		return slices.ContainsFunc(earlier.names, func(e binding) bool { return e.name == b.name })
	})
}

// Paths implements [journal.NameChange].
func (c change) Paths() (paths []string) {
	for _, b := range c.names {
		paths = append(paths, b.name)
	}
	return paths
}

// Syncing implements [lifecycle.Machine].
func (m *machine) Syncing() bool { return m.disk.lastSync > m.w.Now() }

// Exposed implements [lifecycle.Machine]. A truncation alone does not count.
func (m *machine) Exposed(loss harness.PowerLoss) bool {
	d := &m.disk
	d.writeBack()
	o := outage.Mildest(loss)
	return slices.ContainsFunc(d.journal.Pending(), func(e journal.Entry[change]) bool {
		c := e.Change
		if files, reorders := loss.Reorders(); c.file == nil {
			return o.Names(1) == 0 || reorders && journal.Matches(c, files)
		}
		return len(c.added) > 0 && o.Writes(1, func(int) outage.Extent { return c.Extent() }) == 0
	})
}

// outageOf returns the outage of one file. Trial files always suffer a random loss.
func (d *Disk) outageOf(f *file, loss harness.PowerLoss) outage.Outage {
	if f.rand != nil {
		return outage.New(harness.LoseAny, f.rand)
	}
	return outage.New(loss, &d.rand)
}

// remains returns what is left of the changes that a file loses.
func (d *Disk) remains(lost []change, loss harness.PowerLoss) []byte {
	c := lost[0]
	switch o := d.outageOf(c.file, loss); {
	case o.Loss == harness.LoseTorn:
		return c.added[:o.Tear(c.Extent())]
	case o.Loss == harness.LosePadded:
		before := func(c change) int64 { return int64(c.prev.size()) }
		return make([]byte, journal.PaddedSize(lost, before, int64(c.file.data.size()))-before(c))
	case o.Loss == harness.LoseAny && !d.m.w.cfg.Disk.NoTornWrites:
		return tear(cmp.Or(c.file.rand, &d.rand), c.added)
	}
	return nil
}

// trial makes unsynced writes to unnamed files, enough that a power loss is all but certain to drop one. They are
// invisible to the node, and do not affect what its own files lose.
func (d *Disk) trial() []change {
	const files, writes = 32, 3 // that all survive has a chance of 4^-32
	before := d.journal.Len()
	for range files {
		f := &file{rand: &d.trialRand}
		for range writes {
			d.appendTo(f, []byte{'x'})
		}
	}
	return appendsOf(d.journal.Pending()[before:])
}
