package nemesis

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Bitflip corrupts records stored on a disk: one immediately, then one per interval, or a given
// number at once. Healing does not repair them; the system must detect and repair the corruption.
//
// By default it affects one disk in one episode, so that the other replicas keep intact copies.
type Bitflip struct {
	Target int
	Others []int `json:",omitempty"` // additional targets
	Every  time.Duration
	Zero   bool          `json:",omitempty"` // zero the record's page instead of flipping a bit
	Files  harness.Files `json:",omitempty"`
	// Count, if positive, is the exact number of places to corrupt on each disk. Every is then the
	// interval between attempts while a disk has too little durable data.
	Count int `json:",omitempty"`

	before map[int]rotten // by node
}

// rotten counts the corruption on one disk.
type rotten struct {
	places, bytes int
	unseen        bool // this world cannot count the bytes
}

// rotWatch is the interval at which a disk is polled until it has corrupted data.
const rotWatch = 10 * time.Millisecond

const mostDamaged = 100

var damageCount = Count("count=N", 1, mostDamaged)

var (
	bitflipKind = rotKind("bitflip", harness.Corrupts)
	zeroKind    = rotKind("zero", harness.Corrupts|harness.Zeroes)
)

func rotKind(name string, effect harness.Traits) Kind {
	return Kind{
		Name:    name,
		Needs:   harness.CanRot,
		Traits:  diskTraits | effect | harness.NotHunted,
		On:      Disk,
		Once:    true,
		Options: append([]Option{damageCount.Option}, diskOptions...),
		Draw: func(d Draw) harness.Fault {
			t := d.Targets("one")
			if t == nil {
				return nil
			}
			b := &Bitflip{
				Target: t[0], Every: d.Between(20*time.Millisecond, 100*time.Millisecond),
				Zero: effect.Any(harness.Zeroes), Files: d.files(),
			}
			b.Others, b.Count = append(b.Others, t[1:]...), damageCount.Or(d, 0)
			return b
		},
		New: func() harness.Fault { return &Bitflip{} },
	}
}

// Kind implements harness.Fault.
func (b *Bitflip) Kind() string { return diskKind }

// Variant returns "bitflip" or "zero".
func (b *Bitflip) Variant() string {
	if b.Zero {
		return zeroKind.Name
	}
	return bitflipKind.Name
}

func (b *Bitflip) String() string {
	if b.Count > 0 {
		return fmt.Sprintf("%s %s at %s%s", b.Variant(), nodeList(b.Nodes()), textfmt.Plural(b.Count, "place"),
			inFiles(b.Files))
	}
	return fmt.Sprintf("%s %s every %s%s", b.Variant(), nodeList(b.Nodes()), textfmt.Span(b.Every), inFiles(b.Files))
}

// Nodes implements harness.Fault.
func (b *Bitflip) Nodes() []int { return append([]int{b.Target}, b.Others...) }

// Apply implements harness.Fault.
func (b *Bitflip) Apply(ctx context.Context, w harness.World, lease time.Duration) (err error) {
	b.before = map[int]rotten{}
	for _, n := range b.Nodes() {
		if b.before[n], _, err = b.since(ctx, w, n); err != nil {
			return err
		}
	}
	disk := harness.Disk{Rot: b.Every, DamageLimit: b.Count, Zero: b.Zero, Files: b.Files}
	return setDisks(ctx, w, b.Nodes(), disk, lease)
}

// since returns a disk's corruption since the fault was applied, and whether the fault is still active. The
// disk itself reports the places; the bytes are those that now read differently.
func (b *Bitflip) since(ctx context.Context, w harness.World, node int) (r rotten, rots bool, err error) {
	p, err := w.ProbeDisk(ctx, node)
	if err != nil {
		return r, false, err
	}
	felt, err := feltBy(ctx, w, []int{node})
	r = rotten{places: p.Spoiled - b.before[node].places, unseen: felt == nil}
	if felt != nil {
		r.bytes = int(felt[0].DamagedBytes) - b.before[node].bytes
	}
	return r, p.Rot > 0, err
}

// tell calls find for each target and formats the results as evidence.
func (b *Bitflip) tell(find func(node int) (rotten, error)) (string, error) {
	unit := "record"
	if b.Zero {
		unit = "page"
	}
	var evidence []string
	for _, n := range b.Nodes() {
		r, err := find(n)
		if err != nil {
			return "", fmt.Errorf("n%d: %w", n, err)
		}
		bytes := " (" + textfmt.Plural(r.bytes, "byte") + ")"
		if r.unseen {
			bytes = unseen
		}
		evidence = append(evidence, fmt.Sprintf("the disk of n%d has spoiled %s%s",
			n, textfmt.Plural(r.places, unit), bytes))
	}
	return strings.Join(evidence, "; "), nil
}

// ProveApplied waits until each disk has corrupted a record, or exactly Count of them.
func (b *Bitflip) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	return b.tell(func(n int) (rotten, error) {
		for {
			r, rots, err := b.since(ctx, w, n)
			switch {
			case err != nil:
				return r, err
			case !rots && b.Count > 0:
				return r, fmt.Errorf("its disk has corrupted only %d of %d places: "+
					"the node has too little durable data, or no file matches", r.places, b.Count)
			case !rots:
				return r, errors.New("its disk is healthy")
			case r.places > 0 && r.bytes == 0 && !r.unseen:
				return r, errors.New("every record reads as it was written")
			case b.Count > 0 && r.places > b.Count:
				return r, fmt.Errorf("its disk has corrupted %d places instead of %d", r.places, b.Count)
			case r.places >= max(b.Count, 1):
				return r, nil
			}
			if err := w.Sleep(ctx, rotWatch); err != nil && r.places > 0 {
				return r, fmt.Errorf("its disk has corrupted only %d of %d places: %w", r.places, b.Count, err)
			} else if err != nil {
				return rotten{}, fmt.Errorf("its disk has spoiled no record: %w", err)
			}
		}
	})
}

// ProveInForce repeats ProveApplied.
func (b *Bitflip) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	return b.ProveApplied(ctx, w)
}

// Heal implements harness.Fault.
func (b *Bitflip) Heal(ctx context.Context, w harness.World) error {
	return setDisks(ctx, w, b.Nodes(), harness.Disk{}, 0)
}

// ProveHealed verifies that the corruption has stopped.
func (b *Bitflip) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	evidence, err := b.tell(func(n int) (rotten, error) {
		r, rots, err := b.since(ctx, w, n)
		if err == nil && rots {
			err = errors.New("its disk still corrupts records")
		}
		return r, err
	})
	return proved(err, evidence+", and no more is spoiled")
}

// Validate returns an error if the fields of a stored fault are invalid.
func (b *Bitflip) Validate() error {
	counts := rangecheck.Range[int]{Field: "Count", Most: mostDamaged}
	if err := errors.Join(b.Files.Validate(), counts.Check(b.Count)); err != nil {
		return err
	}
	intervals := rangecheck.Range[time.Duration]{Field: "Every", Least: time.Millisecond, Most: rangecheck.Longest}
	return intervals.Check(b.Every)
}
