package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// LyingDisk makes syncs succeed without making data durable. It has an effect, and can be verified,
// only if a [Power] fault occurs while it is active.
type LyingDisk struct {
	Targets []int
	Files   harness.Files `json:",omitempty"`

	before []harness.Felt // counters when the fault was applied
}

var lyingKind = Kind{
	Name:    "lying",
	Needs:   harness.CanIgnoreSyncs,
	Traits:  diskTraits | harness.IgnoresSyncs | harness.OnSyncs | harness.NotHunted,
	On:      Disk,
	Options: diskOptions,
	Draw: func(d Draw) harness.Fault {
		if t := d.Targets(sizes...); t != nil {
			return &LyingDisk{Targets: t, Files: d.files()}
		}
		return nil
	},
	New: func() harness.Fault { return &LyingDisk{} },
}

// Noticeable returns an error if a fault in the list has no effect without one that is missing.
func Noticeable(specs []Spec) error {
	index := func(t harness.Traits) int {
		return slices.IndexFunc(specs, func(s Spec) bool { return s.Traits().Any(t) && !s.When.Boot })
	}
	if i := index(harness.IgnoresSyncs); i >= 0 && index(harness.LosesUnsynced) < 0 {
		return fmt.Errorf("%[1]s has no effect without a power loss: use %[1]s,power", specs[i].Told())
	}
	return nil
}

// Kind implements harness.Fault.
func (l *LyingDisk) Kind() string { return diskKind }

// Variant returns "lying".
func (l *LyingDisk) Variant() string { return lyingKind.Name }

func (l *LyingDisk) String() string {
	return l.Variant() + " " + nodeList(l.Targets) + inFiles(l.Files)
}

// Nodes implements harness.Fault.
func (l *LyingDisk) Nodes() []int { return l.Targets }

func (l *LyingDisk) disk() harness.Disk { return harness.Disk{Lying: true, Files: l.Files} }

// Apply implements harness.Fault.
func (l *LyingDisk) Apply(ctx context.Context, w harness.World, lease time.Duration) (err error) {
	if l.before, err = feltBy(ctx, w, l.Targets); err != nil {
		return err
	}
	return setDisks(ctx, w, l.Targets, l.disk(), lease)
}

// ProveApplied verifies that the disks ignore syncs. It does not require a sync yet, because the
// nodes may be powered off.
func (l *LyingDisk) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	var met lies
	err := watch(ctx, w, feltWatch, func() (noticed bool, err error) {
		met, err = l.own(ctx, w)
		return met.ignored > 0, err
	})
	return proved(err, l.tell(met))
}

// ProveInForce verifies that some node both had syncs ignored and lost data.
func (l *LyingDisk) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	met, err := l.own(ctx, w)
	if err == nil && !met.exposed {
		err = fmt.Errorf("no node noticed, since none was both lied to and lost something: %s", l.tell(met))
	}
	return proved(err, l.tell(met))
}

// lies counts the ignored syncs and the losses since the fault was applied.
type lies struct {
	ignored, lost, bytes, names int
	exposed                     bool // a single node has both had syncs ignored and lost data
}

func (l *LyingDisk) own(ctx context.Context, w harness.World) (met lies, err error) {
	if l.before == nil {
		return met, errors.New("it was never applied")
	}
	for i, n := range l.Targets {
		now, err := feltOf(ctx, w, n, l.disk())
		if err != nil {
			return met, err
		}
		was := l.before[i]
		ignored, lost, names := now.IgnoredSyncs-was.IgnoredSyncs, now.Lost-was.Lost, now.LostNames-was.LostNames
		met.ignored += int(ignored)
		met.lost += int(lost)
		met.names += int(names)
		met.bytes += int(now.LostBytes - was.LostBytes)
		met.exposed = met.exposed || ignored > 0 && lost+names > 0
	}
	return met, nil
}

func (l *LyingDisk) tell(met lies) string {
	text := fmt.Sprintf("%s of %s did nothing, and losses of power took %s (%s)",
		textfmt.Plural(met.ignored, "sync"), nodeList(l.Targets), textfmt.Plural(met.lost, "write"),
		textfmt.Plural(met.bytes, "byte"))
	if met.names > 0 {
		text += " and " + textfmt.Plural(met.names, "name")
	}
	return text
}

// Heal implements harness.Fault.
func (l *LyingDisk) Heal(ctx context.Context, w harness.World) error {
	return setDisks(ctx, w, l.Targets, harness.Disk{}, 0)
}

// ProveHealed verifies that syncs are no longer ignored.
func (l *LyingDisk) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	err := each(ctx, w, l.Targets, func(ctx context.Context, _, n int) error { return healthy(ctx, w, n) })
	return proved(err, "no sync of "+nodeList(l.Targets)+" is ignored any more")
}

// Validate returns an error if the file pattern is malformed.
func (l *LyingDisk) Validate() error { return l.Files.Validate() }
