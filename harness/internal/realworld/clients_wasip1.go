package realworld

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/remote"
)

// World is the clients' view of the cluster: the nodes' addresses, and the time and tasks of the
// clients' own machine.
type World struct {
	*harness.RealExecutor
	system  harness.System
	cluster remote.Cluster
}

var _ harness.World = (*World)(nil)

// ServeClients replaces the start of the named world in this build. It always returns an error.
func ServeClients(name string, cfg Config) error {
	if cfg.System == nil {
		return cfg.validate(name)
	}
	return cmp.Or(Serve(cfg.System, nil), harness.ErrClosed)
}

// Serve serves the system's clients and invariants to a test that runs in a different process.
func Serve(s harness.System, invariants []harness.Invariant) error {
	ops, err := os.OpenFile(remote.Device, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("docker: this program was built as the clients of a simulated cluster and cannot run "+
			"outside it: %w", err)
	}
	defer ops.Close()
	return remote.Serve(ops, s, func(c remote.Cluster) harness.World {
		return &World{harness.NewRealExecutor(), s, c}
	}, invariants...)
}

// Name implements [harness.World].
func (w *World) Name() string { return "program" }

// Run returns "", because this build has no labelled resources.
func (w *World) Run() string { return "" }

// System implements [harness.World].
func (w *World) System() harness.System { return w.system }

// Nodes implements [harness.World].
func (w *World) Nodes() int { return len(w.cluster.Nodes) - w.cluster.Spares }

// Spares implements [harness.World].
func (w *World) Spares() int { return w.cluster.Spares }

// Addr returns the host:port of a node's first port.
func (w *World) Addr(node int) string { return w.PortAddr(node, w.cluster.Nodes[node].Ports[0]) }

// PortAddr returns the address of a port in [node.Container.Ports], or "" for any other port.
func (w *World) PortAddr(node, port int) string {
	if !slices.Contains(w.cluster.Nodes[node].Ports, port) {
		return ""
	}
	return w.NodeAddr(node).String() + ":" + strconv.Itoa(port)
}

// NodeAddr returns a node's address, for both clients and other nodes.
func (w *World) NodeAddr(node int) netip.Addr { return w.cluster.Nodes[node].Addr }

// controls performs Start, StartVariant, Kill, Terminate, Status and SyncDisks.
var controls remote.Controls

// Start implements [harness.World]. Like StartVariant, Kill, Terminate, Status and SyncDisks, it
// works only in the system's Setup, Act and Reconfigure, with that method's context.
func (w *World) Start(ctx context.Context, node int) error { return controls.Start(ctx, node) }

// Kill implements [harness.World].
func (w *World) Kill(ctx context.Context, node int, lease time.Duration) error {
	return controls.Kill(ctx, node, lease)
}

// errClients is why the rest of a [harness.World] cannot be had.
var errClients = fmt.Errorf("docker: clients cannot inspect or change the cluster's machines: %w",
	errors.ErrUnsupported)

func (w *World) Supports(harness.Capability) error                                { return errClients }
func (w *World) Cut(context.Context, string, []harness.Link, time.Duration) error { return errClients }
func (w *World) Restore(context.Context, string) error                            { return errClients }

// LosePower implements [harness.World]. It blocks the nodes' syncs, silences and kills the nodes,
// and then discards unsynced data.
func (w *World) LosePower(context.Context, []int, harness.PowerLoss, time.Duration) error {
	return errClients
}

// Wipe implements [harness.World]. It removes the container and its volume, but keeps the log.
func (w *World) Wipe(context.Context, int) error                 { return errClients }
func (w *World) Pause(context.Context, int, time.Duration) error { return errClients }
func (w *World) Resume(context.Context, int) error               { return errClients }

// SetClock implements [harness.World]. It changes the time that programs read through the vDSO or
// by system calls.
func (w *World) SetClock(context.Context, int, harness.Clock, time.Duration) error { return errClients }
func (w *World) SetDisk(context.Context, int, harness.Disk, time.Duration) error   { return errClients }
func (w *World) Losses() []harness.Loss                                            { return nil }

// Close implements [harness.World]. It removes every container, network and volume of the run,
// which also ends all active faults. Later calls wait for the first and return its error.
func (w *World) Close(context.Context) error { return nil }

// Status implements [harness.World]. Work is the node's CPU time since it started, in nanoseconds.
func (w *World) Status(ctx context.Context, node int) (harness.Status, error) {
	return controls.Status(ctx, node)
}

// Probe implements [harness.World]. The sender's holder agent sends a packet, and the receiver's
// reports whether it arrived. Both use the nodes' interfaces; no reply crosses the link.
func (w *World) Probe(context.Context, []harness.Link) ([]bool, error) { return nil, errClients }

// ClockOffset implements [harness.World]. It reads the exact offset from the memory of the node's
// processes. [World.Felt] reports whether they use that clock.
func (w *World) ClockOffset(context.Context, int) (offset, within time.Duration, err error) {
	return 0, 0, errClients
}

// ProbeDisk implements [harness.World]. It writes no trial data, so Spared is always zero.
func (w *World) ProbeDisk(context.Context, int) (harness.DiskProbe, error) {
	return harness.DiskProbe{}, errClients
}
func (w *World) AlterDisk(context.Context, int, harness.Alteration) (harness.Damage, error) {
	return harness.Damage{}, errClients
}
func (w *World) SetLink(context.Context, harness.Link, harness.Impairment, time.Duration) error {
	return errClients
}

// Carried implements [harness.World]. Packets are counted at the receiver, so those dropped by a
// cut are omitted. Transit is how long they were held there. Resets and Rejected count the packets
// that the receiver's kernel acted on.
func (w *World) Carried(context.Context, harness.Link) (harness.Carried, error) {
	return harness.Carried{}, errClients
}

// Terminate implements [harness.World]. It sends the image's STOPSIGNAL, or SIGTERM, to the main
// process. As PID 1 of its namespace, that process receives only the signals that it handles. The
// grace period ends early if ctx is done.
func (w *World) Terminate(ctx context.Context, node int, grace, lease time.Duration) (harness.Ending, error) {
	return controls.Terminate(ctx, node, grace, lease)
}

// Traffic implements [harness.World]. It counts the IPv4 packets that enter and leave the bridge
// between the nodes, including TCP control packets and retransmissions over a cut link.
func (w *World) Traffic(context.Context, []harness.Link) ([]harness.Traffic, error) {
	return nil, errClients
}

// Felt implements [harness.World]. It counts disk calls if [Config.FaultyDisks] is set, and wall
// clock reads by processes whose clock was set, as of the last [World.ClockOffset].
func (w *World) Felt(context.Context, int) (harness.Felt, error) { return harness.Felt{}, errClients }

// Crashes implements [harness.World]. External interference with a node through the engine is
// reported by [World.Losses] instead.
func (w *World) Crashes(context.Context) ([]harness.Crash, error) { return nil, errClients }
func (w *World) Log(context.Context, int) ([]byte, error)         { return nil, errClients }

func (w *World) Suspend(context.Context, int, time.Duration) error { return errClients }

// SetLimit implements [harness.World]. A memory limit applies to the node's control group,
// including its page cache.
func (w *World) SetLimit(context.Context, int, harness.Limit, time.Duration) error {
	return errClients
}

// Pressure implements [harness.World]. It fails if the kernel's limit differs from the one set.
func (w *World) Pressure(context.Context, int) (harness.Pressure, error) {
	return harness.Pressure{}, errClients
}

// HasVariant implements [harness.VariantStarter].
func (w *World) HasVariant(node int, variant string) bool {
	return node >= 0 && node < len(w.cluster.Nodes) && slices.Contains(w.cluster.Nodes[node].Variants, variant)
}

// StartVariant implements [harness.VariantStarter]. It replaces the node's container.
func (w *World) StartVariant(ctx context.Context, node int, variant string) error {
	return controls.StartVariant(ctx, node, variant)
}

// RunCommand implements [harness.CommandRunner].
func (w *World) RunCommand(context.Context, int, []string) (string, error) {
	return "", remote.ErrNoCommands
}

// SyncDisks implements [harness.DiskSyncer].
func (w *World) SyncDisks(ctx context.Context) error { return controls.SyncDisks(ctx) }
