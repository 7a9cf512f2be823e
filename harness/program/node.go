package program

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/internal/lifecycle"
	"github.com/assay-chaos/assay/harness/internal/virtual"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
)

// node implements [lifecycle.Machine] for a machine that runs the server.
type node struct {
	*machine.Machine
	w     *World
	id    int
	life  *lifecycle.Node
	limit virtual.Timer // the lease of its resource limit
}

// bootTime is how long a machine takes until its program starts.
const bootTime = 50 * time.Millisecond

// BootDelay implements [lifecycle.Machine].
func (*node) BootDelay() time.Duration { return bootTime }

// honours refuses a container that needs what no simulated machine has.
func honours(c docker.Container) error {
	if len(c.Mounts)+len(c.Devices) > 0 {
		return errors.New("a simulated machine has no Mounts or Devices: use Files, or use containers")
	}
	return c.Validate()
}

// Boot implements [lifecycle.Machine].
func (n *node) Boot() error {
	c := n.w.container(n.id)
	if err := honours(c); err != nil {
		return fmt.Errorf("program: Container(%d): %w", n.id, err)
	}
	if c.DataDir != "" {
		if err := n.MkdirAll(c.DataDir); err != nil {
			return err
		}
	}
	for _, f := range c.Files {
		if err := n.provide(f); err != nil {
			return fmt.Errorf("program: node %d: file %q: %w", n.id, f.Path, err)
		}
	}
	env := []string{"HOME=/tmp"}
	for name, value := range c.Env {
		env = append(env, name+"="+value)
	}
	slices.Sort(env)
	entrypoint := c.Entrypoint
	if len(entrypoint) == 0 {
		entrypoint = []string{"server"}
	}
	return n.Start(n.w.server, machine.Program{Args: slices.Concat(entrypoint, c.Cmd), Env: env, Exited: n.exited})
}

// provide puts a file on the node's disk, unless the node has one of that name already.
func (n *node) provide(f docker.File) error {
	if _, err := n.ReadFile(f.Path); err == nil {
		return nil
	}
	content, err := f.Content()
	if err != nil {
		return err
	}
	return n.WriteFile(f.Path, content)
}

// exited is called when the server ends on its own.
func (n *node) exited(e machine.Exit) {
	crash := harness.Crash{How: e.How, Log: string(e.Log), DiskError: e.DiskError, Damaged: e.Damaged, OutOf: e.OutOf}
	n.life.Exited(crash, harness.Panicked(e.Status, crash.Log))
	n.revive()
}

// SetDisk implements [lifecycle.Machine].
func (n *node) SetDisk(d harness.Disk) {
	n.Machine.SetDisk(d)
	n.revive()
}

// revive restarts a node that crashed on a disk error or a resource limit once that fault has
// ended, as an operator would.
func (n *node) revive() {
	crash := n.life.Crash()
	lifted := crash.OutOf != "" && n.Pressure().Limit == harness.Limit{}
	if lifted || crash.DiskError != "" && !n.DiskFails() {
		n.life.Restart()
	}
}
