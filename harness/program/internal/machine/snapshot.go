package machine

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/journal"
	"github.com/assay-chaos/assay/harness/internal/disk/ledger"
	"github.com/assay-chaos/assay/harness/program/instrument"
)

// File is a copy of a regular file, a directory or a symbolic link.
type File = instrument.File

// Files returns the files as programs see them at a time, and as a power loss then would leave them
// if it took everything that is not durable. Directories precede their entries. The disk is not changed.
func (m *Machine) Files(now int64) (written, durable []File) {
	d := m.Image(now).disk
	written = list(nil, "/", d.root, now)
	d.losePower(now, harness.LoseUnsynced, nil, new(harness.Felt))
	return written, list(nil, "/", d.root, now)
}

// Reordered is like the durable files of [Machine.Files] on a file system that keeps a change of names only
// after a sync of its directory.
func (m *Machine) Reordered(now int64) []File {
	d := m.Image(now).disk
	d.age(now)
	for _, e := range slices.Backward(d.renames.Pending()) {
		for _, p := range e.Change.before {
			bind(p)
		}
	}
	d.renames.Clear()
	d.losePower(now, harness.LoseUnsynced, nil, new(harness.Felt))
	return list(nil, "/", d.root, now)
}

// list appends the files below a directory. It ages them.
func list(files []File, dirName string, dir *inode, now int64) []File {
	for _, name := range dir.names() {
		f := dir.entries[name]
		out := File{Path: path.Join(dirName, name), Inode: f.number}
		switch f.kind {
		case directory:
			out.Type = fs.ModeDir
			files = list(append(files, out), out.Path, f, now)
		case symbolicLink:
			out.Type, out.Target = fs.ModeSymlink, f.target
			files = append(files, out)
		case regularFile:
			f.age(now)
			out.Size, out.Unsynced, out.Provided, out.Data = f.size, f.unsyncedBytes(), f.given, f.behind(0)
			files = append(files, out)
		}
	}
	return files
}

// unsyncedBytes counts the bytes that pending writes and failed syncs cover.
func (f *inode) unsyncedBytes() (n int64) {
	var spans [][2]int64
	for _, e := range f.unsynced.Pending() {
		spans = append(spans, [2]int64{e.Change.off, e.Change.off + int64(e.Change.length)})
	}
	for at := range f.stale {
		spans = append(spans, [2]int64{at, at + pageSize})
	}
	slices.SortFunc(spans, func(a, b [2]int64) int { return cmp.Compare(a[0], b[0]) })
	counted := int64(0)
	for _, s := range spans {
		if from, to := max(s[0], counted), min(s[1], f.size); from < to {
			n, counted = n+to-from, to
		}
	}
	return n
}

// clone copies the files and the changes that are not durable. It also returns the copy of each file.
func (d *storage) clone() (_ *storage, copies map[*inode]*inode) {
	copies = map[*inode]*inode{nil: nil}
	var copyOf func(*inode) *inode
	copyOf = func(f *inode) *inode {
		if c, ok := copies[f]; ok {
			return c
		}
		c := new(inode)
		copies[f], *c = c, *f
		c.dir, c.stale, c.entries, c.blocks = copyOf(f.dir), maps.Clone(f.stale), maps.Clone(f.entries), slices.Clone(f.blocks)
		for name, entry := range f.entries {
			c.entries[name] = copyOf(entry)
		}
		for at, page := range f.stale {
			c.stale[at] = slices.Clone(page)
		}
		for i, block := range f.blocks {
			c.blocks[i] = slices.Clone(block)
		}
		c.unsynced = journal.Journal[write]{}
		for _, e := range f.unsynced.Pending() {
			c.unsynced.Add(e.At, e.Change)
		}
		return c
	}
	c := &storage{root: copyOf(d.root), inodes: d.inodes, ledger: new(ledger.Ledger)}
	c.renames = d.renames.Clone(func(from rename) rename {
		r := rename{file: copyOf(from.file)}
		for _, p := range from.before {
			r.before = append(r.before, place{copyOf(p.dir), p.name, copyOf(p.file)})
		}
		for _, dir := range from.into {
			r.into = append(r.into, copyOf(dir))
		}
		return r
	})
	return c, copies
}
