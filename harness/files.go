package harness

import (
	"context"
	"errors"
	"time"
)

// A FileWatcher is a [World] that observes the nodes' file operations. Its methods return
// [errors.ErrUnsupported] while it cannot.
type FileWatcher interface {
	// WatchFiles marks the beginning of the load: all earlier writes belong to the start-up.
	WatchFiles(ctx context.Context) error
	// DiskUse returns what a node has written since WatchFiles.
	DiskUse(ctx context.Context, node int) (DiskUse, error)
	// LostFiles returns what a node lost in its latest power loss, largest loss first.
	LostFiles(ctx context.Context, node int) ([]LostFile, error)
}

// DiskUse is what a node wrote under load to the files that disk faults act on. It shows whether
// such a fault could reach the node's data.
type DiskUse struct {
	Node int `json:"node"`
	// Dir is the directory that holds these files. It is empty if faults act on all files.
	Dir string `json:"dir,omitempty"`
	// ExtraDirs are the node's other data directories.
	ExtraDirs []string `json:"extra_dirs,omitempty"`
	// Untouched reports that the node never wrote, not even at start-up.
	Untouched bool `json:"untouched,omitempty"`
	// Writes and Bytes exclude the Unread files, and the first StartUp of each restarted process.
	// They are 0 for a node that restarted and read none of its files back.
	Writes  uint64        `json:"writes"`
	Bytes   uint64        `json:"bytes"`
	StartUp time.Duration `json:"start_up_ns"`
	// Written names the first few files that these writes went to.
	Written []string `json:"written,omitempty"`
	// Unread names a few files that were written under load, and that the node did not read
	// although it restarted: logs, for example.
	Unread []string `json:"unread,omitempty"`
	// Links are a few symbolic links that lead out of Dir, as "name -> target".
	Links []string `json:"links,omitempty"`
	// Outside names persistent files that the node wrote under load, and that its power losses could
	// not reach: one for each of a few directories. Logs and temporary files are left out.
	Outside []string `json:"outside,omitempty"`
}

// LostFile is what one file lost in one power loss.
type LostFile struct {
	Node int    `json:"node"`
	Name string `json:"name"`
	// Bytes is the number of written bytes that were lost.
	Bytes uint64 `json:"bytes"`
	// Undone reports that the creation, renaming or removal of this name was undone.
	Undone bool `json:"undone,omitempty"`
}

// DataLoss lists the files that lost data in one fault.
type DataLoss struct {
	// Files are the largest losses, in descending order. More counts the other files.
	Files []LostFile `json:"files"`
	More  int        `json:"more,omitempty"`
}

// dataLossOf returns the data that a fault discarded, if the fault has a method DataLoss() *DataLoss.
func dataLossOf(f Fault) *DataLoss {
	if l, ok := f.(interface{ DataLoss() *DataLoss }); ok {
		return l.DataLoss()
	}
	return nil
}

// fileMonitor collects [Account.Disks].
type fileMonitor struct {
	*env
	episodes *episodeList

	watching bool // FileWatcher.WatchFiles succeeded
}

// watch reports the beginning of the load to a world that watches files.
func (m *fileMonitor) watch(ctx context.Context) {
	w, ok := m.world.(FileWatcher)
	if !ok || (len(m.episodes.all()) == 0 && m.test.Script == nil) {
		return
	}
	err := w.WatchFiles(ctx)
	m.watching = err == nil
	if err != nil && !errors.Is(err, errors.ErrUnsupported) {
		m.stalls = append(m.stalls, Loss{What: "the nodes' files could not be watched: " + errorText(err)})
	}
}

// diskUse returns [Account.Disks].
func (m *fileMonitor) diskUse(ctx context.Context) (all []DiskUse) {
	if !m.watching || m.lost() != nil {
		return nil
	}
	for n := range m.world.Nodes() + m.world.Spares() {
		use, err := m.world.(FileWatcher).DiskUse(ctx, n)
		if err != nil {
			what := "the record of the nodes' files could not be read: " + errorText(err)
			m.stalls = append(m.stalls, Loss{At: m.now(), What: what})
			return nil
		}
		use.Node = n
		all = append(all, use)
	}
	return all
}
