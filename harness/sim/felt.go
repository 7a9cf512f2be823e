package sim

import (
	"context"

	"github.com/assay-chaos/assay/harness"
)

// This file tells what the system itself met of the world. It is counted where the
// system meets it, and not where a fault is made: a proof that rests on it cannot be
// fooled by a fault that only the probes see.

// Traffic implements [harness.World]. A message that the network has doubled counts
// once for each arrival.
func (w *World) Traffic(_ context.Context, links []harness.Link) ([]harness.Traffic, error) {
	if err := w.life.CheckLinks(links...); err != nil {
		return nil, err
	}
	traffic := make([]harness.Traffic, len(links))
	for i, l := range links {
		traffic[i] = w.links[w.indexOf(l)].traffic
	}
	return traffic, nil
}

// Felt implements [harness.World].
func (w *World) Felt(_ context.Context, node int) (harness.Felt, error) {
	m, err := w.machine(node)
	if err != nil {
		return harness.Felt{}, err
	}
	return m.felt, nil
}

// Crashes implements [harness.World]: nodes that panicked, and nodes that refused to
// start. It can be asked after Close too.
func (w *World) Crashes(context.Context) ([]harness.Crash, error) {
	return w.life.Crashes(), nil
}

// Losses implements [harness.World]: nothing of a simulated world can be lost.
func (w *World) Losses() []harness.Loss { return nil }
