package build

import (
	"cmp"
	"maps"
	"path"
	"path/filepath"
	"slices"
)

// This file turns a port's choices into an overlay.

// overlay writes the overlay for the current choices, and returns the name of its file.
func (p *port) overlay() (o *overlay, file string, err error) {
	o = newOverlay(p.env.tmp)
	if err := o.standardLibrary(p.env); err != nil {
		return nil, "", err
	}
	var relocated []string
	for _, path := range slices.Sorted(maps.Keys(p.modules)) {
		m := p.modules[path]
		at := m.Dir
		if p.env.inModuleCache(m.Dir) { // where the go command accepts no overlay
			at = filepath.Join(filepath.Dir(p.root()), filepath.FromSlash(nowhere+path))
		}
		shown, err := p.show(o, m, at)
		if err != nil {
			return nil, "", err
		}
		if shown && at != m.Dir {
			relocated = append(relocated, path)
		}
	}
	if err := o.relocate(cmp.Or(p.env.pinned.GoMod, p.root()), relocated); err != nil {
		return nil, "", err
	}
	if err := o.merge(p.program.Overlay); err != nil {
		return nil, "", err
	}
	for name := range o.Replace { // the go command rejects two names of one file, and the user's counts
		if !filepath.IsAbs(name) {
			delete(o.Replace, filepath.Join(p.env.dir, name))
		}
	}
	file, err = o.write()
	return o, file, err
}

// show adds a module to the overlay, at a directory, unless it is built as it is.
func (p *port) show(o *overlay, m *portedModule, at string) (shown bool, err error) {
	var changed []*selection
	for _, s := range p.selections {
		if s.module == m && s.differs() {
			changed = append(changed, s)
		}
	}
	if m.fix == nil && len(changed) == 0 {
		return false, nil
	}
	fix := cmp.Or(m.fix, new(Fix))
	if m.fix != nil || at != m.Dir {
		if err := o.mend(*fix, m.module, at); err != nil {
			return false, err
		}
	}
	for _, s := range changed {
		rel, err := filepath.Rel(m.Dir, s.dir)
		if err != nil {
			return false, err
		}
		for _, name := range without(s.own.files, s.current.files) {
			o.Replace[filepath.Join(at, rel, name)] = ""
		}
		for _, name := range without(s.current.files, s.own.files) {
			if slices.ContainsFunc(fix.Skip, endOf(filepath.ToSlash(filepath.Join(rel, name)))) {
				continue
			}
			if err := o.force(filepath.Join(at, rel, name), filepath.Join(s.dir, name)); err != nil {
				return false, err
			}
		}
		if err := o.failpoints(s.failpoints, s.dir, filepath.Join(at, rel)); err != nil {
			return false, err
		}
	}
	return true, nil
}

// SourceOf returns the name that a compiled file has outside the overlay. It is not ok for a file that
// only the overlay has.
func SourceOf(file string) (source string, ok bool) {
	if name := path.Base(file); name == failpointSupport || name == "assay_wasip1.go" || isSurface(name) {
		return "", false
	}
	return plainName(file), true
}
