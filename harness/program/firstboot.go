package program

import (
	"context"
	"fmt"

	"github.com/assay-chaos/assay/harness/internal/firstboot"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
)

// planBoot starts a trial cluster to count the steps for [Config.BootFaults]. If that fails, the system does not
// start even without faults.
func planBoot(ctx context.Context, cfg Config, nodes map[string]*machine.Executable, clients *machine.Executable) (firstboot.Plan, error) {
	if len(cfg.BootFaults) == 0 {
		return firstboot.Plan{}, nil
	}
	trial, err := firstboot.Trial(cfg.BootFaults, cfg.Nodes)
	if err != nil {
		return trial, fmt.Errorf("program: %w", err)
	}
	cfg.Record, cfg.Trace, cfg.Logs, cfg.Cover, cfg.Calls, cfg.Snapshots = nil, nil, nil, nil, nil, nil
	cfg.files = nil
	w, err := startWorld(ctx, cfg, nodes, clients, trial)
	if err != nil {
		return trial, err
	}
	w.shut()
	return w.life.Armed(), nil
}

// firstSteps returns the [machine.Program] Stepped of the server's first process, and nil for others.
func (n *node) firstSteps() func(action, path string) func() {
	if !n.started || !n.w.life.Watches(n.id) {
		return nil
	}
	return func(action, path string) func() {
		if n.notSites.Cover(path) {
			return nil
		}

		b := n.w.life.Step(n.id, n, action, path)
		if b == nil {
			return nil
		}
		return func() {
			n.started = false // the next start has the same variants
			n.life.Interrupt(b)
		}
	}
}

// awaitFirstStart is awaitReady for a node whose start may be interrupted.
func (w *World) awaitFirstStart(ctx context.Context, i int) error {
	err := w.awaitReady(ctx, i)
	w.life.Ready(i)
	if err == nil && w.life.InterruptedBoot(i).Step > 0 { // the answer may be that of the interrupted process
		err = w.awaitReady(ctx, i)
	}
	return err
}
