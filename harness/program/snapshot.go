package program

import (
	"time"
)

// planSnapshots arranges for the snapshots of the configuration to be taken.
func (w *World) planSnapshots() {
	for _, s := range w.cfg.Snapshots {
		s.Nodes = nil
		w.loop.Peek(int64(s.At), func() { w.take(s) })
	}
}

// finishSnapshots takes the snapshots of the world's last instant.
func (w *World) finishSnapshots() {
	w.loop.FinishPeeks()
	for _, s := range w.cfg.Snapshots {
		s.Ended = time.Duration(w.loop.Now())
	}
}

func (w *World) take(s *Snapshot) {
	s.Nodes = make([]NodeState, len(w.nodes))
	for i := range w.nodes {
		m, n := w.nodes[i].Machine, &s.Nodes[i]
		status := m.Status()
		n.Up, n.Paused, n.Starts = status.Up, status.Paused, int(status.Incarnation)
		n.Goroutines, n.Err = m.Goroutines()
		if s.WithFiles {
			n.Written, n.Durable = m.Files(int64(s.At))
			n.Reordered = m.Reordered(int64(s.At))
		}
	}
}
