package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Power cuts the power of machines simultaneously, and later restores it. Their processes exit as
// in a [Kill], and unsynced data may be lost.
type Power struct {
	Kill
	// Loss selects which unsynced data is lost.
	Loss harness.PowerLoss `json:",omitempty"`
	// Files restricts [harness.LoseReordered] to some names.
	Files harness.Files `json:",omitempty"`

	lost *harness.DataLoss
	// scripted makes [harness.LoseAny] lose all that it can. A script has too few writes to leave that to chance.
	scripted bool
}

// losses are the variants that select which data is lost.
var losses = []string{
	string(harness.LoseUnsynced), string(harness.LoseSuffix), string(harness.LoseTorn),
	string(harness.LoseNames), powerReorder, string(harness.LosePadded),
}

const powerReorder = string(harness.LoseReordered)

func lossNeeds() map[string]harness.Capability {
	needs := map[string]harness.Capability{rare: harness.CanAimAtSites}
	for _, v := range losses {
		needs[v] = harness.CanChooseLoss
	}
	return needs
}

const powerTraits = killTraits | harness.LosesUnsynced | harness.OnFiles

var powerKind = Kind{
	Name:         "power",
	Doc:          "cut power, often during a sync; unsynced data may be lost",
	Variants:     slices.Concat(sizes, losses, []string{rare}),
	OnlyNamed:    append(slices.Clone(losses), rare),
	VariantNeeds: lossNeeds(),
	Options: []Option{
		Target, quickDown.Option, filesOption.Option, bootStep.Option, OneOf(rare).For(losses...), siteOption.Option,
		lagOption.Option,
	},
	Needs:  harness.CanLosePower,
	Traits: powerTraits,
	VariantTraits: map[string]harness.Traits{
		string(harness.LoseTorn):   powerTraits | harness.NotHunted,
		string(harness.LosePadded): powerTraits | harness.NotHunted,
		string(harness.LoseNames):  powerTraits | harness.NotHunted,
		powerReorder:               powerTraits | harness.NotHunted | harness.ReordersNames,
	},
	On:    Process,
	Stops: true,
	InAll: true,
	Draw: func(d Draw) harness.Fault {
		var loss harness.PowerLoss
		if slices.Contains(losses, d.Variant) {
			loss = harness.PowerLoss(d.Variant)
		}
		if d.aimsAtSites() {
			return drawSiteCrash(d, true, loss)
		}
		if t := d.Targets(restarts...); t != nil {
			return &Power{Kill: Kill{Targets: t, down: quickDown.Or(d, 0)}, Loss: loss, Files: d.files()}
		}
		return nil
	},
	New:       func() harness.Fault { return &Power{} },
	move:      mover(func(f *Power, nodes []int) { f.Targets = nodes }),
	conflicts: siteConflicts,
}

// Kind implements harness.Fault.
func (p *Power) Kind() string { return powerKind.Name }

// Variant returns Loss as a string. It never returns a size.
func (p *Power) Variant() string { return string(p.Loss) }

func (p *Power) String() string {
	if p.Loss == harness.LoseAny {
		return p.Kill.String()
	}
	return p.Variant() + ": " + p.Kill.String() + inFiles(p.Files)
}

// Validate returns an error if the fields of a stored fault are invalid.
func (p *Power) Validate() error {
	return errors.Join(p.Kill.Validate(), validateLoss(p.Loss), p.Files.Validate())
}

func validateLoss(loss harness.PowerLoss) error {
	if files, _ := loss.Reorders(); files != "" {
		return fmt.Errorf("the loss %q has a pattern: put that in Files", loss)
	}
	return loss.Validate()
}

// lossIn restricts a loss to some files, if its kind supports that.
func lossIn(loss harness.PowerLoss, files harness.Files) harness.PowerLoss {
	if loss == harness.LoseReordered {
		return harness.ReorderedIn(files)
	}
	return loss
}

// Apply implements harness.Fault.
func (p *Power) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	p.lost = nil
	if err := p.note(ctx, w); err != nil {
		return err
	}
	loss := lossIn(p.Loss, p.Files)
	if p.scripted && loss == harness.LoseAny && w.Supports(harness.CanChooseLoss) == nil {
		loss = harness.LoseUnsynced
	}
	if err := w.LosePower(ctx, p.Targets, loss, lease); err != nil {
		return err
	}
	return p.noteLostFiles(ctx, w)
}

// mostLostFiles is how many files a loss of power names.
const mostLostFiles = 50

// noteLostFiles records which files have lost data, if the world can see that.
func (p *Power) noteLostFiles(ctx context.Context, w harness.World) error {
	watcher, ok := w.(harness.FileWatcher)
	if !ok {
		return nil
	}
	var all []harness.LostFile
	for _, n := range p.Targets {
		lost, err := watcher.LostFiles(ctx, n)
		if errors.Is(err, errors.ErrUnsupported) {
			return nil
		} else if err != nil {
			return fmt.Errorf("listing the files that node %d has lost: %w", n, err)
		}
		all = append(all, lost...)
	}
	slices.SortStableFunc(all, func(a, b harness.LostFile) int { return cmp.Compare(b.Bytes, a.Bytes) })
	if named := min(len(all), mostLostFiles); named > 0 {
		p.lost = &harness.DataLoss{Files: all[:named:named], More: len(all) - named}
	}
	return nil
}

// DataLoss returns the files that lost data when the fault was last applied, or nil. They are not
// part of the evidence, because the history hash covers the evidence.
func (p *Power) DataLoss() *harness.DataLoss { return p.lost }

// ProveApplied verifies that the processes have exited and, if Loss is set, that data of that type
// was lost.
func (p *Power) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	evidence, err := p.Kill.ProveApplied(ctx, w)
	if err != nil || p.Loss == harness.LoseAny {
		return evidence, err
	}
	now, err := feltBy(ctx, w, p.Targets)
	if err != nil {
		return "", err
	}
	t := p.toll(now)
	if !t.shows(p.Loss) {
		return "", fmt.Errorf("the nodes have lost nothing that power:%s takes: %s", p.Loss, t)
	}
	return evidence + "; " + t.String(), nil
}

// A toll counts the unsynced changes at one power loss, and those that were lost.
type toll struct{ writes, lost, bytes, names, undone uint64 }

func (p *Power) toll(now []harness.Felt) (t toll) {
	for i := range min(len(now), len(p.felt)) {
		t.writes += now[i].Unsynced - p.felt[i].Unsynced
		t.lost += now[i].Lost - p.felt[i].Lost
		t.bytes += now[i].LostBytes - p.felt[i].LostBytes
		t.names += now[i].UnsyncedNames - p.felt[i].UnsyncedNames
		t.undone += now[i].LostNames - p.felt[i].LostNames
	}
	return t
}

func (t toll) shows(loss harness.PowerLoss) bool {
	switch loss {
	case harness.LoseUnsynced:
		return t.lost+t.undone > 0
	case harness.LoseNames, harness.LoseReordered:
		return t.undone > 0
	}
	return t.lost > 0
}

func (t toll) ofWrites() string {
	return fmt.Sprintf("of %d writes that were not durable %d are gone", t.writes, t.lost)
}

func (t toll) String() string {
	return fmt.Sprintf("%s or torn (%d bytes), and of %d changes of names %d are undone",
		t.ofWrites(), t.bytes, t.names, t.undone)
}

// ProveHealed verifies that new processes are running and that the disks discard unsynced data,
// either the nodes' own or a probe's.
func (p *Power) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	evidence, now, err := p.restarted(ctx, w)
	if err != nil || now == nil {
		return evidence, err
	}
	var disk harness.DiskProbe
	for _, n := range p.Targets {
		switch disk, err = w.ProbeDisk(ctx, n); {
		case err != nil:
			return "", err
		case disk.Spared > 0:
			return "", fmt.Errorf("n%d: its disk kept all unsynced data, so the power loss had no effect", n)
		}
	}
	t := p.toll(now)
	switch {
	case disk.Mechanism != "":
		evidence += fmt.Sprintf("; on %s, %s", disk.Mechanism, t)
	case p.Loss == harness.LoseAny: // replays compare hashes that include this text
		evidence += "; " + t.ofWrites()
	}
	if p.Loss != harness.LoseAny || t.writes == 0 {
		return evidence, nil
	}
	return evidence, everLost(ctx, w)
}

// luck is the probability below which the survival of all unsynced writes counts as a failure of the fault.
const luck = 1e-4

// everLost returns an error if the run's power losses have implausibly lost nothing. The probability that all
// of n unsynced writes survive is at most 1/(n+1).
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
		return fmt.Errorf("%d writes were not durable when machines lost their power, and none of them was ever lost",
			unsynced)
	}
	return nil
}
