package program

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/lifecycle"
	"github.com/assay-chaos/assay/harness/internal/linuxsig"
	"github.com/assay-chaos/assay/harness/internal/sites"
	"github.com/assay-chaos/assay/harness/internal/virtual"
	nodespec "github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
)

// node implements [lifecycle.Machine] for a machine that runs the server.
type node struct {
	*machine.Machine
	w     *World
	id    int
	ports []int
	life  *lifecycle.Node
	limit virtual.Timer // the lease of its resource limit

	trap       *trap // nil: no fault waits for it to pass a site
	delay      harness.SiteDelay
	delayLease virtual.Timer
	notSites   sites.Exclusions

	initialized bool     // Init has completed on this disk
	started     bool     // the server has run on this disk
	upgraded    bool     // it has run with harness.Upgraded
	requested   string   // the variant that StartVariant is starting
	variants    []string // of its latest start
	generation  int      // changes when the result of a running Init becomes void

	stopSignal linuxsig.Signal // with which it was last asked to stop, or 0
}

// bootTime is how long a machine takes until its program starts.
const bootTime = 50 * time.Millisecond

// BootDelay implements [lifecycle.Machine].
func (*node) BootDelay() time.Duration { return bootTime }

// honours returns an error if a container needs a feature that simulated machines lack.
func honours(c nodespec.Container) error {
	if len(c.Mounts)+len(c.Devices) > 0 {
		return errors.New("a simulated machine has no mounts or devices: use files, or the docker or local world")
	}
	return c.Validate()
}

// Boot implements [lifecycle.Machine].
func (n *node) Boot() error {
	c := n.w.container(n.id)
	if err := honours(c); err != nil {
		return fmt.Errorf("program: Container(%d): %w", n.id, err)
	}
	n.generation++
	n.notSites = c.NotSites
	variants := c.VariantsFor(n.requested, !n.started, n.upgraded)
	c = c.With(variants...)
	if len(c.Init) > 0 && !n.initialized {
		return n.initialize(c)
	}
	if n.started && !slices.Equal(variants, n.variants) {
		if err := n.Reinstall(c.DataDirs()...); err != nil {
			return err
		}
	}
	n.started, n.upgraded, n.variants, n.requested = true, slices.Contains(variants, harness.Upgraded), variants, ""
	return n.run(c, slices.Concat(entrypoint(c), c.Cmd), n.exited)
}

func entrypoint(c nodespec.Container) []string {
	if len(c.Entrypoint) == 0 {
		return []string{"server"}
	}
	return c.Entrypoint
}

// run provides a container's directories and files, and starts its program.
func (n *node) run(c nodespec.Container, args []string, exited func(machine.Exit)) error {
	for _, dir := range append(c.DataDirs(), c.WorkDir) {
		if err := n.MkdirAll(dir); err != nil {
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
	if c.WorkDir != "" {
		env = slices.Insert(env, 0, "PWD="+c.WorkDir) // Go uses the first PWD as its working directory
	}
	program := n.w.programs[c.Image]
	if program == nil {
		return fmt.Errorf("program: Container(%d) now uses the program %q, which was not built: "+
			"return the same container every time", n.id, c.Image)
	}
	// A Go program raises its soft limit to the hard one.
	p := machine.Program{Args: args, Env: env, Descriptors: c.Ulimits["nofile"].Hard, Exited: exited,
		Meter: n.w.meters.of(n.id, program), Stepped: n.firstSteps(), Sites: nodeSites{n}, Preempt: n.w.cfg.Preempt}
	return n.Start(program, n.collectAssertions(c, program, p))
}

// provide puts a file on the node's disk, unless the node has one of that name already.
func (n *node) provide(f nodespec.File) error {
	if _, err := n.ReadFile(f.Path); err == nil {
		return nil
	}
	content, err := f.Content()
	if err != nil {
		return err
	}
	return n.WriteFile(f.Path, content)
}

// exited is called when the server exits without being killed.
func (n *node) exited(e machine.Exit) {
	crash := harness.Crash{
		How: e.How, Status: max(e.Status, 0), Signal: e.Signal, Panicked: e.Status < 0, Log: string(e.Log),
		Fatal: e.Fatal, DiskError: e.DiskError, Damaged: e.Damaged, OutOf: e.OutOf,
	}
	panicked := n.stopSignal != 0 && n.stopSignal.Crashed(e.Status, crash.Log)
	n.life.Exited(crash, panicked)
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
