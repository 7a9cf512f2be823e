package machine

import (
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/filelog"
)

// Host calls on paths. Each begins at a directory that is open.

// find follows a path.
func (p *process) find(m memory, dir, ptr, n uint64, follow bool) (place, errno) {
	f, ok := p.file(dir).(*openFile)
	if !ok || f.inode.kind != directory {
		return place{}, eNOTDIR
	}
	name := m.string(ptr, n)
	p.c.trail.addBytes([]byte(name))
	if strings.ContainsRune(name, 0) {
		return place{}, eINVAL
	}
	return f.inode.find(name, follow)
}

// findFile follows a path that has to lead to something.
func (p *process) findFile(m memory, dir, ptr, n uint64, follow bool) (place, errno) {
	to, e := p.find(m, dir, ptr, n, follow)
	if e == success && to.file == nil {
		p.logMiss(to)
		e = eNOENT
	}
	return to, e
}

// findFree follows a path that must not lead to anything yet.
func (p *process) findFree(m memory, dir, ptr, n uint64) (place, errno) {
	to, e := p.find(m, dir, ptr, n, false)
	if e == success && to.file != nil {
		e = eEXIST
	}
	return to, e
}

// change is that of the disk, and notes the time in the directories.
func (p *process) change(file *inode, places ...place) {
	p.beforeChange(places)
	p.logChange(file, places)
	p.m.disk.change(p.now, file, places...)
	for _, at := range places {
		at.dir.modified = p.m.wall(p.now)
	}
	switch {
	case len(places) > 1:
		p.step("renaming to", file)
	case places[0].file == nil:
		p.step("removing", file)
	default:
		p.step("creating", file)
	}
}

// create makes something new and gives it a name.
func (p *process) create(at place, kind filetype) (*inode, errno) {
	if e := p.admit(harness.DiskAllocate, &inode{dir: at.dir, name: at.name}, harness.NoOffset); e != success {
		return nil, e
	}
	at.file = p.m.disk.inode(kind, p.m.wall(p.now))
	p.change(at.file, at)
	return at.file, success
}

// What path_open is asked for.
const (
	followLinks = 1 // lookup flags

	openCreate    = 1 // open flags
	openDirectory = 2
	openExclusive = 4
	openTruncate  = 8

	rightRead  = 1 << 1
	rightWrite = 1 << 6
)

func pathOpen(p *process, m memory, a []uint64) errno {
	to, e := p.find(m, a[0], a[2], a[3], a[1]&followLinks != 0 && a[4]&openExclusive == 0)
	flags, f := a[4], to.file
	switch {
	case e != success:
		return e
	case f == nil && flags&openCreate == 0:
		p.logMiss(to)
		return eNOENT
	case f == nil:
		if f, e = p.create(to, regularFile); e != success {
			return e
		}
	case flags&openCreate != 0 && flags&openExclusive != 0:
		return eEXIST
	case flags&openDirectory != 0 && f.kind != directory:
		return eNOTDIR
	case f.kind == symbolicLink:
		return eLOOP
	case f.kind == directory && a[5]&rightWrite != 0:
		return eISDIR
	case f.kind == characterDevice:
		m.putUint32(a[8], p.open(f.device))
		return success
	}
	if to.file != nil && f.kind == regularFile {
		p.logCall(f, filelog.Event{Kind: filelog.Open, Length: f.size})
	}
	if flags&openTruncate != 0 && f.kind == regularFile && f.size > 0 {
		if e := p.truncate(f, 0); e != success {
			return e
		}
	}
	m.putUint32(a[8], p.open(&openFile{
		inode: f, denied: (rightRead | rightWrite) &^ a[5],
		append: a[7]&flagAppend != 0, sync: a[7]&flagSync != 0, told: f.failedSyncs,
	}))
	return success
}

func pathStat(p *process, m memory, a []uint64) errno {
	follow := a[1]&followLinks != 0 || strings.HasSuffix(m.string(a[2], a[3]), "/")
	to, e := p.findFile(m, a[0], a[2], a[3], follow)
	if e != success {
		return e
	}
	return putStat(m, a[4], to.file.kind, to.file)
}

// pathSetTimes sets the one time that a file has. Go always gives it.
func pathSetTimes(p *process, m memory, a []uint64) errno {
	to, e := p.findFile(m, a[0], a[2], a[3], a[1]&followLinks != 0)
	if e == success {
		to.file.modified = int64(a[5])
	}
	return e
}

func pathMkdir(p *process, m memory, a []uint64) errno {
	to, e := p.findFree(m, a[0], a[1], a[2])
	if e == success {
		_, e = p.create(to, directory)
	}
	return e
}

func pathRmdir(p *process, m memory, a []uint64) errno {
	to, e := p.findFile(m, a[0], a[1], a[2], false)
	switch {
	case e != success:
		return e
	case to.file.kind != directory:
		return eNOTDIR
	case len(to.file.entries) > 0:
		return eNOTEMPTY
	}
	return p.unlink(to)
}

func pathUnlink(p *process, m memory, a []uint64) errno {
	to, e := p.findFile(m, a[0], a[1], a[2], false)
	switch {
	case e != success:
		return e
	case to.file.kind == directory:
		return eISDIR
	}
	return p.unlink(to)
}

func (p *process) unlink(at place) errno {
	if at.dir == at.file { // the root
		return eINVAL
	}
	p.change(at.file, place{dir: at.dir, name: at.name})
	return success
}

func pathRename(p *process, m memory, a []uint64) errno {
	from, e := p.findFile(m, a[0], a[1], a[2], false)
	if e != success {
		return e
	}
	to, e := p.find(m, a[3], a[4], a[5], false)
	switch {
	case e != success:
		return e
	case to.file == from.file:
		return success
	case to.file != nil && from.file.kind == directory && to.file.kind != directory:
		return eNOTDIR
	case to.file != nil && from.file.kind != directory && to.file.kind == directory:
		return eISDIR
	case to.file != nil && len(to.file.entries) > 0:
		return eNOTEMPTY
	case from.file.contains(to.dir):
		return eINVAL
	}
	p.change(from.file, place{dir: from.dir, name: from.name}, place{to.dir, to.name, from.file})
	return success
}

// contains reports whether a directory is f or below it.
func (f *inode) contains(dir *inode) (found bool) {
	if f.kind == directory {
		f.walk(func(x *inode) { found = found || x == dir })
	}
	return found
}

func pathLink(p *process, m memory, a []uint64) errno {
	from, e := p.findFile(m, a[0], a[2], a[3], a[1]&followLinks != 0)
	if e != success {
		return e
	}
	if from.file.kind == directory {
		return eACCES
	}
	to, e := p.findFree(m, a[4], a[5], a[6])
	if e == success {
		p.change(from.file, place{to.dir, to.name, from.file})
	}
	return e
}

func pathSymlink(p *process, m memory, a []uint64) errno {
	to, e := p.findFree(m, a[2], a[3], a[4])
	if e != success {
		return e
	}
	link, e := p.create(to, symbolicLink)
	if e == success {
		link.target = m.string(a[0], a[1])
	}
	return e
}

func pathReadlink(p *process, m memory, a []uint64) errno {
	to, e := p.findFile(m, a[0], a[1], a[2], false)
	switch {
	case e != success:
		return e
	case to.file.kind != symbolicLink:
		return eINVAL
	}
	m.putUint32(a[5], uint32(copy(m.bytes(a[3], a[4]), to.file.target)))
	return success
}
