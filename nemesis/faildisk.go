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
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// FailingDisk makes reads, writes or syncs fail with EIO, or allocations fail with ENOSPC. A
// process that exits as a result is restarted when its disk is healed.
type FailingDisk struct {
	Targets []int
	Calls   []harness.DiskCall
	Files   harness.Files `json:",omitempty"`

	since        int64          // when it was applied
	before       []harness.Felt // the counters at that time
	incarnations []uint64       // at that time
}

// The variants.
const (
	eio  = "eio"
	full = "full"
)

var ioCalls = []harness.DiskCall{harness.DiskRead, harness.DiskWrite, harness.DiskSync}

// callOptions are the options of a fault that acts on some of the ioCalls.
var callOptions = []Option{
	OneOf(harness.DiskRead.String()), OneOf(harness.DiskWrite.String()), OneOf(harness.DiskSync.String()), Target,
	filesOption.Option,
}

// calls returns the disk calls that the entry names.
func (d Draw) calls() []harness.DiskCall {
	return slices.DeleteFunc(slices.Clone(ioCalls), func(c harness.DiskCall) bool { return !d.Has(c.String()) })
}

var eioKind = Kind{
	Name:    eio,
	Traits:  diskTraits | harness.FailsDisk | harness.NotHunted,
	Needs:   harness.CanFailDisk,
	On:      Machine,
	Options: callOptions,
	Draw: func(d Draw) harness.Fault {
		calls := d.calls()
		if len(calls) == 0 {
			// Reads never fail alone, because that would not affect a store that keeps its data in memory.
			usual := [][]harness.DiskCall{{harness.DiskWrite}, {harness.DiskSync}, ioCalls}
			calls = slices.Clone(usual[d.Rand.IntN(len(usual))])
		}
		return drawFailing(d, calls...)
	},
	New:  func() harness.Fault { return &FailingDisk{} },
	move: mover(func(f *FailingDisk, nodes []int) { f.Targets = nodes }),
}

var fullKind = Kind{
	Name:    full,
	Traits:  eioKind.Traits,
	Needs:   harness.CanFailDisk,
	On:      Machine,
	Options: diskOptions,
	Draw:    func(d Draw) harness.Fault { return drawFailing(d, harness.DiskAllocate) },
	New:     eioKind.New,
	move:    eioKind.move,
}

func drawFailing(d Draw, calls ...harness.DiskCall) harness.Fault {
	if t := d.Targets(restarts...); t != nil {
		return &FailingDisk{Targets: t, Calls: calls, Files: d.files()}
	}
	return nil
}

func callList(calls []harness.DiskCall) string {
	return strings.Join(xslices.Map(calls, harness.DiskCall.String), ", ")
}

// Kind implements harness.Fault.
func (f *FailingDisk) Kind() string { return diskKind }

// Variant returns "full" if only allocations fail, and "eio" otherwise.
func (f *FailingDisk) Variant() string {
	if slices.Equal(f.Calls, []harness.DiskCall{harness.DiskAllocate}) {
		return full
	}
	return eio
}

func (f *FailingDisk) String() string {
	text := f.Variant() + " " + nodeList(f.Targets)
	if f.Variant() == eio {
		text += " on " + callList(f.Calls)
	}
	return text + inFiles(f.Files)
}

// Nodes implements harness.Fault.
func (f *FailingDisk) Nodes() []int { return f.Targets }

// disk returns the disk configuration of each target.
func (f *FailingDisk) disk() harness.Disk {
	d := harness.Disk{Files: f.Files}
	for _, c := range f.Calls {
		d.Fails[c] = true
	}
	return d
}

// Apply implements harness.Fault.
func (f *FailingDisk) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	f.since = w.Now()
	f.before, f.incarnations = make([]harness.Felt, len(f.Targets)), make([]uint64, len(f.Targets))
	return each(ctx, w, f.Targets, func(ctx context.Context, i, n int) error {
		s, err := w.Status(ctx, n)
		if err != nil {
			return err
		}
		f.incarnations[i] = s.Incarnation
		healthy, err := w.Felt(ctx, n)
		if err != nil {
			return err
		}
		if err := w.SetDisk(ctx, n, f.disk(), lease); err != nil {
			return err
		}
		// Served calls are counted from now. Failed calls are counted from before the fault was set, because
		// the node may exit at the first one.
		f.before[i], err = w.Felt(ctx, n)
		f.before[i].Failed = healthy.Failed
		return err
	})
}

// diskPatience bounds the wait for the first failed call, and for the world to restart the nodes that have
// exited.
const diskPatience = 2 * time.Second

// ProveApplied waits briefly for a call to fail. A node that writes little may take longer to fill
// its last block, so the disks' reported state suffices until [FailingDisk.ProveInForce].
func (f *FailingDisk) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	var failed []string
	err := watch(ctx, w, diskPatience, func() (met bool, err error) {
		failed, err = f.failed(ctx, w)
		return len(failed) > 0, err
	})
	return proved(err, cmp.Or(strings.Join(failed, "; "),
		"the disks of "+nodeList(f.Targets)+" say that they fail; no call has met that yet"))
}

// ProveInForce verifies that a call has failed since the fault was applied. It does not wait for
// new calls, because a node may correctly stop using a failed disk.
func (f *FailingDisk) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	failed, err := f.failed(ctx, w)
	if err == nil && len(failed) == 0 {
		err = fmt.Errorf("no call of %s has failed: no node noticed", nodeList(f.Targets))
	}
	return proved(err, strings.Join(failed, "; "))
}

// failed describes the nodes' own calls that have failed. It returns an error if an observation contradicts
// the fault.
func (f *FailingDisk) failed(ctx context.Context, w harness.World) (evidence []string, err error) {
	if f.before == nil {
		return nil, errors.New("it was never applied")
	}
	for i, n := range f.Targets {
		now, err := feltOf(ctx, w, n, f.disk())
		if err != nil {
			return nil, err
		}
		for _, c := range f.Calls {
			before := f.before[i]
			// The counters cover all files, and calls on files outside the pattern succeed.
			if k := now.Served[c] - before.Served[c]; k > 0 && f.Files == "" {
				return nil, fmt.Errorf("%s of n%d did not fail", textfmt.Plural(int(k), c.String()), n)
			}
			if k := now.Failed[c] - before.Failed[c]; k > 0 {
				evidence = append(evidence,
					fmt.Sprintf("%s of n%d failed with %s", textfmt.Plural(int(k), c.String()), n, c.Errno()))
			}
		}
	}
	return evidence, nil
}

// feltOf returns a node's counters, or an error if its disk is not configured as want.
func feltOf(ctx context.Context, w harness.World, node int, want harness.Disk) (harness.Felt, error) {
	switch p, err := w.ProbeDisk(ctx, node); {
	case err != nil:
		return harness.Felt{}, err
	case p.Disk != want:
		return harness.Felt{}, fmt.Errorf("the disk of n%d is not in the requested state: %s", node, p.Disk)
	}
	return w.Felt(ctx, node)
}

// Heal implements harness.Fault.
func (f *FailingDisk) Heal(ctx context.Context, w harness.World) error {
	return setDisks(ctx, w, f.Targets, harness.Disk{}, 0)
}

// ProveHealed verifies that calls no longer fail and that exited processes were restarted. The
// claims check whether they serve again.
func (f *FailingDisk) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	restarts := make([]string, len(f.Targets))
	err := each(ctx, w, f.Targets, func(ctx context.Context, i, n int) error {
		err := healthy(ctx, w, n)
		if err == nil {
			restarts[i], err = f.restarted(ctx, w, i)
		}
		return err
	})
	return proved(err, "no call of "+nodeList(f.Targets)+" fails any more"+strings.Join(restarts, ""))
}

// restarted waits for a target to restart if the fault has crashed it.
func (f *FailingDisk) restarted(ctx context.Context, w harness.World, i int) (string, error) {
	if f.incarnations == nil {
		return "", nil
	}
	return revived(ctx, w, f.incarnations[i], func(c harness.Crash) bool {
		return c.Node == f.Targets[i] && c.At >= f.since && c.DiskError != ""
	})
}

// revived waits for a node to restart if it had a crash that satisfies such.
func revived(ctx context.Context, w harness.World, incarnation uint64, such func(harness.Crash) bool) (string, error) {
	crashes, err := w.Crashes(ctx)
	at := slices.IndexFunc(crashes, such)
	if err != nil || at < 0 {
		return "", err
	}
	n, again := crashes[at].Node, false
	err = watch(ctx, w, diskPatience, func() (bool, error) {
		s, err := w.Status(ctx, n)
		again = s.Incarnation != incarnation
		return again, err
	})
	if err == nil && !again {
		err = fmt.Errorf("%s, and was not started again", crashes[at].How)
	}
	return proved(err, fmt.Sprintf("; n%d %s, and was started again", n, crashes[at].How))
}

// Validate returns an error if Calls is empty or the file pattern is malformed.
func (f *FailingDisk) Validate() error {
	if len(f.Calls) == 0 {
		return errors.New("a failing disk needs at least one entry in Calls")
	}
	return f.Files.Validate()
}
