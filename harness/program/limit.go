package program

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/refuse"
)

var errCPU = errors.New("program: computation takes no simulated time, so a CPU quota would have no effect: use containers")

// SetLimit implements [harness.World]. A program's memory is that of its WebAssembly instance.
func (w *World) SetLimit(_ context.Context, i int, l harness.Limit, lease time.Duration) error {
	n, err := w.node(i)
	switch {
	case err != nil:
		return err
	case l == harness.Limit{}:
		w.loop.Cancel(n.limit)
		n.lift()
		return nil
	case l.Of == harness.CPU:
		return errCPU
	}
	if err := w.life.CheckUp(i, "limit"); err != nil {
		return err
	}
	if err := errors.Join(l.Validate(), refuse.Lease(lease)); err != nil {
		return fmt.Errorf("program: %w", err)
	}
	n.Machine.SetLimit(l)
	w.loop.Reset(&n.limit, lease, n.lift)
	if ports := w.container(i).Ports; l.Of == harness.Descriptors && len(ports) > 0 {
		n.Knock(netip.AddrPortFrom(n.Addr(), uint16(ports[0])))
	}
	return nil
}

// lift ends the node's limit, and restarts the node if the limit made it crash.
func (n *node) lift() {
	n.SetLimit(harness.Limit{})
	n.revive()
}
