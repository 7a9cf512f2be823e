package machine

import (
	"path"
	"slices"
)

// rename is a change of names that a loss of power may undo.
type rename struct {
	before []place
	file   *inode // whose name it changed
	// into has the destination and its ancestors, if the file moved to a different directory.
	into []*inode
}

func newRename(file *inode, places []place) rename {
	r := rename{file: file}
	for _, p := range places {
		r.before = append(r.before, place{p.dir, p.name, p.dir.entries[p.name]})
	}
	if to := places[len(places)-1].dir; to != places[0].dir {
		for ; to != nil; to = to.dir {
			r.into = append(r.into, to)
		}
	}
	return r
}

// in reports whether it changes an entry of a directory.
func (r rename) in(dir *inode) bool {
	return slices.ContainsFunc(r.before, func(p place) bool { return p.dir == dir })
}

// Needs implements [journal.NameChange]. Changes of one file or one name keep their order, a directory
// is empty before it is removed, and a file moves only into a directory that can be reached.
func (r rename) Needs(earlier rename) bool {
	if r.file == earlier.file || slices.Contains(r.into, earlier.file) {
		return true
	}
	if removed := r.before[len(r.before)-1].file; removed != nil && earlier.in(removed) {
		return true
	}
	return slices.ContainsFunc(r.before, func(p place) bool {
		return slices.ContainsFunc(earlier.before, func(q place) bool { return p.dir == q.dir && p.name == q.name })
	})
}

// Paths implements [journal.NameChange].
func (r rename) Paths() (paths []string) {
	for _, p := range r.before {
		paths = append(paths, path.Join(p.dir.Path(), p.name))
	}
	return paths
}
