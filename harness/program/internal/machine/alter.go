package machine

import (
	"fmt"
	"path"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/damage"
)

// AlterDisk is that of [harness.World]. It leaves out the files that came with the machine
// and were never written.
func (m *Machine) AlterDisk(a harness.Alteration) (harness.Damage, error) {
	if m.process != nil && a.Op != harness.TakeSnapshot {
		return harness.Damage{}, fmt.Errorf("%s: %w", m.Name(), damage.ErrRunning)
	}
	m.process.collectAll()
	done, err := m.disk.model.Alter(volume{m}, a)
	for _, hit := range done.Hits {
		at, _ := m.disk.root.find(hit.File, false) // a rollback may have removed the file
		m.logDamage(at.file, hit)
	}
	return done, err
}

// volume is the disk of a machine as a [damage.Volume].
type volume struct{ m *Machine }

func (v volume) Load(pattern harness.Files) (map[string]damage.File, error) {
	files := map[string]damage.File{}
	v.m.disk.root.walk(func(dir *inode) {
		for name, f := range dir.entries { // by name, since a file may have several
			switch name = path.Join(dir.Path(), name); {
			case f.kind == directory:
				files[name] = damage.File{Dir: true}
			case f.kind == regularFile && !f.given && pattern.Match(name):
				data := make([]byte, f.written())
				files[name] = damage.File{Size: f.size, Data: data[:f.readAt(data, 0)]}
			}
		}
	})
	return files, nil
}

func (v volume) Flush() error {
	v.m.disk.renames.Clear()
	v.m.disk.root.walk(func(f *inode) { f.synced(f.unsynced.Seq()) })
	return nil
}

func (v volume) Create(name string, from damage.File) error {
	if from.Dir {
		return v.m.MkdirAll(name)
	}
	f := v.m.disk.inode(regularFile, v.m.wall(v.m.c.clock.Now()))
	f.writeAt(from.Data, 0)
	f.resize(from.Size)
	return v.bind(name, f)
}

func (v volume) Remove(name string) error { return v.bind(name, nil) }

func (v volume) bind(name string, f *inode) error {
	dir, err := v.m.disk.mkdirs(path.Dir(name))
	if err == nil {
		bind(place{dir, path.Base(name), f})
	}
	return err
}
