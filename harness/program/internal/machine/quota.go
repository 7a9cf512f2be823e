package machine

import (
	"iter"
	"slices"

	"github.com/assay-chaos/assay/harness/internal/disk"
	"github.com/assay-chaos/assay/harness/internal/random"
)

// spendQuota corrupts bytes until the fault's limit is reached or none is left. Unlike
// [storage.victim], it gives every byte of durable data the same chance, also in a file that is being written.
func (m *Machine) spendQuota() {
	d := m.disk
	for !d.model.Spent() {
		total := 0
		for range d.durableData(m.c.clock.Now()) {
			total++
		}
		if total == 0 {
			return
		}
		skip := random.UpTo(&d.rot, total-1)
		for f, off := range d.durableData(m.c.clock.Now()) {
			if skip--; skip < 0 {
				m.corrupt(f, off)
				break
			}
		}
	}
}

// durableData yields the bytes in the fault's files that are durable, not zero, and not yet corrupted.
func (d *storage) durableData(now int64) iter.Seq2[*inode, int64] {
	var files []*inode
	d.root.walk(func(f *inode) {
		if f.kind == regularFile && !f.given && d.model.Selects(f) {
			f.age(now)
			files = append(files, f)
		}
	})
	return func(yield func(*inode, int64) bool) {
		for _, f := range files {
			for i, block := range f.blocks {
				start := int64(i) * blockSize
				for j, b := range f.withoutUnsynced(block, start) {
					off := start + int64(j)
					if b != 0 && !d.model.Taken(disk.Byte{File: f, Offset: off}) && !yield(f, off) {
						return
					}
				}
			}
		}
	}
}

// withoutUnsynced returns a copy of the file's block at an offset, with zeros where it is not durable.
func (f *inode) withoutUnsynced(block []byte, start int64) []byte {
	block = slices.Clone(block)
	erase := func(off, end int64) {
		rest := from(block, off-start)
		clear(rest[:len(rest)-len(from(block, end-start))])
	}
	for _, e := range f.unsynced.Pending() {
		erase(e.Change.off, e.Change.off+int64(e.Change.length))
	}
	for at := range f.stale {
		erase(at, at+pageSize)
	}
	return block
}
