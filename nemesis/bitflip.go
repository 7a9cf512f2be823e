package nemesis

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/bound"
	"github.com/assay-chaos/assay/internal/words"
)

// Bitflip has a disk spoil records that are at rest on it: one at once, and
// another one every so often. What was spoiled stays so when the disk is healthy
// again: to find it and to repair it is the store's business.
//
// One disk is hit, and one episode: what a schedule spoils is spoiled at one
// node. A store can bring back what its other disks still have.
type Bitflip struct {
	Target int
	Every  time.Duration
	Files  harness.Files `json:",omitempty"`

	before int            // records spoiled before
	felt   []harness.Felt // before; nil: this world cannot see it
}

// rotWatch is how often a disk is looked at until it has spoiled something.
const rotWatch = 10 * time.Millisecond

var bitflipKind = Kind{
	Name:    "bitflip",
	Needs:   harness.CanRot,
	On:      Disk,
	Once:    true,
	Options: []Option{filesOption.Option},
	Draw: func(d Draw) harness.Fault {
		if t := d.Pick(1); t != nil {
			return &Bitflip{Target: t[0], Every: d.Between(20*time.Millisecond, 100*time.Millisecond), Files: d.files()}
		}
		return nil
	},
	New: func() harness.Fault { return &Bitflip{} },
}

// Kind implements harness.Fault.
func (b *Bitflip) Kind() string { return diskKind }

// Variant is "bitflip".
func (b *Bitflip) Variant() string { return bitflipKind.Name }

func (b *Bitflip) String() string {
	return fmt.Sprintf("%s n%d every %s%s", b.Variant(), b.Target, words.Span(b.Every), inFiles(b.Files))
}

// Nodes implements harness.Fault.
func (b *Bitflip) Nodes() []int { return []int{b.Target} }

// Apply implements harness.Fault.
func (b *Bitflip) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	p, err := w.ProbeDisk(ctx, b.Target)
	if err != nil {
		return err
	}
	b.before = p.Spoiled
	if b.felt, err = feltBy(ctx, w, []int{b.Target}); err != nil {
		return err
	}
	return w.SetDisk(ctx, b.Target, harness.Disk{Rot: b.Every, Files: b.Files}, lease)
}

// ProveApplied waits until a record was spoiled: there may be none yet.
func (b *Bitflip) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	for {
		switch p, err := w.ProbeDisk(ctx, b.Target); {
		case err != nil:
			return "", err
		case p.Rot == 0:
			return "", errors.New("its disk is healthy")
		case p.Spoiled > b.before:
			return b.own(ctx, w, p.Spoiled-b.before)
		}
		if err := w.Sleep(ctx, rotWatch); err != nil {
			return "", fmt.Errorf("its disk has spoiled no record: %w", err)
		}
	}
}

// own sees that the node reads something else than what it has written: that so many
// records were spoiled is what the disk says.
func (b *Bitflip) own(ctx context.Context, w harness.World, spoiled int) (string, error) {
	now, err := feltBy(ctx, w, []int{b.Target})
	if err == nil && now != nil && b.felt != nil {
		spoiled = int(now[0].Damaged - b.felt[0].Damaged)
	}
	if err == nil && spoiled == 0 {
		err = errors.New("every record reads as it was written")
	}
	return proved(err, fmt.Sprintf("%d records on n%d are not what was written", spoiled, b.Target))
}

// ProveInForce looks at the disk again.
func (b *Bitflip) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	return b.ProveApplied(ctx, w)
}

// Heal implements harness.Fault.
func (b *Bitflip) Heal(ctx context.Context, w harness.World) error {
	return w.SetDisk(ctx, b.Target, harness.Disk{}, 0)
}

// ProveHealed sees that no more is spoiled.
func (b *Bitflip) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	p, err := w.ProbeDisk(ctx, b.Target)
	if err == nil && p.Rot != 0 {
		err = errors.New("its disk still spoils records")
	}
	return proved(err, fmt.Sprintf("n%d: %d records were spoiled, and no more are", b.Target, p.Spoiled-b.before))
}

// Validate refuses a stored fault that could not have been drawn.
func (b *Bitflip) Validate() error {
	if err := b.Files.Validate(); err != nil {
		return err
	}
	return bound.Range[time.Duration]{Field: "Every", Least: time.Millisecond, Most: bound.Longest}.Check(b.Every)
}
