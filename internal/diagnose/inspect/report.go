package inspect

import (
	"io/fs"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/diagnose/timeline"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// Report is the output of inspect --json. Times are on the history's clock.
type Report struct {
	Path    string `json:"path"`
	At      int64  `json:"at_ns"`
	Matches bool   `json:"matches"` // see [Inspection.Matches]
	// DiffersFrom is the time of the first difference from the stored history, if there is one.
	DiffersFrom *int64 `json:"differs_from_ns,omitempty"`
	Rebuilt     bool   `json:"rebuilt"` // the nodes' programs have changed
	Export      string `json:"export,omitempty"`
	Nodes       []Node `json:"nodes"`
}

// Node is the state of one node. Its files are those of [instrument.NodeState], without directories and the
// files that the machine came with.
type Node struct {
	Node       int                `json:"node"`
	State      string             `json:"state"` // "up", "paused" or "down"
	Starts     int                `json:"starts"`
	Faults     []string           `json:"faults,omitempty"`
	Goroutines []stacks.Goroutine `json:"goroutines,omitempty"`
	Written    []File             `json:"written,omitempty"`
	Durable    []File             `json:"durable,omitempty"`
	Reordered  []File             `json:"reordered,omitempty"`
}

// File is a regular file or a symbolic link.
type File struct {
	Path     string `json:"path"`
	Target   string `json:"target,omitempty"`
	Size     int64  `json:"size"`
	Unsynced int64  `json:"unsynced,omitempty"` // bytes
}

// Report returns the inspection as data, with the subject's secrets redacted.
func (in *Inspection) Report() Report {
	r := Report{Path: in.stored.Path, At: in.at, Matches: in.Matches(), Rebuilt: in.rebuilt, Export: in.Disk}
	if in.differs != history.Never {
		r.DiffersFrom = new(in.differs)
	}
	r.Nodes = xslices.Map(in.nodes, in.reportNode)
	return r
}

func (in *Inspection) reportNode(node int) Node {
	s := &in.states[node]
	n := Node{Node: node, State: s.State(), Starts: s.Starts,
		Written: in.reportFiles(s.Written), Durable: in.reportFiles(s.Durable), Reordered: in.reportFiles(s.Reordered)}
	for _, f := range timeline.ActiveAt(in.replay, in.at, node) {
		n.Faults = append(n.Faults, in.secrets.Text(optext.FaultName(f)))
	}
	if in.Goroutines {
		for _, g := range s.Goroutines {
			g.Stack = slices.Clone(g.Stack)
			g.Redact(in.secrets.Text)
			n.Goroutines = append(n.Goroutines, g)
		}
	}
	return n
}

func (in *Inspection) reportFiles(all []instrument.File) (files []File) {
	for _, f := range all {
		if !f.Provided && f.Type != fs.ModeDir {
			files = append(files, File{in.secrets.Text(f.Path), in.secrets.Text(f.Target), f.Size, f.Unsynced})
		}
	}
	return files
}
