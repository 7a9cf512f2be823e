package rundir

import (
	"io"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// Stacks are the goroutines of the nodes of a program run that was stuck.
type Stacks struct {
	Schema int     `json:"schema"`
	Stalls []Stall `json:"stalls"`
}

// Stall is the state of the nodes at the instant that shows a broken liveness claim.
type Stall struct {
	Claim checkers.Claim `json:"claim"`
	At    int64          `json:"at"` // nanoseconds of the history's time
	// Stuck are the nodes at which the violation shows. Its cause may be at another.
	Stuck []int        `json:"stuck"`
	Nodes []NodeStacks `json:"nodes"`
}

// NodeStacks are the goroutines of one node.
type NodeStacks struct {
	Node  int    `json:"node"`
	State string `json:"state"` // up, paused or down
	// Groups have the server's own code first.
	Groups []StackGroup `json:"groups,omitempty"`
	// Error says why the stacks could not be read.
	Error string `json:"error,omitempty"`
}

// StackGroup is a set of goroutines: a program.Goroutine with IDs in place of ID and Parent.
type StackGroup = stacks.Group

// WriteStacks stores the stacks of a run, and the text that render makes of them.
func (d *Dir) WriteStacks(run *Run, render func(io.Writer, *Run) error) error {
	if run.Stacks == nil {
		return nil
	}
	s := *run.Stacks
	s.Schema = formats.Stacks.Current
	if err := d.writeJSON(StacksFile, s); err != nil {
		return err
	}
	return d.write(StacksTextFile, func(w io.Writer) error { return render(w, run) })
}
