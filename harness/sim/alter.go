package sim

import (
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/damage"
)

// AlterDisk implements [lifecycle.Machine].
func (m *machine) AlterDisk(a harness.Alteration) (harness.Damage, error) {
	if m.up && a.Op != harness.TakeSnapshot {
		return harness.Damage{}, fmt.Errorf("sim: node %d: %w", m.id, damage.ErrRunning)
	}
	d, err := m.disk.model.Alter(volume{&m.disk}, a)
	for _, name := range d.Files {
		m.w.trace(Event{Kind: EventSpoil, Node: m.id, Peer: -1, Note: fmt.Sprintf("%s: %s", name, a.Op)})
	}
	return d, err
}

// volume is a disk as a [damage.Volume].
type volume struct{ d *Disk }

func (v volume) Load(pattern harness.Files) (map[string]damage.File, error) {
	files := map[string]damage.File{}
	for name := range v.d.files {
		if pattern.Match(name) {
			files[name] = damage.File{Size: v.d.Size(name), Data: v.d.peek(name)}
		}
	}
	return files, nil
}

func (v volume) Flush() error {
	v.d.journal.Clear()
	return nil
}

func (v volume) Create(name string, f damage.File) error {
	data := make([]byte, f.Size)
	copy(data, f.Data)
	v.d.bind(name, &file{name: name, data: content{last: data}})
	return nil
}

func (v volume) Remove(name string) error {
	v.d.bind(name, nil)
	return nil
}
