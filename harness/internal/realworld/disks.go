//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"path"
	"strconv"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/realworld/gobuild"
	"github.com/assay-chaos/assay/internal/base/parallel"
)

// disks are the file systems between the nodes and their volumes: see [Config.FaultyDisks].
//
// One agent serves them all. It mounts them inside a volume of type tmpfs, which it shares
// with the engine's machine, and from there the engine binds them into the nodes. The engine
// unmounts that volume, with all that is in it, when the agent has ended. So no mount is left
// however anybody dies.
type disks struct {
	*cluster
	agents *agents
	images *images
	losses *losses

	diskAgent
}

// diskAgent serves the disks with one mechanism.
type diskAgent struct {
	agent   *channel // nil: the nodes use their volumes directly
	mounts  string   // where that volume is on the engine's machine; "" under [node.UndoLog]
	limited error    // why only power loss is supported; nil if all faults are
}

var errPlainDisks = errors.New("disk fault injection is not enabled: set Config.FaultyDisks")

// usable returns an error unless the run has faulty disks.
func (d *diskAgent) usable() error {
	if d.agent == nil {
		return errPlainDisks
	}
	return nil
}

// call does an operation on the disk of one node.
func (d *diskAgent) call(ctx context.Context, op string, n *member, a agent.DiskArgs, into any) error {
	if err := d.usable(); err != nil {
		return err
	}
	a.Nodes = []int{n.number}
	return d.agent.call(ctx, op, a, into)
}

// felt returns the counters of a node's disk, which are zero for a plain volume.
func (d *diskAgent) felt(ctx context.Context, n *member) (f harness.Felt, err error) {
	if d.agent != nil {
		err = d.call(ctx, agent.OpDiskFelt, n, agent.DiskArgs{}, &f)
	}
	return f, err
}

// startDisks makes the volumes of all nodes and starts their agent, if that is asked for.
func (ds *disks) startDisks(ctx context.Context) error {
	if !ds.cfg.FaultyDisks {
		return nil
	}
	l := labels(ds.run, agent.RoleDisks)
	var binds []backend.Bind
	for _, n := range ds.nodes {
		volumes := ds.diskVolumes(n)
		if err := ds.createVolumes(ctx, volumes, l); err != nil {
			return err
		}
		for _, v := range volumes {
			target := path.Join(agent.DiskVolumes, strconv.Itoa(n.number), v.onDisk)
			binds = append(binds, backend.Bind{Source: v.name, Target: target})
		}
	}
	if err := ds.checkVolumes(ctx); err != nil {
		return err
	}
	d, err := ds.chooseDisks(ctx, backend.Spec{
		Name: ds.shared + "-disks", Image: ds.agents.image, Labels: l, Binds: binds,
		HostUsers: true,
		// To keep the files of any user.
		Caps: []string{"CHOWN", "DAC_OVERRIDE", "FOWNER"},
	})
	if err != nil {
		return err
	}
	ds.diskAgent = d
	go ds.agents.mind(d.agent, agent.RoleDisks, "")
	go ds.logUnsupported(context.WithoutCancel(ctx), d.agent)
	return nil
}

// logUnsupported names each call that the FUSE disks lack when a node first makes it, until their agent exits. That is
// no error, because many servers try a call and then do without it.
func (ds *disks) logUnsupported(ctx context.Context, from *channel) {
	for {
		var call string
		err := from.call(ctx, agent.OpUnsupported, agent.DiskArgs{Nodes: []int{0}}, &call)
		if err != nil || call == "" || ds.closing.Load() { // the other mechanisms lack this operation
			return
		}
		ds.cfg.Logf("a node called %s, which the FUSE disk does not support (EOPNOTSUPP)", call)
	}
}

// interpose replaces the plain volumes in a node's container with its faulty disk.
func (ds *disks) interpose(n *member, s backend.Spec) backend.Spec {
	switch {
	case ds.mounts != "":
		s.Binds = nil
		for _, v := range ds.dataVolumes(n) {
			source := path.Join(ds.mounts, strconv.Itoa(n.number), v.onDisk)
			s.Binds = append(s.Binds, backend.Bind{Source: source, Target: v.dir})
		}
	case ds.agent != nil:
		s.Binds = append(s.Binds, backend.Bind{Source: ds.undoVolumeName(n), Target: gobuild.UndoDir})
	}
	return s
}

var _ harness.DiskSyncer = (*World)(nil)

// SyncDisks implements [harness.DiskSyncer]. Without [Config.FaultyDisks] no write can be lost, and it does nothing.
func (ds *disks) SyncDisks(ctx context.Context) error {
	if ds.agent == nil {
		return nil
	}
	errs := parallel.All(len(ds.nodes), func(i int) error {
		n, unlock, err := ds.lock(i)
		if err != nil {
			return err
		}
		defer unlock()
		if err := ds.call(ctx, agent.OpSyncDisk, n, agent.DiskArgs{}, nil); err != nil {
			return fmt.Errorf("sync the disk of node %d: %w", i, err)
		}
		return nil
	})
	return errors.Join(errs...)
}

// mountDisk makes a node's disk ready for its next process.
func (ds *disks) mountDisk(ctx context.Context, n *member) error {
	if ds.agent == nil {
		return nil
	}
	args := agent.DiskArgs{Dir: diskRoot(n.run), NotSites: n.run.NotSites}
	if err := ds.call(ctx, agent.OpMount, n, args, nil); err != nil {
		return ds.diskLost(err)
	}
	return nil
}

// diskLost records a fatal loss for an error that leaves a disk's content uncertain.
func (ds *disks) diskLost(err error) error {
	ds.losses.add(true, "a disk was lost: "+err.Error())
	return err
}

// erase empties a node's faulty disk, or removes its plain volumes.
func (ds *disks) erase(ctx context.Context, n *member) (err error) {
	if ds.agent != nil { // it has the volume in use
		return ds.call(ctx, agent.OpWipe, n, agent.DiskArgs{}, nil)
	}
	for _, v := range ds.dataVolumes(n) {
		err = errors.Join(err, ds.runtime.RemoveVolume(ctx, v.name))
	}
	return err
}
