package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/words"
)

// LyingDisk has syncs succeed and make nothing durable. It takes a [Power] to show that: one
// meanwhile, or before the files are synced in earnest or written back.
type LyingDisk struct {
	Targets []int
	Files   harness.Files `json:",omitempty"`

	before []harness.Felt // when they began to lie
}

var lyingKind = Kind{
	Name:    "lying",
	Needs:   harness.CanIgnoreSyncs,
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

// Noticeable refuses a list with a fault that no system could notice without another one.
func Noticeable(specs []Spec) error {
	has := func(f harness.Fault) bool {
		return slices.ContainsFunc(specs, func(s Spec) bool { return s.Overlaps(SpecOf(f)) })
	}
	if has(&LyingDisk{}) && !has(&Power{}) {
		return errors.New("only a loss of power shows that a disk has lied, so disk:lying alone tests nothing: take disk:lying,power")
	}
	return nil
}

// Kind implements harness.Fault.
func (l *LyingDisk) Kind() string { return diskKind }

// Variant is "lying".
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

// ProveApplied sees that the disks lie. Their nodes may be without power just now, so none
// need have synced yet.
func (l *LyingDisk) ProveApplied(ctx context.Context, w harness.World) (evidence string, err error) {
	err = watch(ctx, w, feltWatch, func() (noticed bool, err error) {
		noticed, evidence, err = l.own(ctx, w)
		return noticed, err
	})
	return proved(err, evidence)
}

// ProveInForce sees that syncs of the nodes were ignored, and tells what that has cost.
func (l *LyingDisk) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	noticed, evidence, err := l.own(ctx, w)
	if err == nil && !noticed {
		err = fmt.Errorf("no sync of %s was ignored: no node noticed", nodeList(l.Targets))
	}
	return proved(err, evidence)
}

// own tells what the nodes have met since their disks began to lie.
func (l *LyingDisk) own(ctx context.Context, w harness.World) (noticed bool, evidence string, err error) {
	if l.before == nil {
		return false, "", errors.New("it was never applied")
	}
	var ignored, lost, bytes int
	for i, n := range l.Targets {
		now, err := feltOf(ctx, w, n, l.disk())
		if err != nil {
			return false, "", err
		}
		ignored += int(now.IgnoredSyncs - l.before[i].IgnoredSyncs)
		lost += int(now.Lost - l.before[i].Lost)
		bytes += int(now.LostBytes - l.before[i].LostBytes)
	}
	return ignored > 0, fmt.Sprintf("%s of %s did nothing, and losses of power took %s (%s)",
		words.Plural(ignored, "sync"), nodeList(l.Targets), words.Plural(lost, "write"), words.Plural(bytes, "byte")), nil
}

// Heal implements harness.Fault.
func (l *LyingDisk) Heal(ctx context.Context, w harness.World) error {
	return setDisks(ctx, w, l.Targets, harness.Disk{}, 0)
}

// ProveHealed watches no sync be ignored.
func (l *LyingDisk) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	err := each(ctx, w, l.Targets, func(ctx context.Context, _, n int) error { return healthy(ctx, w, n) })
	return proved(err, "no sync of "+nodeList(l.Targets)+" is ignored any more")
}

// Validate refuses a malformed pattern.
func (l *LyingDisk) Validate() error { return l.Files.Validate() }
