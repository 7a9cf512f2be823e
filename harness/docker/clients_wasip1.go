package docker

import (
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

// World is the cluster as its clients see it. Time and tasks are those of their own
// machine; of the nodes they know where they are.
type World struct {
	*harness.RealExecutor
	system  harness.System
	cluster remote.Cluster
}

var _ harness.World = (*World)(nil)

// Start serves the system's clients to the test that runs elsewhere, and does not return
// before that has ended. Then there is no World, and an error.
func Start(_ context.Context, cfg Config) (*World, error) {
	if cfg.System == nil {
		return nil, cfg.validate()
	}
	if err := Serve(cfg.System); err != nil {
		return nil, err
	}
	return nil, harness.ErrClosed
}

// Serve is [Start] for a system that only has clients here.
func Serve(s harness.System) error {
	ops, err := os.OpenFile(remote.Device, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("docker: this program is built to be the clients of a simulated cluster, and is not run as such: %w", err)
	}
	defer ops.Close()
	return remote.Serve(ops, s, func(c remote.Cluster) harness.World {
		return &World{harness.NewRealExecutor(), s, c}
	})
}

// Name implements [harness.World].
func (w *World) Name() string { return "program" }

// Run is empty: nothing here carries a label.
func (w *World) Run() string { return "" }

// System implements [harness.World].
func (w *World) System() harness.System { return w.system }

// Nodes implements [harness.World].
func (w *World) Nodes() int { return len(w.cluster.Nodes) - w.cluster.Spares }

// Spares implements [harness.World].
func (w *World) Spares() int { return w.cluster.Spares }

// Addr is where a node's first port is, as host:port.
func (w *World) Addr(node int) string { return w.PortAddr(node, w.cluster.Nodes[node].Ports[0]) }

// PortAddr is where one of the ports of [Container] is, or "" for another one.
func (w *World) PortAddr(node, port int) string {
	if !slices.Contains(w.cluster.Nodes[node].Ports, port) {
		return ""
	}
	return w.NodeAddr(node).String() + ":" + strconv.Itoa(port)
}

// NodeAddr is a node's address, for clients and for the other nodes.
func (w *World) NodeAddr(node int) netip.Addr { return w.cluster.Nodes[node].Addr }

// Start implements [harness.World]. It is for the Reconfigure of a
// [harness.Reconfigurable], with the context that this was given.
func (w *World) Start(ctx context.Context, node int) error { return remote.StartNode(ctx, node) }

// errClients is why the rest of a [harness.World] cannot be had.
var errClients = fmt.Errorf("docker: clients cannot look at the cluster's machines, or change them: %w", errors.ErrUnsupported)

func (w *World) Supports(harness.Capability) error                                { return errClients }
func (w *World) Cut(context.Context, string, []harness.Link, time.Duration) error { return errClients }
func (w *World) Restore(context.Context, string) error                            { return errClients }
func (w *World) Kill(context.Context, int, time.Duration) error                   { return errClients }
func (w *World) LosePower(context.Context, []int, harness.PowerLoss, time.Duration) error {
	return errClients
}
func (w *World) Wipe(context.Context, int) error                                   { return errClients }
func (w *World) Pause(context.Context, int, time.Duration) error                   { return errClients }
func (w *World) Resume(context.Context, int) error                                 { return errClients }
func (w *World) SetClock(context.Context, int, harness.Clock, time.Duration) error { return errClients }
func (w *World) SetDisk(context.Context, int, harness.Disk, time.Duration) error   { return errClients }
func (w *World) Losses() []harness.Loss                                            { return nil }
func (w *World) Close(context.Context) error                                       { return nil }

func (w *World) Status(context.Context, int) (harness.Status, error) {
	return harness.Status{}, errClients
}
func (w *World) Probe(context.Context, []harness.Link) ([]bool, error) { return nil, errClients }
func (w *World) ClockOffset(context.Context, int) (offset, within time.Duration, err error) {
	return 0, 0, errClients
}
func (w *World) ProbeDisk(context.Context, int) (harness.DiskProbe, error) {
	return harness.DiskProbe{}, errClients
}
func (w *World) AlterDisk(context.Context, int, harness.Alteration) (harness.Damage, error) {
	return harness.Damage{}, errClients
}
func (w *World) SetLink(context.Context, harness.Link, harness.Impairment, time.Duration) error {
	return errClients
}
func (w *World) Carried(context.Context, harness.Link) (harness.Carried, error) {
	return harness.Carried{}, errClients
}
func (w *World) Terminate(context.Context, int, time.Duration, time.Duration) (harness.Ending, error) {
	return harness.Ending{}, errClients
}
func (w *World) Traffic(context.Context, []harness.Link) ([]harness.Traffic, error) {
	return nil, errClients
}
func (w *World) Felt(context.Context, int) (harness.Felt, error)  { return harness.Felt{}, errClients }
func (w *World) Crashes(context.Context) ([]harness.Crash, error) { return nil, errClients }
func (w *World) Log(context.Context, int) ([]byte, error)         { return nil, errClients }

func (w *World) Suspend(context.Context, int, time.Duration) error { return errClients }
func (w *World) SetLimit(context.Context, int, harness.Limit, time.Duration) error {
	return errClients
}
func (w *World) Pressure(context.Context, int) (harness.Pressure, error) {
	return harness.Pressure{}, errClients
}

// errBuild is why no image can be made here.
var errBuild = errors.New("docker: the nodes' programs are built by who runs the cluster, and not by its clients")

// GoBinary cannot build anything here.
func GoBinary(context.Context, string, string) ([]byte, error) { return nil, errBuild }

// SelfBinary is no program of a node here.
func SelfBinary(string) ([]byte, error) { return nil, errBuild }
