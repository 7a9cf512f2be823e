package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Amnesia kills nodes, permanently removes some durable data from their files, and restarts them.
// Exactly one of Bytes and Age is set.
type Amnesia struct {
	Targets []int
	Files   harness.Files `json:",omitempty"`
	// Bytes is the length truncated from one file of each node. Seed selects the file.
	Bytes int64  `json:",omitempty"`
	Seed  uint64 `json:",omitempty"`
	// Age is how long the nodes run after a snapshot before they are rolled back to it.
	Age time.Duration `json:",omitempty"`

	kill   Kill
	damage []harness.Damage
}

var (
	truncateBytes = Bytes("BYTES", 1, 1<<30)
	rollbackAge   = Duration("AGE", 10*time.Millisecond, 5*time.Second)

	truncateKind = amnesiaKind(harness.Truncate, harness.Truncates, truncateBytes.Option, func(d Draw, a *Amnesia) {
		// The size ranges from part of a record to many records.
		a.Bytes, a.Seed = truncateBytes.Or(d, 1+d.Rand.Int64N(16<<d.Rand.IntN(11))), uint64(d.Rand.Uint32())
	})
	rollbackKind = amnesiaKind(harness.Rollback, harness.RollsBack, rollbackAge.Option, func(d Draw, a *Amnesia) {
		a.Age = rollbackAge.Or(d, d.Between(200*time.Millisecond, 500*time.Millisecond))
	})
)

func amnesiaKind(op harness.AlterOp, effect harness.Traits, amount Option, extent func(Draw, *Amnesia)) Kind {
	return Kind{
		Name:    string(op),
		Needs:   harness.CanAlterDisk,
		Traits:  diskTraits | harness.Kills | effect | harness.NotHunted,
		On:      Machine,
		Stops:   true,
		Once:    true, // the node may never start again
		Options: append(slices.Clone(diskOptions), amount),
		Draw: func(d Draw) harness.Fault {
			a := &Amnesia{Targets: d.Targets("one"), Files: d.files()}
			if a.Targets == nil {
				return nil
			}
			extent(d, a)
			return a
		},
		New: func() harness.Fault { return &Amnesia{} },
	}
}

// Kind implements harness.Fault.
func (a *Amnesia) Kind() string { return diskKind }

// Variant returns "rollback" or "truncate".
func (a *Amnesia) Variant() string { return string(a.op()) }

func (a *Amnesia) op() harness.AlterOp {
	if a.Age > 0 {
		return harness.Rollback
	}
	return harness.Truncate
}

func (a *Amnesia) String() string {
	by := textfmt.Plural(int(a.Bytes), "byte")
	if a.Age > 0 {
		by = textfmt.Span(a.Age)
	}
	return fmt.Sprintf("%s %s by %s%s", a.Variant(), nodeList(a.Targets), by, inFiles(a.Files))
}

// Nodes implements harness.Fault.
func (a *Amnesia) Nodes() []int { return a.Targets }

// Apply implements harness.Fault.
func (a *Amnesia) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	a.kill = Kill{Targets: a.Targets}
	if a.Age > 0 {
		if err := errors.Join(a.alter(ctx, w, harness.TakeSnapshot), w.Sleep(ctx, a.Age)); err != nil {
			return err
		}
	}
	if err := a.kill.Apply(ctx, w, lease); err != nil {
		return err
	}
	return a.alter(ctx, w, a.op())
}

func (a *Amnesia) alter(ctx context.Context, w harness.World, op harness.AlterOp) error {
	a.damage = make([]harness.Damage, len(a.Targets))
	return each(ctx, w, a.Targets, func(ctx context.Context, i, n int) (err error) {
		a.damage[i], err = w.AlterDisk(ctx, n, harness.Alteration{Op: op, Files: a.Files, Bytes: a.Bytes, Seed: a.Seed})
		return err
	})
}

// ProveApplied verifies that the processes have exited and that written data was removed.
func (a *Amnesia) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	if !slices.ContainsFunc(a.damage, func(d harness.Damage) bool { return d.Bytes > 0 }) {
		return "", fmt.Errorf("the files of %s read as before: this was no more than a kill", nodeList(a.Targets))
	}
	evidence, err := a.kill.ProveApplied(ctx, w)
	for i, d := range a.damage {
		if d.Bytes == 0 && a.op() == harness.Truncate { // an idle node loses nothing in a rollback
			return "", fmt.Errorf("no file of n%d was cut", a.Targets[i])
		}
		evidence += fmt.Sprintf("; n%d lost %s", a.Targets[i], textfmt.Plural(int(d.Bytes), "byte"))
		if d.Files != nil {
			evidence += " of " + textfmt.Clip(strings.Join(d.Files, ", "), 100)
		}
	}
	return proved(err, evidence)
}

// ProveInForce verifies that no process, which could have changed the files, has run since.
func (a *Amnesia) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	return a.ProveApplied(ctx, w)
}

// Heal implements harness.Fault.
func (a *Amnesia) Heal(ctx context.Context, w harness.World) error { return a.kill.Heal(ctx, w) }

// ProveHealed verifies that new processes were started on the files.
func (a *Amnesia) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	evidence, _, err := a.kill.restarted(ctx, w)
	return evidence, err
}

// Validate returns an error if the fields of a stored fault are invalid.
func (a *Amnesia) Validate() error {
	if a.Bytes < 0 || (a.Bytes > 0) == (a.Age > 0) {
		return errors.New("exactly one of Bytes and Age must be positive")
	}
	return errors.Join(a.Files.Validate(), rangecheck.Range[time.Duration]{Field: "Age", Most: time.Hour}.Check(a.Age))
}
