package nemesis

import (
	"context"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Power switches machines off, all at the same moment, and on again. Their processes end as
// those of a [Kill] do, and what was not synced may be gone.
type Power struct{ Kill }

var powerKind = Kind{
	Name:     "power",
	Doc:      "switch machines off, often during a sync: what was not synced may be gone (containers: only when named)",
	Variants: sizes,
	Options:  []Option{Target},
	Needs:    harness.CanLosePower,
	On:       Process,
	Stops:    true,
	InAll:    true,
	Draw: func(d Draw) harness.Fault {
		if t := d.Targets(restarts...); t != nil {
			return &Power{Kill{Targets: t}}
		}
		return nil
	},
	New: func() harness.Fault { return &Power{} },
}

func init() { Register(powerKind) }

// Kind implements harness.Fault.
func (p *Power) Kind() string { return powerKind.Name }

// Apply implements harness.Fault.
func (p *Power) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	if err := p.note(ctx, w); err != nil {
		return err
	}
	return w.LosePower(ctx, p.Targets, lease)
}

// ProveHealed sees that other processes run, and that something was lost: of what the nodes
// had not synced, or else of what was written for a trial.
func (p *Power) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	evidence, now, err := p.restarted(ctx, w)
	if err != nil || now == nil {
		return evidence, err
	}
	var unsynced, lost uint64
	for i, n := range p.Targets {
		unsynced += now[i].Unsynced - p.felt[i].Unsynced
		lost += now[i].Lost - p.felt[i].Lost
		switch d, err := w.ProbeDisk(ctx, n); {
		case err != nil:
			return "", err
		case d.Spared > 0:
			return "", fmt.Errorf("n%d: its disk has kept everything that was not synced: this was no loss of power", n)
		}
	}
	return fmt.Sprintf("%s; of %d writes that were not durable %d are gone", evidence, unsynced, lost), everLost(ctx, w)
}

// luck is the chance below which it is not believed that all writes that were not
// durable have survived.
const luck = 1e-4

// everLost looks at all losses of power of the run so far: did any node ever lose what it
// had not synced? Of n such writes all survive with a chance of 1 in n+1 at most.
func everLost(ctx context.Context, w harness.World) error {
	var unsynced, lost uint64
	chance := 1.0
	for n := range w.Nodes() + w.Spares() {
		f, err := w.Felt(ctx, n)
		if err != nil {
			return err
		}
		chance /= float64(1 + f.Unsynced)
		unsynced, lost = unsynced+f.Unsynced, lost+f.Lost
	}
	if lost == 0 && chance < luck {
		return fmt.Errorf("%d writes were not durable when machines lost their power, and none of them was ever lost", unsynced)
	}
	return nil
}
