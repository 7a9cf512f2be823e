package program

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/distance"
	"github.com/assay-chaos/assay/harness/internal/linuxsig"
	"github.com/assay-chaos/assay/harness/internal/refuse"
)

// Supports implements [harness.World].
func (w *World) Supports(c harness.Capability) error {
	if c == harness.CanDelayFailpoints && w.hasFailpoints() {
		return nil
	}
	return Supports(w.cfg.System, c)
}

// Supports returns an error if this world lacks a capability for the system. It starts no world.
func Supports(s harness.System, c harness.Capability) error {
	switch c {
	case harness.CanSkewTimers, harness.CanImpair, harness.CanCutClients, harness.CanDuplicate, harness.CanReset, harness.CanTerminate:
		return nil
	case harness.CanSuspend, harness.CanLimitMemory, harness.CanLimitDescriptors:
		return nil
	case harness.CanChooseMoment, harness.CanAimAtSites:
		return nil
	case harness.CanDelayFailpoints:
		return checkFailpoints(s)
	case harness.CanLimitCPU:
		return errCPU
	case harness.CanReconfigure:
		return harness.CheckReconfigurable(s)
	case harness.CanCut, harness.CanKill, harness.CanLosePower, harness.CanChooseLoss, harness.CanPause, harness.CanClock:
		return nil
	case harness.CanDelayDisk, harness.CanRot, harness.CanFailDisk, harness.CanIgnoreSyncs, harness.CanAlterDisk:
		return nil
	case harness.CanHangSyncs, harness.CanHangCalls, harness.CanInterruptBoot:
		return nil
	}
	return fmt.Errorf("program: unknown capability %q", c)
}

// network implements [lifecycle.Network].
type network struct{ *World }

func (w network) Traffic(l harness.Link) harness.Traffic { return w.cluster.Traffic(w.ends(l)) }
func (w network) Carried(l harness.Link) harness.Carried { return w.cluster.Carried(w.ends(l)) }

func (w network) Cut(_ string, links []harness.Link) {
	for _, l := range links {
		w.cluster.Cut(w.ends(l))
	}
}

func (w network) Restore(_ string, links []harness.Link) {
	for _, l := range links {
		w.cluster.Restore(w.ends(l))
	}
}

func (w network) SetLink(l harness.Link, i harness.Impairment) {
	from, to := w.ends(l)
	w.cluster.SetLink(from, to, i)
}

func (w network) setDistance(l harness.Link, d *distance.Link) {
	from, to := w.ends(l)
	w.cluster.SetDistance(from, to, d)
}

// WideArea implements [harness.ZoneWorld].
func (w *World) WideArea() harness.WideArea { return w.wideArea }

// Terminate implements [harness.World]. It sends the container's StopSignal, or SIGTERM.
// The process is stopped even if ctx is done first.
func (w *World) Terminate(ctx context.Context, i int, grace, lease time.Duration) (harness.Ending, error) {
	n, err := w.node(i)
	if err != nil {
		return harness.Ending{}, err
	}
	signal, err := linuxsig.ParseStop(w.container(i).StopSignal)
	if err != nil {
		return harness.Ending{}, fmt.Errorf("program: stop node %d: %w", i, err)
	}

	before := n.Felt().Signals
	how, err := w.life.Terminate(ctx, i, grace, lease, func() error {
		n.stopSignal = signal
		return n.Signal(signal)
	})
	return harness.Ending{How: how, Signalled: n.Felt().Signals > before, Signal: signal.InEnding()}, err
}

const (
	probes        = 5
	probeInterval = 20 * time.Millisecond
)

// Probe implements [harness.World]: it sends up to five probes over each link that has not
// yet let one through, 20 ms apart.
func (w *World) Probe(ctx context.Context, links []harness.Link) ([]bool, error) {
	for _, l := range links {
		if err := cmp.Or(refuse.Probe(l, len(w.nodes)), w.loop.Closed()); err != nil {
			return nil, fmt.Errorf("program: %w", err)
		}
	}
	reached := make([]bool, len(links))
	for range probes {
		for i, l := range links {
			if !reached[i] {
				w.cluster.Probe(l.From, l.To, func(arrived bool) { reached[i] = reached[i] || arrived })
			}
		}
		if err := w.Sleep(ctx, probeInterval); err != nil {
			return nil, err
		}
		if !slices.Contains(reached, false) {
			break
		}
	}
	return slices.Clone(reached), nil
}
