package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// HangingDisk blocks reads, writes or syncs until it is healed or their process ends. The rest of the
// process keeps running, so a leader may go on sending heartbeats while it can store nothing.
type HangingDisk struct {
	Targets []int
	Calls   []harness.DiskCall
	Files   harness.Files `json:",omitempty"`

	before       []harness.Felt // when it was applied
	incarnations []uint64       // at that time
}

var hangKind = Kind{
	Name:    "hang",
	Needs:   harness.CanHangSyncs,
	Traits:  diskTraits | harness.SlowsDisk | harness.HangsDisk | harness.OnSyncs | harness.NotHunted,
	On:      Disk,
	Options: callOptions,
	Draw: func(d Draw) harness.Fault {
		calls := d.calls()
		if len(calls) == 0 {
			calls = []harness.DiskCall{harness.DiskWrite, harness.DiskSync}
		}
		if t := d.Targets("one"); t != nil {
			return &HangingDisk{Targets: t, Calls: calls, Files: d.files()}
		}
		return nil
	},
	New:       func() harness.Fault { return &HangingDisk{} },
	move:      mover(func(f *HangingDisk, nodes []int) { f.Targets = nodes }),
	onlyNamed: true,
}

// Kind implements harness.Fault.
func (h *HangingDisk) Kind() string { return diskKind }

// Variant returns "hang".
func (h *HangingDisk) Variant() string { return hangKind.Name }

func (h *HangingDisk) String() string {
	return fmt.Sprintf("%s %s on %s%s", h.Variant(), nodeList(h.Targets), callList(h.Calls), inFiles(h.Files))
}

// Nodes implements harness.Fault.
func (h *HangingDisk) Nodes() []int { return h.Targets }

func (h *HangingDisk) disk() harness.Disk {
	d := harness.Disk{Files: h.Files}
	for _, c := range h.Calls {
		d.Hangs[c] = true
	}
	return d
}

// checkWorld returns an error if the world cannot block the calls. Writes may be buffered if syncs hang.
func (h *HangingDisk) checkWorld(w harness.World) error {
	if slices.Contains(h.Calls, harness.DiskSync) && !slices.Contains(h.Calls, harness.DiskRead) {
		return nil
	}
	return w.Supports(harness.CanHangCalls)
}

// Apply implements harness.Fault.
func (h *HangingDisk) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	h.before, h.incarnations = make([]harness.Felt, len(h.Targets)), make([]uint64, len(h.Targets))
	return each(ctx, w, h.Targets, func(ctx context.Context, i, n int) error {
		s, err := w.Status(ctx, n)
		if err != nil {
			return err
		}
		h.incarnations[i] = s.Incarnation
		if h.before[i], err = w.Felt(ctx, n); err != nil {
			return err
		}
		if err := w.SetDisk(ctx, n, h.disk(), lease); err != nil {
			return err
		}
		// Served calls are counted from now. Hung calls are counted from before the fault was set, because
		// the first one may block all others.
		now, err := w.Felt(ctx, n)
		h.before[i].Served = now.Served
		return err
	})
}

// ProveApplied waits briefly for a call to hang. The disks' reported state suffices until
// [HangingDisk.ProveInForce].
func (h *HangingDisk) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	var hung string
	err := watch(ctx, w, feltWatch, func() (_ bool, err error) {
		hung, err = h.hung(ctx, w)
		return hung != "", err
	})
	unobserved := "the disks of " + nodeList(h.Targets) + " report that they hang; no call has blocked yet"
	return proved(err, cmp.Or(hung, unobserved))
}

// ProveInForce verifies that some of the nodes' own calls have blocked, and that none has returned.
func (h *HangingDisk) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	hung, err := h.hung(ctx, w)
	if err == nil && hung == "" {
		err = fmt.Errorf("no call of %s has blocked%s: no node noticed", nodeList(h.Targets), inFiles(h.Files))
	}
	return proved(err, hung)
}

// hung describes the calls that have blocked. It returns an error if an observation contradicts the fault.
func (h *HangingDisk) hung(ctx context.Context, w harness.World) (string, error) {
	if h.before == nil {
		return "", errors.New("it was never applied")
	}
	var evidence []string
	for i, n := range h.Targets {
		now, err := feltOf(ctx, w, n, h.disk())
		if err != nil {
			return "", err
		}
		for _, c := range h.Calls {
			before := &h.before[i]
			returned := now.Resumed[c] - before.Resumed[c]
			if h.Files == "" && c != harness.DiskWrite { // other files, truncations and buffered writes are served
				returned = max(returned, now.Served[c]-before.Served[c])
			}
			if returned > 0 {
				return "", fmt.Errorf("%s of n%d returned during the fault",
					textfmt.Plural(int(returned), c.String()), n)
			}
			if k := now.Hung[c] - before.Hung[c]; k > 0 {
				evidence = append(evidence,
					fmt.Sprintf("%s of n%d blocked and did not return", textfmt.Plural(int(k), c.String()), n))
			}
		}
	}
	return strings.Join(evidence, "; "), nil
}

// Heal implements harness.Fault.
func (h *HangingDisk) Heal(ctx context.Context, w harness.World) error {
	return setDisks(ctx, w, h.Targets, harness.Disk{}, 0)
}

// ProveHealed verifies that no further call blocks, and that the blocked ones have continued.
func (h *HangingDisk) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	err := each(ctx, w, h.Targets, func(ctx context.Context, i, n int) error {
		if err := healthy(ctx, w, n); err != nil || h.before == nil {
			return err
		}
		var left uint64
		err := watch(ctx, w, diskPatience, func() (_ bool, err error) {
			left, err = h.stillBlocked(ctx, w, i)
			return left == 0, err
		})
		if err == nil && left > 0 {
			err = fmt.Errorf("%s did not continue", textfmt.Plural(int(left), "blocked call"))
		}
		return err
	})
	return proved(err, "no call of "+nodeList(h.Targets)+" is blocked any more")
}

// stillBlocked counts the calls of a target that have not continued. It returns 0 if the process that
// ran when the fault began has ended, because its calls never continue.
func (h *HangingDisk) stillBlocked(ctx context.Context, w harness.World, i int) (left uint64, err error) {
	s, err := w.Status(ctx, h.Targets[i])
	if err != nil || !s.Up || s.Incarnation != h.incarnations[i] {
		return 0, err
	}
	now, err := w.Felt(ctx, h.Targets[i])
	for _, c := range h.Calls {
		left += (now.Hung[c] - h.before[i].Hung[c]) - (now.Resumed[c] - h.before[i].Resumed[c])
	}
	return left, err
}

// Validate returns an error if the fields of a stored fault are invalid.
func (h *HangingDisk) Validate() error {
	if len(h.Calls) == 0 || slices.Contains(h.Calls, harness.DiskAllocate) {
		return errors.New("a hanging disk needs at least one entry in Calls, of read, write and sync")
	}
	return h.Files.Validate()
}
